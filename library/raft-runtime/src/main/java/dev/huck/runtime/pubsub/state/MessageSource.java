package dev.huck.runtime.pubsub.state;

import java.util.Comparator;

/**
 * Where in a shard's log a message was published. Each replica finds the same source, and later messages of a group compare higher.
 *
 * @param group the id of the shard's group
 * @param ordinal the message's number among those of its entry
 */
public record MessageSource(long group, long term, long index, long ordinal) implements Comparable<MessageSource> {
    private static final Comparator<MessageSource> ORDER = Comparator.comparingLong(MessageSource::group)
            .thenComparingLong(MessageSource::term)
            .thenComparingLong(MessageSource::index)
            .thenComparingLong(MessageSource::ordinal);

    @Override
    public int compareTo(MessageSource other) {
        return ORDER.compare(this, other);
    }
}
