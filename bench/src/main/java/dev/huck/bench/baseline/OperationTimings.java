package dev.huck.bench.baseline;

import java.io.IOException;
import org.HdrHistogram.Histogram;

/**
 * The throughput and latency of an operation that was repeated for a fixed time.
 *
 * @param perSecond items per second; each operation handles several
 * @param p50 median time of an operation, in microseconds
 * @param p99 99th percentile, in microseconds
 */
public record OperationTimings(double perSecond, double p50, double p99) {
    private static final double NANOS_PER_MICRO = 1e3;

    /** The operation to measure. */
    @FunctionalInterface
    public interface TimedOperation {
        void runOnce() throws IOException;
    }

    /**
     * Measures an operation, after a warm-up that lasts a quarter of the measurement's duration.
     *
     * @param nanos the duration of the measurement
     * @param items the number of items that each operation handles
     * @param work the operation to measure
     */
    public static OperationTimings measure(long nanos, int items, TimedOperation work) throws IOException {
        run(nanos / 4, work, new Histogram(3));
        Histogram times = new Histogram(3);
        long took = run(nanos, work, times);
        return new OperationTimings(
                1e9 * items * times.getTotalCount() / took,
                times.getValueAtPercentile(50) / NANOS_PER_MICRO,
                times.getValueAtPercentile(99) / NANOS_PER_MICRO);
    }

    private static long run(long nanos, TimedOperation work, Histogram times) throws IOException {
        long begun = System.nanoTime();
        long before = begun;
        while (before - begun < nanos) {
            work.runOnce();
            long now = System.nanoTime();
            times.recordValue(now - before);
            before = now;
        }
        return before - begun;
    }
}
