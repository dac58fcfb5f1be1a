package dev.huck.raft.core.replica.monitor;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.consensus.Raft;

/**
 * Learns from the leader's messages how far the cluster is. A node's own commit index does not tell, because it never
 * exceeds the node's own log. Updated on the event-loop thread; any thread may read the indexes.
 */
public final class CatchUpTracker {
    private long lastAppendTerm = -1;
    private long catchUpTerm = -1;
    private volatile long leaderCommitIndex;
    private volatile long catchUpIndex = Long.MAX_VALUE;

    void onAppendFromLeader(long term, long commit) {
        lastAppendTerm = term;
        leaderCommitIndex = commit;
    }

    /** Called before committed entries go to the state machine, so that a node is ready by its first reply. */
    public void update(Raft raft) {
        if (catchUpTerm == raft.term() || (raft.role() != Role.LEADER && lastAppendTerm != raft.term())) {
            return;
        }
        long commit = raft.commitIndex();
        // A new leader knows what earlier terms have committed only once it has committed an entry of its own term.
        if (commit >= raft.base().index() && commit <= raft.last().index() && raft.termAt(commit) == raft.term()) {
            onFirstCommitOfTerm(raft.term(), commit);
        }
    }

    /**
     * Below the highest durability, a power failure can shorten the committed log. A new leader that waited for an
     * earlier leader's commit index would then accept no write, and so would never reach that index.
     */
    void onFirstCommitOfTerm(long term, long commit) {
        catchUpTerm = term;
        catchUpIndex = Math.min(catchUpIndex, lastAppendTerm == term ? Math.max(commit, leaderCommitIndex) : commit);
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
