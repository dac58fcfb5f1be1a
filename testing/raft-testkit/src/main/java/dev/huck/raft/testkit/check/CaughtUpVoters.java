package dev.huck.raft.testkit.check;

import dev.huck.raft.api.Role;
import dev.huck.raft.core.check.CommittedLog;
import dev.huck.raft.core.check.CoreView;
import dev.huck.raft.core.check.Report;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.cluster.Member.Part;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.function.LongUnaryOperator;

/**
 * Checks that a node becomes a voter only once its log has caught up (dissertation §4.2.1); otherwise commits would
 * have to wait for the new voter.
 */
public final class CaughtUpVoters {
    private final Report report;
    private final CommittedLog committed;
    private final LongUnaryOperator lastHeld;
    private final long patienceNanos;
    /** Pairs of a time and the commit index at that time, oldest first. */
    private final ArrayDeque<long[]> past = new ArrayDeque<>();

    /**
     * @param lastHeld returns the index of the last entry in the log of the node with a given store id
     * @param patienceNanos a promoted member may lack only the entries that were committed within this time
     */
    public CaughtUpVoters(Report report, CommittedLog committed, LongUnaryOperator lastHeld, long patienceNanos) {
        this.report = report;
        this.committed = committed;
        this.lastHeld = lastHeld;
        this.patienceNanos = patienceNanos;
    }

    /**
     * Checks a node after a step of its consensus core.
     *
     * @param now nanoseconds of any clock that is the same for all nodes
     * @param before the node's active configuration before the step
     */
    public void observe(long now, CoreView core, Configuration before) {
        while (!past.isEmpty() && past.getLast()[1] > committed.last()) {
            past.removeLast(); // A committed entry was lost when all nodes lost power, which is allowed below durability HIGH.
        }
        if (past.isEmpty() || past.getLast()[1] < committed.last()) {
            past.addLast(new long[] {now, committed.last()});
        }
        Configuration inForce = core.configuration();
        if (core.role() == Role.LEADER
                && inForce.index() > before.index()
                && core.termAt(inForce.index()) == core.term()) {
            changed(now, before, inForce);
        }
    }

    private void changed(long now, Configuration before, Configuration inForce) {
        while (past.size() > 1 && second()[0] <= now - patienceNanos) {
            past.removeFirst();
        }
        long[] then = past.getFirst();
        if (then[0] > now - patienceNanos) {
            return;
        }
        for (Member member : inForce.members()) {
            Member was = before.member(member.storeId());
            if (member.part() == Part.INCOMING
                    && (was == null || was.part() != Part.INCOMING)
                    && lastHeld.applyAsLong(member.storeId()) < then[1]) {
                report.violated(
                        "voters have caught up",
                        "store " + member.storeId() + " becomes a voter but has no entry after "
                                + lastHeld.applyAsLong(member.storeId()) + ", while " + then[1]
                                + " was committed long ago");
            }
        }
    }

    private long[] second() {
        Iterator<long[]> moments = past.iterator();
        moments.next();
        return moments.next();
    }
}
