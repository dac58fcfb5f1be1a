package dev.huck.runtime.metrics;

import dev.huck.raft.api.Metric.Bucket;
import dev.huck.raft.api.Metric.Sample;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Counts durations in buckets, each twice as wide as the one before it. Only one thread may add, which takes about 2
 * ns; any thread may read.
 */
public final class LatencyHistogram {
    private final long first;
    private final int exponent;
    /** The bucket counts, then the count of longer durations, then the sum of all durations. */
    private final AtomicLongArray cells;

    /**
     * @param firstNanos the first bucket's limit
     * @param buckets the number of buckets with an upper limit
     */
    public LatencyHistogram(long firstNanos, int buckets) {
        this.first = firstNanos;
        this.exponent = Long.numberOfLeadingZeros(firstNanos);
        this.cells = new AtomicLongArray(buckets + 2);
    }

    /** Counts a duration. Must always be called by the same thread. */
    public void add(long nanos) {
        add(nanos, 1);
    }

    /** Counts a duration several times. Must always be called by the same thread. */
    public void add(long nanos, int times) {
        long length = Math.max(0, nanos);
        int bucket = Math.max(0, exponent - Long.numberOfLeadingZeros(length));
        if (length > first << bucket) {
            bucket++; // the duration and the bucket's limit have the same highest bit
        }
        int last = cells.length() - 2;
        increase(Math.min(bucket, last), times);
        increase(last + 1, length * times);
    }

    /** Adds the durations of a histogram with the same buckets. Counts as adding, so the same thread must call it. */
    void addAll(LatencyHistogram other) {
        for (int i = 0; i < cells.length(); i++) {
            increase(i, other.cells.getAcquire(i));
        }
    }

    private void increase(int cell, long by) {
        cells.setRelease(cell, cells.getPlain(cell) + by);
    }

    /** Returns how many durations were counted. */
    public long count() {
        long count = 0;
        for (int i = cells.length() - 2; i >= 0; i--) {
            count += cells.getAcquire(i);
        }
        return count;
    }

    /** Returns how many durations were longer than a bucket's limit. */
    public long countAbove(long limitNanos) {
        long count = 0;
        for (int i = cells.length() - 2; i > 0 && first << (i - 1) >= limitNanos; i--) {
            count += cells.getAcquire(i);
        }
        return count;
    }

    /** Returns the sum of all durations. */
    public long nanos() {
        return cells.getAcquire(cells.length() - 1);
    }

    /** Returns the cumulative bucket counts and the sum so far, with durations in seconds. */
    public Sample sample(Map<String, String> labels) {
        int last = cells.length() - 2;
        List<Bucket> buckets = new ArrayList<>(last + 1);
        long count = 0;
        for (int i = 0; i <= last; i++) {
            count += cells.getAcquire(i);
            buckets.add(new Bucket(i == last ? Double.POSITIVE_INFINITY : (first << i) / 1e9, count));
        }
        return new Sample(labels, cells.getAcquire(last + 1) / 1e9, buckets);
    }
}
