package dev.huck.runtime.metrics;

import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;

/** The calls, errors and latencies of one command. Not thread-safe. */
public final class CallTally {
    /** Each power of two of microseconds has eight buckets, so a percentile is at most an eighth too high. */
    private static final int SUB_BUCKET_BITS = 3;

    private static final int SUB_BUCKETS = 1 << SUB_BUCKET_BITS;
    /** The last bucket, which ends after twelve days, also counts all longer latencies. */
    private static final int BUCKETS = 38 * SUB_BUCKETS;

    private final long[] buckets = new long[BUCKETS];
    private long nanos;
    long calls;
    long rejected;
    long failed;

    /** Returns the number of executions, including those that failed. */
    public long calls() {
        return calls;
    }

    /** Returns the number of calls that were refused before their execution. */
    public long rejected() {
        return rejected;
    }

    /** Returns the number of executions that ended with an error. */
    public long failed() {
        return failed;
    }

    /** Returns the sum of all latencies. */
    public long micros() {
        return nanos / 1_000;
    }

    void addLatency(long latencyNanos, int times) {
        long length = Math.max(0, latencyNanos);
        nanos += length * times;
        long micros = length / 1_000;
        int shift = Math.max(0, Long.SIZE - 1 - Long.numberOfLeadingZeros(micros) - SUB_BUCKET_BITS);
        buckets[Math.min(BUCKETS - 1, shift * SUB_BUCKETS + (int) (micros >> shift))] += times;
    }

    private static long upperBoundMicros(int bucket) {
        int shift = Math.max(0, bucket / SUB_BUCKETS - 1);
        return (bucket - (long) shift * SUB_BUCKETS + 1) << shift;
    }

    /** Returns the number of calls whose latency was measured. Calls in scripts and transactions are not measured. */
    public long measuredCalls() {
        return Arrays.stream(buckets).sum();
    }

    /** Returns an upper bound for the latency of the given percentage of the measured calls. */
    public long percentileMicros(double percent) {
        long missing = (long) Math.ceil(measuredCalls() * percent / 100);
        int bucket = 0;
        while (missing > buckets[bucket]) {
            missing -= buckets[bucket++];
        }
        return upperBoundMicros(bucket);
    }

    /** Maps powers of two of microseconds to the number of faster calls, leaving out bounds that add no call. */
    public SortedMap<Long, Long> cumulativeHistogram() {
        SortedMap<Long, Long> histogram = new TreeMap<>();
        long sum = 0;
        for (int bucket = 0; bucket < BUCKETS; bucket++) {
            if (buckets[bucket] > 0) {
                sum += buckets[bucket];
                histogram.put(Long.highestOneBit(2 * upperBoundMicros(bucket) - 1), sum);
            }
        }
        return histogram;
    }

    void add(CallTally other) {
        calls += other.calls;
        rejected += other.rejected;
        failed += other.failed;
        nanos += other.nanos;
        Arrays.setAll(buckets, bucket -> buckets[bucket] + other.buckets[bucket]);
    }

    void clear() {
        calls = 0;
        rejected = 0;
        failed = 0;
        nanos = 0;
        Arrays.fill(buckets, 0);
    }
}
