package dev.huck.example.clone.rdb;

import java.util.List;

/**
 * A complete stream with its consumer groups, as the RDB format describes it.
 *
 * @param entries the entries, ordered by ID
 * @param last the highest ID that the stream has ever had
 * @param maxDeleted the highest ID of a deleted entry
 * @param added the number of entries ever added to the stream
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record RdbStream(
        List<RdbStreamEntry> entries,
        RdbStreamId last,
        RdbStreamId maxDeleted,
        long added,
        List<RdbConsumerGroup> groups) {
    /** The value of a group's count of read entries if that count is unknown. */
    public static final long UNKNOWN = -1;

    /** A stream entry, whose words alternate between field names and values. */
    public record RdbStreamEntry(RdbStreamId id, List<byte[]> words) {}

    /** A consumer group, with the ID of the last entry that was delivered to the group. */
    public record RdbConsumerGroup(byte[] name, RdbStreamId last, long read, List<RdbConsumer> consumers) {}

    /** Whether a consumer has an active time that the encoding of Redis 7.0 would lose. */
    public boolean hasActiveTimes() {
        return groups.stream()
                .flatMap(group -> group.consumers.stream())
                .anyMatch(consumer -> consumer.active != consumer.seen);
    }

    /** A consumer, with the Unix times in milliseconds at which it was last seen, and last received entries. */
    public record RdbConsumer(byte[] name, long seen, long active, List<RdbPendingEntry> pending) {}

    /** An unacknowledged stream entry, with its last delivery time and its delivery count. */
    public record RdbPendingEntry(RdbStreamId id, long delivered, long deliveries) {}
}
