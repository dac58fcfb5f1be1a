package dev.huck.raft.core.replica.monitor;

import dev.huck.runtime.metrics.LatencyHistogram;

/**
 * Measures the time from the leader's append of an entry until a majority has stored it. Used only on the event-loop
 * thread.
 */
final class CommitLatencyTracker {
    /** More batches than are ever in flight while a majority responds; further batches are not measured. */
    private static final int MAX_TRACKED_BATCHES = 256;

    private final LatencyHistogram histogram;
    private final long[] lastIndexes = new long[MAX_TRACKED_BATCHES];
    private final long[] appendedAt = new long[MAX_TRACKED_BATCHES];
    private int head;
    private int count;
    private long last;

    CommitLatencyTracker(LatencyHistogram histogram) {
        this.histogram = histogram;
    }

    /** Called at the end of an event-loop iteration. The entries appended in one iteration count as one measurement. */
    void onIterationEnd(boolean leads, long lastIndex, long commitIndex, long now) {
        if (!leads) {
            count = 0;
        } else if (lastIndex > last && count < MAX_TRACKED_BATCHES) {
            int at = (head + count++) % MAX_TRACKED_BATCHES;
            lastIndexes[at] = lastIndex;
            appendedAt[at] = now;
        }
        last = lastIndex;
        while (count > 0 && lastIndexes[head] <= commitIndex) {
            histogram.add(now - appendedAt[head]);
            head = (head + 1) % MAX_TRACKED_BATCHES;
            count--;
        }
    }
}
