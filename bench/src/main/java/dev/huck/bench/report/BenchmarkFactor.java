package dev.huck.bench.report;

import static java.util.Comparator.comparing;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/**
 * A parameter in which benchmark cases may differ, such as durability or pipeline length.
 *
 * @param order sorts benchmark cases by this factor's value, smallest first
 */
record BenchmarkFactor(String title, Function<BenchmarkCase, Object> value, Comparator<BenchmarkCase> order) {
    static final List<BenchmarkFactor> ALL = List.of(
            new BenchmarkFactor("durability", BenchmarkCase::durability, comparing(BenchmarkCase::durability)),
            new BenchmarkFactor("backend", BenchmarkCase::backend, comparing(BenchmarkCase::backend)),
            new BenchmarkFactor("command", BenchmarkCase::operation, comparing(BenchmarkCase::operation)),
            new BenchmarkFactor(
                    "connections", BenchmarkCase::connections, Comparator.comparingInt(BenchmarkCase::connections)),
            new BenchmarkFactor("pipeline", BenchmarkCase::pipeline, Comparator.comparingInt(BenchmarkCase::pipeline)),
            new BenchmarkFactor("size", BenchmarkCase::size, Comparator.comparingInt(BenchmarkCase::size)));

    /** Returns this factor's value in a benchmark case, as text. */
    String of(BenchmarkCase cell) {
        return value.apply(cell).toString().toLowerCase(Locale.ROOT);
    }

    /** Whether a benchmark case equals the base case in all other factors. */
    boolean isVariedAlone(BenchmarkCase cell) {
        return ALL.stream()
                .filter(other -> !other.equals(this))
                .allMatch(other -> other.of(cell).equals(other.of(BenchmarkCase.BASE)));
    }
}
