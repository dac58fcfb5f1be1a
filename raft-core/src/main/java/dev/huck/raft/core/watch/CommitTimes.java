package dev.huck.raft.core.watch;

import dev.huck.raft.core.host.Histogram;

/**
 * Measures the time from the leader's append of an entry until a majority has stored it. Used only on the event-loop
 * thread.
 */
final class CommitTimes {
    /** More batches than are ever in flight while a majority responds; further batches are not measured. */
    private static final int MOST = 256;

    private final Histogram histogram;
    private final long[] ends = new long[MOST];
    private final long[] since = new long[MOST];
    private int head;
    private int count;
    private long last;

    CommitTimes(Histogram histogram) {
        this.histogram = histogram;
    }

    /** Called at the end of an event-loop iteration. The entries appended in one iteration count as one measurement. */
    void turned(boolean leads, long lastIndex, long commitIndex, long now) {
        if (!leads) {
            count = 0;
        } else if (lastIndex > last && count < MOST) {
            int at = (head + count++) % MOST;
            ends[at] = lastIndex;
            since[at] = now;
        }
        last = lastIndex;
        while (count > 0 && ends[head] <= commitIndex) {
            histogram.add(now - since[head]);
            head = (head + 1) % MOST;
            count--;
        }
    }
}
