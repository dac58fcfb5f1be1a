package dev.huck.raft.api.spi;

import java.util.List;

/**
 * A position in the log.
 *
 * @param index from 1; 0 is the position before the first entry
 * @param term the entry's term; 0 at index 0
 */
public record LogPosition(long index, long term) {
    /** The position before the first entry of a log that was never compacted. */
    public static final LogPosition START = new LogPosition(0, 0);

    /** Rejects a negative index or term. */
    public LogPosition {
        if (index < 0 || term < 0) {
            throw new IllegalArgumentException("negative index " + index + " or term " + term);
        }
    }

    /**
     * Checks that entries can be {@linkplain LogStore#append appended} to a log that ends at this position.
     *
     * @param entries the entries to append
     * @throws IllegalArgumentException if the list is empty, its first entry does not follow this position, or another
     *     entry does not follow its predecessor
     */
    public void checkFollowedBy(List<LogEntry> entries) {
        if (entries.isEmpty()) {
            throw new IllegalArgumentException("no entries");
        }
        long before = index;
        long termBefore = term;
        for (LogEntry entry : entries) {
            if (entry.index() != before + 1 || entry.term() < termBefore) {
                throw new IllegalArgumentException("entry " + entry.index() + " of term " + entry.term()
                        + " does not follow entry " + before + " of term " + termBefore);
            }
            before = entry.index();
            termBefore = entry.term();
        }
    }
}
