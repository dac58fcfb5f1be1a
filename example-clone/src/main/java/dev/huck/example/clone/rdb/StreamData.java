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
public record StreamData(List<Entry> entries, EntryId last, EntryId maxDeleted, long added, List<Group> groups) {
    /** The value of a group's count of read entries if that count is unknown. */
    public static final long UNKNOWN = -1;

    /** A stream entry, whose words alternate between field names and values. */
    public record Entry(EntryId id, List<byte[]> words) {}

    /** A consumer group, with the ID of the last entry that was delivered to the group. */
    public record Group(byte[] name, EntryId last, long read, List<Consumer> consumers) {}

    /** A consumer, with the Unix time in milliseconds at which it was last seen. */
    public record Consumer(byte[] name, long seen, List<Pending> pending) {}

    /** An unacknowledged stream entry, with its last delivery time and its delivery count. */
    public record Pending(EntryId id, long delivered, long deliveries) {}
}
