package dev.huck.runtime.metrics;

import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Counts the error replies that this node has sent to its clients, by error code (the first word). Thread-safe. */
public final class ErrorCounts {
    /**
     * The maximum number of distinct error codes, as scripts can invent any number of them. Further codes count only in
     * the total.
     */
    private static final int MAX_CODES = 128;

    /** The error codes that are valid as part of a field name in {@code INFO}. */
    private static final Pattern CODE = Pattern.compile("[\\w-]{1,32}");

    private final Map<String, Long> counts = new TreeMap<>();
    private long total;

    public synchronized void add(String word) {
        String code = counts.containsKey(word) || CODE.matcher(word).matches() ? word : "ERR";
        total++;
        if (counts.size() < MAX_CODES || counts.containsKey(code)) {
            counts.merge(code, 1L, Long::sum);
        }
    }

    public synchronized long total() {
        return total;
    }

    public synchronized Map<String, Long> byCode() {
        return new TreeMap<>(counts);
    }

    synchronized void reset() {
        counts.clear();
        total = 0;
    }
}
