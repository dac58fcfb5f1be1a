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
 * Nodes only become voters once they have caught up (dissertation §4.2.1); otherwise the commit index would have to
 * wait for them.
 */
public final class CaughtUpVoters {
    private final Report report;
    private final CommittedLog committed;
    private final LongUnaryOperator lastHeld;
    private final long patienceNanos;
    /** Times, and the commit index at each; the oldest one that still matters comes first. */
    private final ArrayDeque<long[]> past = new ArrayDeque<>();

    /**
     * A check.
     *
     * @param report told of violations
     * @param committed the committed log
     * @param lastHeld returns the last entry that a store has
     * @param patienceNanos how recent an entry must be for a promoted member to lack it
     */
    public CaughtUpVoters(Report report, CommittedLog committed, LongUnaryOperator lastHeld, long patienceNanos) {
        this.report = report;
        this.committed = committed;
        this.lastHeld = lastHeld;
        this.patienceNanos = patienceNanos;
    }

    /**
     * A node took a step.
     *
     * @param now nanoseconds of any clock that is the same for all nodes
     * @param core the node's core
     * @param before the configuration that was in force on it before the step
     */
    public void observe(long now, CoreView core, Configuration before) {
        while (!past.isEmpty() && past.getLast()[1] > committed.last()) {
            past.removeLast(); // It was lost when the whole rack lost power, which is allowed below HIGH.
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
