package dev.huck.raft.testkit.check;

import dev.huck.raft.core.consensus.invariant.InvariantViolationReporter;
import java.util.ArrayDeque;

/**
 * Checks the bound on what a power failure can destroy at durability {@code medium}: no entry stays unsynced for longer
 * than a second plus one sync, unless the disk or the process hangs. This is one of Huck's documented guarantees. There
 * is one instance per log.
 */
public final class SyncIntervalCheck {
    private final InvariantViolationReporter report;
    private final String logName;
    private final long maxUnsyncedNanos;
    /** For each unsynced end of the log, the time when it was first seen and its index. */
    private final ArrayDeque<long[]> ends = new ArrayDeque<>();

    /**
     * @param logName the log's name
     * @param maxUnsyncedNanos how long an entry may stay unsynced
     */
    public SyncIntervalCheck(InvariantViolationReporter report, String logName, long maxUnsyncedNanos) {
        this.report = report;
        this.logName = logName;
        this.maxUnsyncedNanos = maxUnsyncedNanos;
    }

    /**
     * Checks that no entry of the log has been unsynced for too long.
     *
     * @param now nanoseconds of any clock
     * @param last index of the last entry
     * @param synced index of the last entry that would survive a power failure
     */
    public void observe(long now, long last, long synced) {
        while (!ends.isEmpty() && ends.getLast()[1] > last) {
            ends.removeLast(); // the log was truncated
        }
        while (!ends.isEmpty() && ends.getFirst()[1] <= synced) {
            ends.removeFirst();
        }
        if (last > synced && (ends.isEmpty() || ends.getLast()[1] < last)) {
            ends.addLast(new long[] {now, last});
        }
        if (!ends.isEmpty() && now - ends.getFirst()[0] > maxUnsyncedNanos) {
            report.violated(
                    "bounded sync interval",
                    logName + " has not synced entry " + ends.getFirst()[1] + " for "
                            + (now - ends.getFirst()[0]) / 1_000_000 + " ms");
        }
    }
}
