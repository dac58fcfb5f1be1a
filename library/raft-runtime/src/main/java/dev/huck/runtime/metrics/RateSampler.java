package dev.huck.runtime.metrics;

/** Computes a counter's rate between its last two samples, which are at least a second apart. Not thread-safe. */
public final class RateSampler {
    private static final long MIN_INTERVAL_NANOS = 1_000_000_000L;

    private long sampleNanos;
    private long sample;
    private double rate;

    RateSampler(long nowNanos) {
        sampleNanos = nowNanos;
    }

    /** Takes a sample if one is due, and returns the rate per second. */
    public double perSecond(long count, long nowNanos) {
        long nanos = nowNanos - sampleNanos;
        if (nanos >= MIN_INTERVAL_NANOS) {
            rate = (count - sample) * 1e9 / nanos;
            sampleNanos = nowNanos;
            sample = count;
        }
        return rate;
    }

    /** Starts again, because the counter was set to zero. */
    void reset(long nowNanos) {
        sampleNanos = nowNanos;
        sample = 0;
        rate = 0;
    }
}
