package dev.huck.example.clone.rdb;

/** The ID of a stream entry in an RDB file. Both numbers are unsigned. */
public record EntryId(long millis, long sequence) implements Comparable<EntryId> {
    static final EntryId ZERO = new EntryId(0, 0);

    @Override
    public int compareTo(EntryId other) {
        int order = Long.compareUnsigned(millis, other.millis);
        return order != 0 ? order : Long.compareUnsigned(sequence, other.sequence);
    }
}
