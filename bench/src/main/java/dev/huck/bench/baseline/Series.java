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
public record Series(double perSecond, double p50, double p99) {
    private static final double MICRO = 1e3;

    /** The operation to measure. */
    @FunctionalInterface
    public interface Work {
        void once() throws IOException;
    }

    /**
     * Measures an operation, after a warm-up that lasts a quarter of the measurement's duration.
     *
     * @param nanos the duration of the measurement
     * @param items the number of items that each operation handles
     * @param work the operation to measure
     */
    public static Series measure(long nanos, int items, Work work) throws IOException {
        run(nanos / 4, work, new Histogram(3));
        Histogram times = new Histogram(3);
        long took = run(nanos, work, times);
        return new Series(
                1e9 * items * times.getTotalCount() / took,
                times.getValueAtPercentile(50) / MICRO,
                times.getValueAtPercentile(99) / MICRO);
    }

    private static long run(long nanos, Work work, Histogram times) throws IOException {
        long begun = System.nanoTime();
        long before = begun;
        while (before - begun < nanos) {
            work.once();
            long now = System.nanoTime();
            times.recordValue(now - before);
            before = now;
        }
        return before - begun;
    }
}
