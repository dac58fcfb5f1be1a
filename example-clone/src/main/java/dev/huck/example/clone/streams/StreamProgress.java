package dev.huck.example.clone.streams;

import org.jspecify.annotations.Nullable;

/**
 * Computes how many entries a consumer group has read, and its lag. A stream stores only the number of entries ever
 * added, so after deletions in the middle the result may be {@link StreamGroup#UNKNOWN}.
 */
final class StreamProgress {
    private final StreamValue stream;
    private final StreamId first;

    StreamProgress(StreamValue stream) {
        this.stream = stream;
        first = stream.firstId();
    }

    /** Returns the value of {@link StreamGroup#read} after the given entry has been delivered. */
    long after(long read, StreamId delivered) {
        if (read != StreamGroup.UNKNOWN && !hasGapFrom(delivered)) {
            return read + 1;
        }
        return stream.added() == 0 ? read : addedThrough(delivered);
    }

    /** Returns the number of entries added after the group's read position, or null if that number is unknown. */
    @Nullable
    Long lag(StreamGroup group) {
        if (stream.added() == 0) {
            return 0L;
        }
        boolean isCounted = group.read() != StreamGroup.UNKNOWN && !hasGapFrom(group.lastDelivered());
        long read = isCounted ? group.read() : addedThrough(group.lastDelivered());
        return read == StreamGroup.UNKNOWN ? null : (Long) (stream.added() - read);
    }

    /** Whether an entry has been deleted after the stream's current first entry. */
    private boolean hasGap() {
        return stream.length() > 0 && !first.isAfter(stream.lastDeleted());
    }

    private boolean hasGapFrom(StreamId id) {
        return hasGap() && !id.isAfter(stream.lastDeleted());
    }

    /** Returns the number of entries ever added up to an ID. The number is known only at either end of the stream. */
    private long addedThrough(StreamId id) {
        if (id.isAfter(stream.lastId())) {
            return StreamGroup.UNKNOWN;
        }
        if (stream.length() == 0 || id.equals(stream.lastId())) {
            return stream.added();
        }
        if (hasGap() || id.isAfter(first)) {
            return StreamGroup.UNKNOWN;
        }
        return stream.added() - stream.length() + (id.equals(first) ? 1 : 0);
    }
}
