package dev.huck.system.crash;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The named measurements of one cycle; one line of the ledger file. Names that end in {@code -ms} are times, all others
 * are counts.
 */
final class CrashCycleMetrics {
    /** The name of the count of violated guarantees. */
    static final String VIOLATIONS = "violations";

    private final Map<String, Long> values = new LinkedHashMap<>();

    /** Adds a measurement; measurements are printed in the order in which they were added. */
    CrashCycleMetrics with(String name, long value) {
        values.put(name, value);
        return this;
    }

    long get(String name) {
        return values.getOrDefault(name, 0L);
    }

    /** Parses a line of {@code name=value} pairs. */
    static CrashCycleMetrics parse(String line) {
        CrashCycleMetrics metrics = new CrashCycleMetrics();
        for (String word : line.split(" ")) {
            int equals = word.indexOf('=');
            if (equals < 0) {
                throw new IllegalArgumentException("not a name=value pair: '" + word + "' in '" + line + "'");
            }
            metrics.with(word.substring(0, equals), Long.parseLong(word.substring(equals + 1)));
        }
        return metrics;
    }

    @Override
    public String toString() {
        List<String> words = new ArrayList<>();
        values.forEach((name, value) -> words.add(name + "=" + value));
        return String.join(" ", words);
    }

    /** Summarises all cycles in one line: the sum of each count, and the median and maximum of each time. */
    static String summary(List<CrashCycleMetrics> cycles) {
        StringBuilder line = new StringBuilder("cycles=" + cycles.size());
        if (cycles.isEmpty()) {
            return line.toString();
        }
        for (String name : cycles.get(0).values.keySet()) {
            long[] sorted =
                    cycles.stream().mapToLong(cycle -> cycle.get(name)).sorted().toArray();
            if (name.endsWith("-ms")) {
                line.append(" " + name + " median=" + sorted[(sorted.length - 1) / 2] + " worst="
                        + sorted[sorted.length - 1]);
            } else if (!name.equals("cycle")) {
                line.append(" " + name + "=" + java.util.Arrays.stream(sorted).sum());
            }
        }
        return line.toString();
    }
}
