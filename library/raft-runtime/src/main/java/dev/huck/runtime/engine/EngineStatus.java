package dev.huck.runtime.engine;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What an engine knows about its node beyond the {@link dev.huck.raft.api.admin.NodeStatus}, for health checks and reports.
 *
 * @param isStopping whether the node was asked to shut down; it serves its clients until they have disconnected
 * @param bootstrapStatus tells operators which nodes are missing to bootstrap a cluster; empty if none is awaited
 * @param catchUpIndex the first commit index that the node has learned from a leader since its start, or a later
 *     leader's if that is lower; {@link Long#MAX_VALUE} while unknown. The node has caught up once it has applied that index.
 * @param leaderCommitIndex the commit index that a leader last announced, which may be beyond this log; 0 if unknown
 * @param eventLoopStalledNanos for how long the event loop has been running its current batch; 0 if unknown
 * @param diskStalledNanos for how long the log's pending writes have made no progress; 0 if unknown
 * @param canDemote whether the engine can make a voter a learner
 * @param quorumContact null if the engine can confirm the commit index without writing to its log
 * @param metrics the metrics that only this engine has
 * @param stats the statistics for {@code RAFTSTATS} that only this engine has
 */
public record EngineStatus(
        boolean isStopping,
        String bootstrapStatus,
        long catchUpIndex,
        long leaderCommitIndex,
        long eventLoopStalledNanos,
        long diskStalledNanos,
        boolean canDemote,
        @Nullable QuorumContact quorumContact,
        Map<String, Long> metrics,
        Map<String, String> stats) {
    /** The status of an engine that has nothing to report. */
    public static final EngineStatus EMPTY = new EngineStatus(false, "", 0, 0, 0, 0, true, null, Map.of(), Map.of());

    /**
     * The leader's last contact with a majority: no entry beyond {@code commitIndex} was committed {@code ageNanos}
     * ago. That is not exact enough for a read.
     */
    public record QuorumContact(long commitIndex, long ageNanos) {
        /** The contact of a node that does not lead. */
        public static final QuorumContact NONE = new QuorumContact(-1, 0);
    }

    /** Returns what the node is recovering from, or {@code no}. */
    public String recovering() {
        return stats.getOrDefault("recovering", "no");
    }
}
