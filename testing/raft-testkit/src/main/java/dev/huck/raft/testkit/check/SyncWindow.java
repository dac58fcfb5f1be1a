package dev.huck.raft.testkit.check;

import dev.huck.raft.core.check.Report;
import java.util.ArrayDeque;

/**
 * Checks the bound on what a power failure can destroy at durability {@code medium}: no entry stays unsynced for longer
 * than a second plus one sync, unless the disk or the process hangs. This is one of Huck's documented guarantees. There
 * is one instance per log.
 */
public final class SyncWindow {
    private final Report report;
    private final String where;
    private final long mostNanos;
    /** For each unsynced end of the log, the time when it was first seen and its index. */
    private final ArrayDeque<long[]> ends = new ArrayDeque<>();

    /**
     * @param where the log's name
     * @param mostNanos how long an entry may stay unsynced
     */
    public SyncWindow(Report report, String where, long mostNanos) {
        this.report = report;
        this.where = where;
        this.mostNanos = mostNanos;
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
        if (!ends.isEmpty() && now - ends.getFirst()[0] > mostNanos) {
            report.violated(
                    "bounded sync interval",
                    where + " has not synced entry " + ends.getFirst()[1] + " for "
                            + (now - ends.getFirst()[0]) / 1_000_000 + " ms");
        }
    }
}
