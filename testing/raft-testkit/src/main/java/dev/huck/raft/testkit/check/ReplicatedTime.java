package dev.huck.raft.testkit.check;

import dev.huck.raft.api.Role;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.check.CoreView;
import dev.huck.raft.core.check.Report;

/**
 * Replicated time advances like real time, whatever the wall clocks show, because data expires by it. A leader's stamp
 * is at least the previous one plus the time since the leader received that. So a change of leaders costs at most the
 * time that the last entry needed to get there. One per process.
 */
public final class ReplicatedTime {
    private static final String PACE = "replicated time gets on";

    private final Report report;
    private LogPosition last = LogPosition.START;
    /** The latest stamp, advanced to the current time. */
    private long stamp;

    /** The core's time when the check first saw the stamp; the core may have received it earlier. */
    private long seenAt;

    /** The core's time at the previous check; newer information can't be older than that. */
    private long before;

    /**
     * A check.
     *
     * @param report told of violations
     */
    public ReplicatedTime(Report report) {
        this.report = report;
    }

    /**
     * Checks the node after each of its events.
     *
     * @param core the node's core
     */
    public void observe(CoreView core) {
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
        long expected = stamp + passed;
        if (core.role() == Role.LEADER && newest.term() == core.term() && stamp > 0 && given < expected) {
            report.violated(
                    PACE,
                    "store " + core.storeId() + ", which leads term " + core.term() + ", stamps entry " + newest.index()
                            + " " + (expected - given) / 1_000_000 + " ms earlier than the stamp before it and the "
                            + passed / 1_000_000 + " ms that it has been there");
        }
        if (given > expected) {
            stamp = given;
            seenAt = before;
        }
    }
}
