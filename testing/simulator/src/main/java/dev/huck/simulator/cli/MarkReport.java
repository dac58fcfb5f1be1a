package dev.huck.simulator.cli;

import dev.huck.runtime.coverage.CoverageMark;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reports which of the engine's marks some runs have reached, and checks those that {@code --reach} requires. */
final class MarkReport {
    private static final String ALL = "all";

    /** The marks that many runs of this kind must reach. */
    private final Set<CoverageMark> expected = EnumSet.allOf(CoverageMark.class);

    private final Set<CoverageMark> named = EnumSet.noneOf(CoverageMark.class);
    private final boolean requiresAll;

    /**
     * @param reach the value of {@code --reach}; null if no mark is required
     * @throws IllegalArgumentException if a mark is unknown, or needs groups that the runs do not have
     */
    MarkReport(@Nullable String reach, boolean hasGroups) {
        expected.removeIf(mark -> needsGroups(mark) != hasGroups);
        requiresAll = ALL.equalsIgnoreCase(reach);
        if (reach != null && !requiresAll) {
            Arrays.stream(reach.split(",", -1)).map(MarkReport::parse).forEach(named::add);
        }
        for (CoverageMark mark : named) {
            if (needsGroups(mark) && !hasGroups) {
                throw new IllegalArgumentException("only runs with groups reach '" + label(mark) + "'; add --groups");
            }
        }
    }

    private static boolean needsGroups(CoverageMark mark) {
        return mark.name().startsWith("GROUP_");
    }

    /** Accepts a mark's label or the name of its constant, in any case. */
    private static CoverageMark parse(String label) {
        return Arrays.stream(CoverageMark.values())
                .filter(mark -> mark.name().equalsIgnoreCase(label.replace('-', '_')))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException("there is no mark '" + label + "'; --help lists them"));
    }

    static String label(CoverageMark mark) {
        return mark.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static String labels(Collection<CoverageMark> marks) {
        return marks.isEmpty() ? "none" : marks.stream().map(MarkReport::label).collect(Collectors.joining(" "));
    }

    boolean requiresAll() {
        return requiresAll;
    }

    /** Returns whether single marks are required, and one run has reached them all. */
    boolean isReachedBy(Set<CoverageMark> reached) {
        return !named.isEmpty() && reached.containsAll(named);
    }

    /**
     * Prints the marks that no run has reached, or all marks of a single run.
     *
     * @return whether the required marks were reached
     */
    boolean print(PrintStream out, SimulationSeedResults outcomes) {
        List<CoverageMark> missed = expected.stream()
                .filter(mark -> outcomes.reaching(Set.of(mark)).findAny().isEmpty())
                .toList();
        if (outcomes.count() == 1) {
            out.println("marks reached: " + labels(outcomes.get(outcomes.from()).marks()));
        } else {
            out.println("marks never reached (" + missed.size() + " of " + expected.size() + "): " + labels(missed));
        }
        if (named.isEmpty()) {
            if (requiresAll) {
                missed.forEach(mark -> out.println("MISSED " + label(mark) + ": " + mark.description()));
            }
            return !requiresAll || missed.isEmpty();
        }
        long[] first = outcomes.reaching(named).limit(1).toArray();
        if (first.length == 0) {
            out.println("MISSED " + labels(named) + (named.size() > 1 ? ": no single run reached all of them" : ""));
            return false;
        }
        out.println("seed " + first[0] + " reaches " + labels(named));
        return true;
    }

    /** Prints for each mark how many runs have reached it, and the first of them. */
    static void describe(PrintStream out, SimulationSeedResults outcomes) {
        for (CoverageMark mark : CoverageMark.values()) {
            long[] seeds = outcomes.reaching(Set.of(mark)).toArray();
            if (seeds.length > 0) {
                out.println(
                        String.format(Locale.ROOT, "%-42s runs %6d   first %d", label(mark), seeds.length, seeds[0]));
            }
        }
    }
}
