package dev.huck.raft.testkit.check;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.core.consensus.invariant.InvariantViolationReporter;

/**
 * Checks that replicated time advances like real time, whatever the wall clocks show, because data expires by
 * replicated time. A leader's timestamp must be at least the previous timestamp plus nine tenths of the time since the
 * leader received that one, because time that is ahead runs a tenth slower. So a change of leaders loses at most the time that the last entry needed to reach the new leader. There is
 * one instance per process.
 */
public final class ReplicatedTimeCheck {
    private static final String PACE = "replicated time advances";

    private final InvariantViolationReporter report;
    private LogPosition last = LogPosition.START;
    /** The latest timestamp that was ahead of the expected replicated time. */
    private long stamp;

    /** The core's clock when the check first saw the timestamp; the core may have received the timestamp earlier. */
    private long seenAt;

    /** The core's clock at the previous check; an entry that is new since then was not stamped earlier. */
    private long before;

    public ReplicatedTimeCheck(InvariantViolationReporter report) {
        this.report = report;
    }

    /** Checks the node after each of its events. */
    public void observe(ConsensusView core) {
        long since = before;
        before = core.now();
        LogPosition newest = core.last();
        if (newest.equals(last)) {
            return;
        }
        last = newest;
        long given = core.lastStamp();
        if (given == 0) {
            return;
        }
        long passed = Math.max(0, since - seenAt);
        long expected = stamp + passed - passed / 10;
        if (core.role() == Role.LEADER && newest.term() == core.term() && stamp > 0 && given < expected) {
            report.violated(
                    PACE,
                    "store " + core.storeId() + ", which leads term " + core.term() + ", stamps entry " + newest.index()
                            + " " + (expected - given) / 1_000_000
                            + " ms earlier than the previous timestamp plus nine tenths of the "
                            + passed / 1_000_000 + " ms that have passed since");
        }
        if (given > expected) {
            stamp = given;
            seenAt = before;
        }
    }
}
