package dev.huck.bench.report;

import dev.huck.bench.baseline.Series;
import java.util.Map;

/** Creates made-up benchmark results for tests. */
final class SomeResults {
    private SomeResults() {}

    static Figures figures(double perSecond, double serverMicros) {
        return new Figures(perSecond, 1, 2, 3, 4, 5, serverMicros, 1, 50, 40, 0, 0);
    }

    /**
     * Returns one round of the base case, next to a redis-server that handles 100 operations per second at 2 µs of CPU
     * time each.
     */
    static Results of(double perSecond, double serverMicros) {
        Tally tally = new Tally();
        tally.add(1, Cell.BASE.onRedis(), figures(100, 2));
        tally.add(1, Cell.BASE, figures(perSecond, serverMicros));
        return of(tally);
    }

    static Results of(Tally tally) {
        return new Results(
                Map.of("commit", "<none>"), Map.of("disk", new Series(1, 2, 3)), tally.measured(), tally.failures());
    }
}
