package dev.huck.runtime.group;

import dev.huck.raft.api.Health;
import dev.huck.raft.api.internal.GroupNames;
import dev.huck.runtime.group.directory.ReplicaRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a restarted node from being ready until the replicas that it had have caught up, so that a rolling restart does not
 * stop a second voter of a group too early. Waits only for replicas that can be expected to catch up, and never fails again
 * once it has passed, so that one broken group can't keep all nodes from being ready. Thread-safe.
 */
final class RestartReadiness {
    static final long MAX_WAIT_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** A group without a leader is given up after this many election timeouts. */
    static final int MAX_ELECTIONS = 10;

    private final Set<String> folders;
    private final long startedAt;
    private final Map<String, Long> leaderlessSince = new HashMap<>();
    private boolean hasPassed;

    /** @param folders the folders of the replicas that the node had when it started */
    RestartReadiness(List<String> folders, long startedAt) {
        this.folders = Set.copyOf(folders);
        this.startedAt = startedAt;
        this.hasPassed = folders.isEmpty();
    }

    /** @param isComplete whether the reports are based on a current directory of groups */
    synchronized Health.Check check(List<ReplicaReport> reports, boolean isComplete, long now, long electionNanos) {
        hasPassed |= now - startedAt > MAX_WAIT_NANOS;
        if (!hasPassed) {
            if (!isComplete) {
                return new Health.Check(Health.REPLICAS, false, "waits for the list of groups");
            }
            List<String> awaited = reports.stream()
                    .filter(report -> isAwaited(report, now, electionNanos))
                    .map(ReplicaReport::group)
                    .toList();
            if (!awaited.isEmpty()) {
                return new Health.Check(
                        Health.REPLICAS, false, "not caught up since the start: " + GroupNames.abbreviate(awaited));
            }
            hasPassed = true;
        }
        return new Health.Check(Health.REPLICAS, true, "none is awaited");
    }

    private boolean isAwaited(ReplicaReport report, long now, long electionNanos) {
        if (!folders.contains(report.folder()) || report.record().state() != ReplicaRecord.State.VOTER) {
            return false;
        }
        return switch (report.condition()) {
            case HEALTHY, FAILING -> false;
            case CATCHING_UP -> true;
            case NO_LEADER ->
                now - leaderlessSince.computeIfAbsent(report.group(), group -> now) <= MAX_ELECTIONS * electionNanos;
        };
    }
}
