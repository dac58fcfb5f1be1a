package dev.huck.raft.testkit.planted;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The planted bugs, and the number of seeds that it took to find each. */
final class PlantedReport {
    private static final Pattern ROW = Pattern.compile("\\| `([^`]+)` \\| .* \\| (\\d+) \\| .* \\|");

    private final List<Row> rows = new ArrayList<>();

    /** A bug; the seed is 0 if it was not found. */
    private record Row(PlantedBug bug, long seed, String brokenPromise) {}

    void add(PlantedBug bug, long seed, @Nullable String violation) {
        String promise = violation == null ? "" : violation.substring(0, Math.max(0, violation.indexOf(':')));
        rows.add(new Row(bug, seed, promise));
    }

    int planted() {
        return rows.size();
    }

    long found() {
        return rows.stream().filter(row -> row.seed > 0).count();
    }

    /**
     * The median number of seeds. A bug that was not found counts as more than all that were run. For an even number,
     * the lower one of the two in the middle.
     *
     * @return the number of seeds, or that it is more than were run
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
        return middle == Long.MAX_VALUE ? ">" + PlantedRun.MOST_SEEDS : Long.toString(middle);
    }

    /**
     * Parses a table.
     *
     * @param markdown its lines, as written by {@link #markdown}
     * @return the seed that found each bug, by name; without those that were not found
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
                + " from 1 on,\n" + PlantedRun.MOST_SEEDS
                + " at most, until one violates a guarantee. Without the bug, the same seed must pass. Bugs that only some runs can"
                + " show,\nsuch as those with clients that wait, are tried with the seeds of such runs.\n\n"
                + "`bin/huck-sim --planted --report testing/raft-testkit/tables/planted-bugs.md` writes this page;"
                + " the bugs are in `testing/raft-testkit/src/planted`.\n\n"
                + "| bug | what is wrong | seed | violated guarantee |\n|---|---|---|---|\n");
        for (Row row : rows) {
            text.append(String.format(
                    Locale.ROOT,
                    "| `%s` | %s | %s | %s |%n",
                    row.bug.name(),
                    row.bug.title(),
                    row.seed == 0 ? "not found" : Long.toString(row.seed),
                    row.brokenPromise));
        }
        text.append(
                String.format(Locale.ROOT, "%n%d of %d found; the median seed is %s.%n", found(), planted(), median()));
        return text.toString();
    }
}
