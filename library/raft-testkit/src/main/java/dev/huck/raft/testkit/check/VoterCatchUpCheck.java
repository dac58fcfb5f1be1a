package dev.huck.raft.testkit.check;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.consensus.invariant.CommittedLog;
import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.core.consensus.invariant.InvariantViolationReporter;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.VotingStatus;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.function.LongUnaryOperator;

/**
 * Checks that a node becomes a voter only once its log has caught up (dissertation §4.2.1); otherwise commits would
 * have to wait for the new voter.
 */
public final class VoterCatchUpCheck {
    private final InvariantViolationReporter report;
    private final CommittedLog committed;
    private final LongUnaryOperator lastIndexOfStore;
    private final long maxLagNanos;
    /** Pairs of a time and the commit index at that time, oldest first. */
    private final ArrayDeque<long[]> commitHistory = new ArrayDeque<>();

    /**
     * @param lastIndexOfStore returns the index of the last entry in the log of the node with a given store id
     * @param maxLagNanos a promoted member may lack only the entries that were committed within this time
     */
    public VoterCatchUpCheck(
            InvariantViolationReporter report,
            CommittedLog committed,
            LongUnaryOperator lastIndexOfStore,
            long maxLagNanos) {
        this.report = report;
        this.committed = committed;
        this.lastIndexOfStore = lastIndexOfStore;
        this.maxLagNanos = maxLagNanos;
    }

    /**
     * Checks a node after a step of its consensus core.
     *
     * @param now nanoseconds of any clock that is the same for all nodes
     * @param before the node's active configuration before the step
     */
    public void observe(long now, ConsensusView core, Configuration before) {
        while (!commitHistory.isEmpty() && commitHistory.getLast()[1] > committed.last()) {
            // A committed entry was lost when all nodes lost power, which is allowed below durability HIGH.
            commitHistory.removeLast();
        }
        if (commitHistory.isEmpty() || commitHistory.getLast()[1] < committed.last()) {
            commitHistory.addLast(new long[] {now, committed.last()});
        }
        Configuration active = core.configuration();
        if (core.role() == Role.LEADER
                && active.index() > before.index()
                && core.termAt(active.index()) == core.term()) {
            checkPromotions(now, before, active);
        }
    }

    private void checkPromotions(long now, Configuration before, Configuration active) {
        while (commitHistory.size() > 1 && second()[0] <= now - maxLagNanos) {
            commitHistory.removeFirst();
        }
        long[] then = commitHistory.getFirst();
        if (then[0] > now - maxLagNanos) {
            return;
        }
        for (Member member : active.members()) {
            Member was = before.member(member.storeId());
            if (member.votingStatus() == VotingStatus.INCOMING
                    && (was == null || was.votingStatus() != VotingStatus.INCOMING)
                    && lastIndexOfStore.applyAsLong(member.storeId()) < then[1]) {
                report.violated(
                        "voters have caught up",
                        "store " + member.storeId() + " becomes a voter but has no entry after "
                                + lastIndexOfStore.applyAsLong(member.storeId()) + ", while " + then[1]
                                + " was committed long ago");
            }
        }
    }

    private long[] second() {
        Iterator<long[]> moments = commitHistory.iterator();
        moments.next();
        return moments.next();
    }
}
