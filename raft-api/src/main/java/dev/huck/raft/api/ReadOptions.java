package dev.huck.raft.api;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Options for one read. Immutable.
 *
 * @param consistency the consistency level; null for the default of the connection or the node
 * @param maxStale for {@link Consistency#LOW}: how stale the data may be. The read sees every write that was
 *     acknowledged at least this long before the command arrived, as confirmed by the leader and measured with the
 *     node's monotonic clock. Null for no limit; zero for a linearizable read
 * @param minIndex at any level: the log index that must have been applied, such as another client's
 *     {@link Client#lastIndex}; 0 for none
 */
public record ReadOptions(
        @Nullable Consistency consistency, @Nullable Duration maxStale, long minIndex) {
    /** The defaults of the connection or the node. */
    public static final ReadOptions DEFAULT = new ReadOptions(null, null, 0);

    /**
     * Rejects negative values.
     *
     * @throws IllegalArgumentException for a negative limit
     */
    public ReadOptions {
        if (maxStale != null && maxStale.isNegative()) {
            throw new IllegalArgumentException("maxStale must not be negative: " + maxStale);
        }
        if (minIndex < 0) {
            throw new IllegalArgumentException("minIndex must not be negative: " + minIndex);
        }
    }

    /**
     * Returns read options with only a consistency level.
     *
     * @param consistency the consistency level
     * @return the options
     */
    public static ReadOptions at(Consistency consistency) {
        return new ReadOptions(Objects.requireNonNull(consistency), null, 0);
    }

    /**
     * Returns a copy that limits how stale the data may be.
     *
     * @param bound the limit, not negative
     * @return the options
     */
    public ReadOptions maxStale(Duration bound) {
        return new ReadOptions(consistency, bound, minIndex);
    }

    /**
     * Returns a copy that requires a log index to be applied before the read.
     *
     * @param index the index, not negative
     * @return the options
     */
    public ReadOptions minIndex(long index) {
        return new ReadOptions(consistency, maxStale, index);
    }
}
