package dev.huck.raft.core.replica.monitor;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.runtime.message.RaftMessage;

/**
 * Learns from the leader's messages how far the cluster is. A node's own commit index does not tell, because it never
 * exceeds the node's own log. Updated on the event-loop thread; any thread may read the indexes.
 */
public final class CatchUpTracker {
    private long lastAppendTerm = -1;
    private volatile long leaderCommitIndex;
    private volatile long catchUpIndex = Long.MAX_VALUE;

    void onAppendFromLeader(RaftMessage.Append append) {
        lastAppendTerm = append.term();
        leaderCommitIndex = append.commit();
    }

    /** Called before committed entries go to the state machine, so that a node is ready by its first reply. */
    public void update(Raft raft) {
        if (catchUpIndex != Long.MAX_VALUE || (raft.role() != Role.LEADER && lastAppendTerm != raft.term())) {
            return;
        }
        long commit = raft.commitIndex();
        // A new leader knows what earlier terms have committed only once it has committed an entry of its own term.
        if (commit >= raft.base().index() && commit <= raft.last().index() && raft.termAt(commit) == raft.term()) {
            catchUpIndex = Math.max(commit, leaderCommitIndex);
        }
    }

    /** See {@link dev.huck.runtime.engine.EngineStatus#leaderCommitIndex}. */
    public long leaderCommitIndex() {
        return leaderCommitIndex;
    }

    /** See {@link dev.huck.runtime.engine.EngineStatus#catchUpIndex}. */
    public long catchUpIndex() {
        return catchUpIndex;
    }
}
