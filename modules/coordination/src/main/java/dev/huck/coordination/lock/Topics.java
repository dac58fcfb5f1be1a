package dev.huck.coordination.lock;

import dev.huck.raft.api.WriteContext;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.UUID;

/** What waiting commands wait for, by name. Collects what a command has changed, so that they run again after it. */
final class Topics implements Wakeups {
    private final Set<String> changed = new LinkedHashSet<>();

    /** One request of a session. */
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
    public void changed(Claim claim, long request) {
        changed.add(request(claim.place.path, claim.session.id, claim.holder.as(), request));
    }

    @Override
    public void elected(Place place) {
        changed.add(election(place.path));
    }

    @Override
    public void left(Place place) {
        changed.add(left(place.path));
    }

    /** Wakes those who wait. */
    void signal(WriteContext context) {
        changed.forEach(topic -> context.signalAll(bytes(topic)));
        changed.clear();
    }

    /** Whether there is nobody to wake. */
    boolean isEmpty() {
        return changed.isEmpty();
    }
}
