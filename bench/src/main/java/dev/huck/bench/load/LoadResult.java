package dev.huck.bench.load;

import dev.huck.bench.compare.LoadSlice;
import java.io.IOException;
import java.util.Locale;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * The measured throughput, latency, errors and resource usage of a load.
 *
 * @param perSecond operations answered per second
 * @param latency the latency percentiles of the operations
 * @param errors number of error replies
 * @param firstError the text of the first error reply
 * @param unanswered the number of operations without a reply at the end of the run; each is recorded with its age as
 *     its latency
 */
public record LoadResult(
        LoadSpec load,
        double perSecond,
        Latency latency,
        long errors,
        @Nullable String firstError,
        long unanswered,
        ResourceUsage usage) {

    /** Latency percentiles, in microseconds. */
    public record Latency(double p50, double p90, double p99, double p999, double max) {
        static Latency of(Histogram nanos) {
            return new Latency(
                    nanos.getValueAtPercentile(50) / 1e3,
                    nanos.getValueAtPercentile(90) / 1e3,
                    nanos.getValueAtPercentile(99) / 1e3,
                    nanos.getValueAtPercentile(99.9) / 1e3,
                    nanos.getMaxValue() / 1e3);
        }
    }

    /** Returns the figures that comparisons use, or fails if an operation has failed. */
    public LoadSlice slice() throws IOException {
        if (errors > 0 || unanswered > 0) {
            throw new IOException("a compared load has failed: " + line());
        }
        return new LoadSlice(load.seconds(), perSecond, usage.serverMicros(), latency.p50(), latency.p99());
    }

    /** Returns a one-line summary of the result. */
    public String line() {
        StringBuilder line = new StringBuilder(String.format(
                Locale.ROOT,
                "%,.0f operations/s; µs: p50 %,.0f, p90 %,.0f, p99 %,.0f, p99.9 %,.0f, max %,.0f; errors: %d",
                perSecond,
                latency.p50(),
                latency.p90(),
                latency.p99(),
                latency.p999(),
                latency.max(),
                errors));
        if (firstError != null) {
            line.append(" (").append(firstError).append(')');
        }
        if (unanswered > 0) {
            line.append("; unanswered: ").append(unanswered);
        }
        line.append(String.format(Locale.ROOT, "; CPU µs/operation: generator %.2f", usage.generatorMicros()));
        for (ProcessResourceUsage server : usage.servers()) {
            line.append(String.format(
                    Locale.ROOT,
                    ", %d %.2f (%.0f MB, %.0f anonymous)",
                    server.pid(),
                    server.micros(),
                    server.rssMb(),
                    server.anonymousMb()));
        }
        for (GcPauses pauses : usage.pauses()) {
            line.append(String.format(
                    Locale.ROOT,
                    "; GC pauses: %d, %.1f ms, longest %.1f",
                    pauses.count(),
                    pauses.totalMillis(),
                    pauses.longestMillis()));
        }
        return line.toString();
    }
}
