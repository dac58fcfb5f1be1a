package dev.huck.raft.core.check;

import dev.huck.raft.api.Role;
import dev.huck.raft.api.spi.LogPosition;

/** Checks that a leader only appends to its log, and neither overwrites nor deletes entries (Raft §5.3, figure 3). */
public final class LeaderAppendOnly {
    private final Report report;
    private long led;
    private LogPosition last = LogPosition.START;

    /**
     * Creates the check for one run of a node.
     *
     * @param report receives the violations
     */
    public LeaderAppendOnly(Report report) {
        this.report = report;
    }

    /**
     * Reports a violation if the node is a leader whose log has lost or changed its last entry since the previous
     * check.
     *
     * @param core the node's consensus core
     */
    public void observe(CoreView core) {
        if (core.role() != Role.LEADER) {
            led = 0;
            return;
        }
        LogPosition now = core.last();
        if (led == core.term()
                && (now.index() < last.index()
                        || (last.index() > core.base().index() && core.termAt(last.index()) != last.term()))) {
            report.violated(
                    "leader append-only",
                    "store " + core.storeId() + " leads term " + led + ", its log ended at " + last
                            + " and now ends at " + now);
        }
        led = core.term();
        last = now;
    }
}
