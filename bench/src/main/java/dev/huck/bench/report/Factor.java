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
record Factor(String title, Function<Cell, Object> value, Comparator<Cell> order) {
    static final List<Factor> ALL = List.of(
            new Factor("durability", Cell::durability, comparing(Cell::durability)),
            new Factor("backend", Cell::backend, comparing(Cell::backend)),
            new Factor("command", Cell::question, comparing(Cell::question)),
            new Factor("connections", Cell::connections, comparing(Cell::connections)),
            new Factor("pipeline", Cell::pipeline, comparing(Cell::pipeline)),
            new Factor("size", Cell::size, comparing(Cell::size)));

    /** Returns this factor's value in a benchmark case, as text. */
    String of(Cell cell) {
        return value.apply(cell).toString().toLowerCase(Locale.ROOT);
    }

    /** Whether a benchmark case equals the base case in all other factors. */
    boolean isVariedAlone(Cell cell) {
        return ALL.stream().filter(other -> !other.equals(this)).allMatch(other -> other.of(cell)
                .equals(other.of(Cell.BASE)));
    }
}
