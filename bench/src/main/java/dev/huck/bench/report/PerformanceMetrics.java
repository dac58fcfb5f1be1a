package dev.huck.bench.report;

import dev.huck.bench.compare.MedianRatio;
import dev.huck.bench.load.GcPauses;
import dev.huck.bench.load.LoadResult;
import dev.huck.bench.load.ProcessResourceUsage;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * The metrics of one round of a benchmark case, or their medians over several rounds.
 *
 * @param perSecond operations per second
 * @param p50 median latency, in microseconds like the other percentiles and the maximum
 * @param serverMicros CPU time of all server processes per operation
 * @param generatorMicros CPU time of the load generator per operation
 * @param rssMb memory of the largest server process, including mapped files
 * @param anonymousMb memory of the largest server process, without mapped files
 * @param pauseMillis the longest garbage collection pause; 0 if there is none
 * @param errors number of error replies
 */
public record PerformanceMetrics(
        double perSecond,
        double p50,
        double p90,
        double p99,
        double p999,
        double max,
        double serverMicros,
        double generatorMicros,
        double rssMb,
        double anonymousMb,
        double pauseMillis,
        double errors) {

    /** Returns the metrics of one run of the load generator. */
    public static PerformanceMetrics of(LoadResult result) {
        List<ProcessResourceUsage> servers = result.usage().servers();
        return new PerformanceMetrics(
                result.perSecond(),
                result.latency().p50(),
                result.latency().p90(),
                result.latency().p99(),
                result.latency().p999(),
                result.latency().max(),
                servers.stream().mapToDouble(ProcessResourceUsage::micros).sum(),
                result.usage().generatorMicros(),
                servers.stream().mapToDouble(ProcessResourceUsage::rssMb).max().orElse(0),
                servers.stream()
                        .mapToDouble(ProcessResourceUsage::anonymousMb)
                        .max()
                        .orElse(0),
                result.usage().pauses().stream()
                        .mapToDouble(GcPauses::longestMillis)
                        .max()
                        .orElse(0),
                result.errors());
    }

    /** Returns the median of each metric over several rounds. */
    public static PerformanceMetrics median(List<PerformanceMetrics> rounds) {
        return new PerformanceMetrics(
                median(rounds, PerformanceMetrics::perSecond),
                median(rounds, PerformanceMetrics::p50),
                median(rounds, PerformanceMetrics::p90),
                median(rounds, PerformanceMetrics::p99),
                median(rounds, PerformanceMetrics::p999),
                median(rounds, PerformanceMetrics::max),
                median(rounds, PerformanceMetrics::serverMicros),
                median(rounds, PerformanceMetrics::generatorMicros),
                median(rounds, PerformanceMetrics::rssMb),
                median(rounds, PerformanceMetrics::anonymousMb),
                median(rounds, PerformanceMetrics::pauseMillis),
                median(rounds, PerformanceMetrics::errors));
    }

    /** Returns the median of one metric; for an even number of values, the mean of the middle two. */
    public static <T> double median(List<T> things, ToDoubleFunction<T> figure) {
        return MedianRatio.median(things.stream().mapToDouble(figure).toArray());
    }
}
