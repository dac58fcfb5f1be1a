package dev.huck.coordination.lock;

import dev.huck.raft.api.WriteContext;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.UUID;

/**
 * Names the topics on which blocked lock commands wait. Collects the topics that a command has changed, so that the
 * blocked commands are woken up after it.
 */
final class LockWakeupTopics implements LockChangeListener {
    private final Set<String> changed = new LinkedHashSet<>();

    /** Returns the topic of one request of a session. */
    static String request(String path, UUID session, String as, long request) {
        return "lock " + session + " " + request + " " + path + "\n" + as;
    }

    static String election(String path) {
        return "election " + path;
    }

    static String left(String path) {
        return "left " + path;
    }

    static byte[] bytes(String topic) {
        return topic.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void changed(LockClaim claim, long request) {
        changed.add(request(claim.primitive.path, claim.session.id, claim.holder.as(), request));
    }

    @Override
    public void elected(SynchronizationPrimitive primitive) {
        changed.add(election(primitive.path));
    }

    @Override
    public void left(SynchronizationPrimitive primitive) {
        changed.add(left(primitive.path));
    }

    /** Wakes up the commands that are blocked on the changed topics. */
    void signal(WriteContext context) {
        changed.forEach(topic -> context.signalAll(bytes(topic)));
        changed.clear();
    }
}
