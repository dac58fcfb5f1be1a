package dev.huck.example.clone.command.stream;

import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.ReadContext;
import org.jspecify.annotations.Nullable;

/**
 * Computes how many entries a consumer group has read, and its lag. A stream stores only the number of entries ever
 * added, so after deletions in the middle the result may be {@link ConsumerGroup#UNKNOWN}.
 */
final class ConsumerGroupLag {
    private final StreamValue stream;
    private final StreamId first;
    /** Redis 7.0 miscounts after trimming, and earlier log entries must be applied as they were. */
    private final boolean isBeforeRedis74;

    ConsumerGroupLag(ReadContext context, StreamValue stream) {
        isBeforeRedis74 = CommandVersionGate.isBeforeRedis74(context);
        this.stream = stream;
        first = stream.firstId();
    }

    /** Returns the value of {@link ConsumerGroup#entriesRead} after the delivery of one more entry. */
    long entriesReadAfter(long read, StreamId previous, StreamId delivered) {
        boolean isNext = isBeforeRedis74 ? !hasGapFrom(delivered) : !first.isAfter(previous) && !hasGapFrom(previous);
        if (read != ConsumerGroup.UNKNOWN && isNext) {
            return read + 1;
        }
        return stream.added() == 0 ? read : addedThrough(delivered);
    }

    /** Returns the number of entries added after the group's read position, or null if that number is unknown. */
    @Nullable
    Long lag(ConsumerGroup group) {
        if (stream.added() == 0) {
            return 0L;
        }
        if (!isBeforeRedis74 && (stream.length() == 0 || (first.isAfter(group.lastDelivered()) && !hasGap()))) {
            return stream.length();
        }
        boolean isCounted = group.entriesRead() != ConsumerGroup.UNKNOWN && !hasGapFrom(group.lastDelivered());
        long read = isCounted ? group.entriesRead() : addedThrough(group.lastDelivered());
        return read == ConsumerGroup.UNKNOWN ? null : (Long) (stream.added() - read);
    }

    /** Whether an entry has been deleted after the stream's current first entry. */
    private boolean hasGap() {
        return stream.length() > 0 && !first.isAfter(stream.lastDeleted());
    }

    private boolean hasGapFrom(StreamId id) {
        boolean hasDeleted = isBeforeRedis74 ? hasGap() : stream.lastDeleted().isAfter(StreamId.MIN);
        return hasDeleted && !id.isAfter(stream.lastDeleted());
    }

    /** Returns the number of entries ever added up to an ID. The number is known only at either end of the stream. */
    private long addedThrough(StreamId id) {
        if (id.isAfter(stream.lastId())) {
            return ConsumerGroup.UNKNOWN;
        }
        if (!isBeforeRedis74
                && stream.length() > 0
                && id.isAfter(StreamId.MIN)
                && stream.lastDeleted().isAfter(id)) {
            return ConsumerGroup.UNKNOWN;
        }
        if (stream.length() == 0 || id.equals(stream.lastId())) {
            return stream.added();
        }
        if (hasGap() || id.isAfter(first)) {
            return ConsumerGroup.UNKNOWN;
        }
        return stream.added() - stream.length() + (id.equals(first) ? 1 : 0);
    }
}
