package dev.huck.bench.report;

import dev.huck.bench.baseline.OperationTimings;
import java.util.Map;

/** Creates made-up benchmark results for tests. */
final class FakeBenchmarkResults {
    private FakeBenchmarkResults() {}

    static PerformanceMetrics figures(double perSecond, double serverMicros) {
        return new PerformanceMetrics(perSecond, 1, 2, 3, 4, 5, serverMicros, 1, 50, 40, 0, 0);
    }

    /**
     * Returns one round of the base case, next to a redis-server that handles 100 operations per second at 2 µs of CPU
     * time each.
     */
    static BenchmarkResults of(double perSecond, double serverMicros) {
        BenchmarkRoundCollector tally = new BenchmarkRoundCollector();
        tally.add(1, BenchmarkCase.BASE.onRedis(), figures(100, 2));
        tally.add(1, BenchmarkCase.BASE, figures(perSecond, serverMicros));
        return of(tally);
    }

    static BenchmarkResults of(BenchmarkRoundCollector tally) {
        return new BenchmarkResults(
                Map.of("commit", "<none>"),
                Map.of("disk", new OperationTimings(1, 2, 3)),
                tally.results(),
                tally.failures());
    }
}
