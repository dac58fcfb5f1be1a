package dev.huck.coordination.lock;

import java.util.HashMap;
import java.util.Map;

/**
 * An external resource that a lock protects. It refuses writes whose fencing token is older than the newest that it has
 * seen.
 */
final class FencedResource {
    /** The newest token seen for each path. */
    private final Map<String, Long> newest = new HashMap<>();
    /** The session to which each token was granted. */
    private final Map<Long, String> holders = new HashMap<>();

    private int refused;

    /** Records that an owner was granted a token, and fails if another owner has the same token. */
    void granted(long token, String holder) {
        String other = holders.putIfAbsent(token, holder);
        if (other != null && !other.equals(holder)) {
            throw new AssertionError(holder + " and " + other + " both have token " + token);
        }
    }

    /**
     * Records an owner's write, which is refused if its token is stale.
     *
     * @param isSure whether the owner has renewed its lease in time, so that its token must not be stale
     */
    void write(String path, long token, String holder, boolean isSure) {
        long last = newest.getOrDefault(path, 0L);
        if (token < last && isSure) {
            throw new AssertionError(holder + " has renewed its lease of " + path + " in time, and lost it to " + last);
        }
        newest.put(path, Math.max(token, last));
        refused += token < last ? 1 : 0;
    }

    /** Returns the number of tokens that were granted. */
    int grants() {
        return holders.size();
    }

    /** Returns the number of writes that were refused for a stale token. */
    int refused() {
        return refused;
    }
}
