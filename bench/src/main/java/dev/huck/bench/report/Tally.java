package dev.huck.bench.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Collects the results of the rounds of a run. */
public final class Tally {
    private final Map<Cell, SortedMap<Integer, Figures>> rounds = new LinkedHashMap<>();
    private final List<Failure> failures = new ArrayList<>();

    /** Records the metrics of a benchmark case in one round. */
    public void add(int round, Cell cell, Figures figures) {
        rounds.computeIfAbsent(cell, any -> new TreeMap<>()).put(round, figures);
    }

    /** Records that a benchmark case could not be measured in one round. */
    public void failed(Cell cell, String reason) {
        failures.add(new Failure(cell.toString(), reason));
    }

    /** Returns the failed measurements with their reasons. */
    public List<Failure> failures() {
        return List.copyOf(failures);
    }

    /**
     * Returns the results of all benchmark cases that were measured at least once, in the order of their first
     * measurement.
     */
    public List<Measured> measured() {
        return rounds.entrySet().stream()
                .map(entry -> {
                    Cell cell = entry.getKey();
                    List<Figures> figures = List.copyOf(entry.getValue().values());
                    return new Measured(cell.toString(), cell, Figures.median(figures), ratio(cell), figures);
                })
                .toList();
    }

    private @Nullable Ratio ratio(Cell cell) {
        SortedMap<Integer, Figures> redis = rounds.get(cell.onRedis());
        if (redis == null || cell.backend().equals(Cell.REDIS)) {
            return null;
        }
        List<Ratio> ratios = new ArrayList<>();
        rounds.getOrDefault(cell, new TreeMap<>()).forEach((round, figures) -> {
            Figures other = redis.get(round);
            if (other != null) {
                ratios.add(Ratio.of(figures, other));
            }
        });
        return ratios.isEmpty()
                ? null
                : new Ratio(Figures.median(ratios, Ratio::perSecond), Figures.median(ratios, Ratio::serverMicros));
    }
}
