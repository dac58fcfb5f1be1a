package dev.huck.coordination;

import dev.huck.coordination.feature.LeaderLossMonitor;
import dev.huck.raft.api.Metric;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Builds the metrics that the coordinator contributes to {@code /metrics}. */
final class CoordinatorMetrics {
    private CoordinatorMetrics() {}

    /** Converts the fields of {@code INFO coordination}, and adds the number of watchers. */
    static List<Metric> of(Map<String, String> info) {
        return List.of(
                gauge("huck_keys", "Blobs, queues and sets in the tree.", info, "tree_nodes"),
                gauge("huck_expiring_keys", "Keys that have a time to live.", info, "tree_expiring"),
                gauge("huck_sessions", "Open sessions.", info, "sessions"),
                gauge("huck_locks", "Locks, elections, semaphores and barriers in use.", info, "locks"),
                gauge("huck_lock_claims", "Holders and waiters of all locks.", info, "lock_claims"),
                Metric.gauge(
                        "huck_watchers",
                        "FOLLOW commands and HTTP change streams that this process serves.",
                        LeaderLossMonitor.watchesInProcess()));
    }

    private static Metric gauge(String name, String help, Map<String, String> info, String field) {
        return Metric.gauge(name, help, Double.parseDouble(Objects.requireNonNull(info.get(field))));
    }
}
