package dev.huck.coordination.lock;

import java.util.HashMap;
import java.util.Map;

/** What locks protect, somewhere outside of the cluster: it refuses older tokens than it has seen. */
final class Resource {
    /** By path. */
    private final Map<String, Long> newest = new HashMap<>();
    /** By token. */
    private final Map<Long, String> holders = new HashMap<>();

    private int refused;

    /** An owner was told that it has a token. */
    void granted(long token, String holder) {
        String other = holders.putIfAbsent(token, holder);
        if (other != null && !other.equals(holder)) {
            throw new AssertionError(holder + " and " + other + " both have token " + token);
        }
    }

    /**
     * An owner writes, which is refused if its token is too old.
     *
     * @param isSure whether it has renewed its lease in time, as far as it knows
     */
    void write(String path, long token, String holder, boolean isSure) {
        long last = newest.getOrDefault(path, 0L);
        if (token < last && isSure) {
            throw new AssertionError(holder + " has renewed its lease of " + path + " in time, and lost it to " + last);
        }
        newest.put(path, Math.max(token, last));
        refused += token < last ? 1 : 0;
    }

    /** How many tokens were given out. */
    int grants() {
        return holders.size();
    }

    /** How many writes came too late. */
    int refused() {
        return refused;
    }
}
