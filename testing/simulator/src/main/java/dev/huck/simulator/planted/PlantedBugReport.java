package dev.huck.simulator.planted;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A table of the planted bugs and the number of seeds that it took to find each bug. */
final class PlantedBugReport {
    private static final Pattern ROW = Pattern.compile("\\| `([^`]+)` \\| .* \\| (\\d+) \\| .* \\|");

    private final List<BugRow> rows = new ArrayList<>();

    /** One bug's row in the table; the seed is 0 if the bug was not found. */
    private record BugRow(PlantedBug bug, long seed, String violatedGuarantee) {}

    void add(PlantedBug bug, long seed, @Nullable String violation) {
        String promise = violation == null ? "" : violation.substring(0, Math.max(0, violation.indexOf(':')));
        rows.add(new BugRow(bug, seed, promise));
    }

    int planted() {
        return rows.size();
    }

    long found() {
        return rows.stream().filter(row -> row.seed > 0).count();
    }

    /**
     * Returns the median number of seeds needed to find a bug. A bug that was not found counts as needing more seeds
     * than were run. For an even number of bugs, the lower of the two middle values is used.
     *
     * @return the number of seeds, or {@code >N} if it exceeds the N seeds that were run
     */
    String median() {
        long[] seeds = rows.stream()
                .mapToLong(row -> row.seed == 0 ? Long.MAX_VALUE : row.seed)
                .sorted()
                .toArray();
        if (seeds.length == 0) {
            return "none";
        }
        long middle = seeds[(seeds.length - 1) / 2];
        return middle == Long.MAX_VALUE ? ">" + PlantedBugRunner.MAX_SEEDS : Long.toString(middle);
    }

    /**
     * Parses the Markdown table of an earlier report.
     *
     * @param markdown the table's lines, as written by {@link #markdown}
     * @return the seed that found each bug, by the bug's name; bugs that were not found are omitted
     */
    static Map<String, Long> seeds(List<String> markdown) {
        Map<String, Long> seeds = new HashMap<>();
        for (String line : markdown) {
            Matcher row = ROW.matcher(line);
            if (row.matches()) {
                seeds.put(row.group(1), Long.valueOf(row.group(2)));
            }
        }
        return seeds;
    }

    String markdown() {
        StringBuilder text = new StringBuilder("# Planted bugs\n\n"
                + "To check that the simulator finds bugs, each of these is planted into the real sources, one at a time. Seeds are run"
                + " from 1 on,\n" + PlantedBugRunner.MAX_SEEDS
                + " at most, until one violates a guarantee. Without the bug, the same seed must pass. Bugs that only some runs can"
                + " show,\nsuch as those with blocked clients, are tried with the seeds of such runs. Only the bugs named `disk-…` run"
                + " with a state on disk.\n\n"
                + "`bin/huck-sim --planted --report testing/simulator/tables/planted-bugs.md` writes this page;"
                + " the bugs are in `testing/simulator/src/planted`.\n\n"
                + "| bug | what is wrong | seed | violated guarantee |\n|---|---|---|---|\n");
        for (BugRow row : rows) {
            text.append(String.format(
                    Locale.ROOT,
                    "| `%s` | %s | %s | %s |%n",
                    row.bug.name(),
                    row.bug.title(),
                    row.seed == 0 ? "not found" : Long.toString(row.seed),
                    row.violatedGuarantee));
        }
        text.append(
                String.format(Locale.ROOT, "%n%d of %d found; the median seed is %s.%n", found(), planted(), median()));
        return text.toString();
    }
}
