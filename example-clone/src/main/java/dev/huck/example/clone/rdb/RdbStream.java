package dev.huck.example.clone.rdb;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A stream with its consumer groups, as the RDB format describes it, or a piece of a stream. Each piece is a valid stream. A later piece
 * adds its entries, groups, consumers, pending entries and idempotent IDs to the earlier ones, and replaces their other numbers.
 *
 * @param entries the entries, ordered by ID
 * @param last the highest ID that the stream has ever had
 * @param maxDeleted the highest ID of a deleted entry
 * @param added the number of entries ever added to the stream
 * @param idmp the state of {@code XADD IDMP}; null if there is none
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record RdbStream(
        RdbSequence<RdbStreamEntry> entries,
        RdbStreamId last,
        RdbStreamId maxDeleted,
        long added,
        RdbSequence<RdbConsumerGroup> groups,
        @Nullable RdbIdmp idmp) {
    /** The value of a group's count of read entries if that count is unknown. */
    public static final long UNKNOWN = -1;

    /** A stream entry, whose words alternate between field names and values. */
    public record RdbStreamEntry(RdbStreamId id, List<byte[]> words) {}

    /**
     * A consumer group.
     *
     * @param last the ID of the last entry that was delivered to the group
     * @param pending the pending entries of all consumers and the released ones, ordered by ID
     * @param released the pending entries that {@code XNACK} has released, in that order
     */
    public record RdbConsumerGroup(
            byte[] name,
            RdbStreamId last,
            long read,
            RdbSequence<RdbPendingEntry> pending,
            RdbSequence<RdbConsumer> consumers,
            RdbSequence<RdbStreamId> released) {}

    /** A consumer, with the Unix times in milliseconds at which it was last seen, and last received entries. */
    public record RdbConsumer(byte[] name, long seen, long active, RdbSequence<RdbStreamId> pending) {}

    /** An unacknowledged stream entry, with its last delivery time and its delivery count. */
    public record RdbPendingEntry(RdbStreamId id, long delivered, long deliveries) {}

    /**
     * The state of {@code XADD IDMP}.
     *
     * @param seconds how long an idempotent ID is kept
     * @param maxSize how many idempotent IDs are kept for each producer
     * @param added the number of idempotent IDs ever added
     * @param duplicates the number of entries that were dropped as duplicates
     */
    public record RdbIdmp(long seconds, long maxSize, RdbSequence<RdbProducer> producers, long added, long duplicates) {
        public static final long DEFAULT_SECONDS = 100;
        public static final long DEFAULT_MAX_SIZE = 100;
        public static final long MAX_SECONDS = 86_400;
        public static final long LARGEST_MAX_SIZE = 10_000;

        /** Whether the stream differs from a new one in more than the two counts. */
        public boolean affectsCommands() {
            return seconds != DEFAULT_SECONDS || maxSize != DEFAULT_MAX_SIZE || producers.size() > 0;
        }
    }

    /** A producer with its idempotent IDs, oldest first. */
    public record RdbProducer(byte[] name, RdbSequence<RdbIdempotentId> ids) {}

    /** An idempotent ID, with the ID of the entry that it has added. */
    public record RdbIdempotentId(byte[] name, RdbStreamId entry) {}

    /** Returns the oldest format that holds this stream. */
    public RdbFormat oldestFormat() {
        if (groups.anyMatch(group -> group.released.size() > 0)) {
            return RdbFormat.REDIS_8_8;
        }
        return idmp == null ? RdbFormat.DEFAULT : RdbFormat.REDIS_8_6;
    }

    /** Whether a consumer has an active time that the encoding of Redis 7.0 would lose. */
    boolean hasActiveTimes() {
        return groups.anyMatch(group -> group.consumers.anyMatch(consumer -> consumer.active != consumer.seen));
    }
}
