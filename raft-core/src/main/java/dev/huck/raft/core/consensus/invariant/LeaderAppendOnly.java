package dev.huck.raft.core.consensus.invariant;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogPosition;

/** Checks that a leader only appends to its log, and neither overwrites nor deletes entries (Raft §5.3, figure 3). */
public final class LeaderAppendOnly {
    private final InvariantViolationReporter report;
    private long leaderTerm;
    private LogPosition last = LogPosition.START;

    public LeaderAppendOnly(InvariantViolationReporter report) {
        this.report = report;
    }

    /**
     * Reports a violation if the node is a leader whose log has lost or changed its last entry since the previous
     * check.
     */
    public void observe(ConsensusView core) {
        if (core.role() != Role.LEADER) {
            leaderTerm = 0;
            return;
        }
        LogPosition now = core.last();
        if (leaderTerm == core.term()
                && (now.index() < last.index()
                        || (last.index() > core.base().index() && core.termAt(last.index()) != last.term()))) {
            report.violated(
                    "leader append-only",
                    "store " + core.storeId() + " leads term " + leaderTerm + ", its log ended at " + last
                            + " and now ends at " + now);
        }
        leaderTerm = core.term();
        last = now;
    }
}
