package dev.huck.runtime.group;

import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Remembers which replicas of shards have just moved to their nodes. Thread-safe. */
final class MovedReplicas {
    /** Redisson reads the topology every five seconds, and fails a command that is sent to a node that it does not know yet. */
    private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record Replica(long group, String node) {}

    private final Map<Replica, Long> arrivals = new HashMap<>();
    private @Nullable GroupDirectory previous;

    synchronized void update(GroupDirectory directory, long now) {
        arrivals.values().removeIf(at -> now - at > RECENT_NANOS);
        for (int shard = 0; previous != null && shard < previous.shards().count(); shard++) {
            GroupRecord before = previous.shard(shard);
            GroupRecord after = directory.shard(shard);
            if (before != null && after != null && before.voters().size() >= before.wantedReplicas()) {
                after.voters().stream()
                        .filter(node -> !before.voters().contains(node))
                        .forEach(node -> arrivals.put(new Replica(after.id(), node), now));
            }
        }
        previous = directory;
    }

    synchronized boolean isRecent(long group, String node, long now) {
        Long at = arrivals.get(new Replica(group, node));
        return at != null && now - at <= RECENT_NANOS;
    }
}
