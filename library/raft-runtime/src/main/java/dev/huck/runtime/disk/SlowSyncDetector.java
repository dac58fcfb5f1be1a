package dev.huck.runtime.disk;

import dev.huck.runtime.metrics.LatencyHistogram;
import java.util.concurrent.TimeUnit;

/**
 * Tells from a histogram of syncs whether a disk is slow now. Most syncs must be slow, several times and for some seconds,
 * because a pause of the process or a burst of other writes makes single syncs slow on any disk. Thread-safe.
 */
public final class SlowSyncDetector {
    /** The limit of a bucket. */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(256);

    private static final int MIN_SLOW_SYNCS = 3;
    private static final long MIN_TOTAL_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** A disk without syncs can't show that it has recovered, so it counts as slow only for this long after the last one. */
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(15);

    private record Totals(long syncs, long slowSyncs, long nanos) {}

    private Totals previous = new Totals(0, 0, 0);

    /** The totals when most syncs were last fast. */
    private Totals lastFast = previous;

    private long lastSyncAt;

    /** Returns the mean duration of the syncs since the disk became slow; 0 if it is not slow. */
    public synchronized long slowMillis(LatencyHistogram syncs, long now) {
        Totals current = new Totals(syncs.count(), syncs.countAbove(SLOW_NANOS), syncs.nanos());
        if (current.syncs > previous.syncs) {
            lastSyncAt = now;
            if (2 * (current.slowSyncs - previous.slowSyncs) < current.syncs - previous.syncs) {
                lastFast = current;
            }
            previous = current;
        }
        long nanos = previous.nanos - lastFast.nanos;
        boolean isSlow = previous.slowSyncs - lastFast.slowSyncs >= MIN_SLOW_SYNCS
                && nanos >= MIN_TOTAL_NANOS
                && now - lastSyncAt < MAX_AGE_NANOS;
        return isSlow ? TimeUnit.NANOSECONDS.toMillis(nanos / (previous.syncs - lastFast.syncs)) : 0;
    }
}
