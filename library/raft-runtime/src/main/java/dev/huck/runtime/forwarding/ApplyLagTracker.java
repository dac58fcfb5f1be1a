package dev.huck.runtime.forwarding;

import dev.huck.runtime.engine.ReplicationState;

/**
 * Tells whether a follower applies the log soon enough to answer its clients' writes itself: whether it has applied a commit index
 * within an election timeout of learning it. Runs only on the event-loop thread.
 */
public final class ApplyLagTracker {
    /** The commit index that the follower is to reach, and when it has learned that index; 0 before a leader has announced one. */
    private long target;

    private long targetSince;
    private boolean keepsUp;

    /** Returns whether the follower keeps up. Called at least once in each heartbeat interval. */
    public boolean update(ReplicationState state, long appliedIndex, long now) {
        boolean isLate = now - targetSince > state.settings().electionMinNanos();
        if (appliedIndex >= target) {
            keepsUp = target != 0 && !isLate;
            target = state.leaderCommitIndex();
            targetSince = now;
        } else if (isLate) {
            keepsUp = false;
        }
        return keepsUp;
    }
}
