package dev.huck.example.clone.rdb;

/** The ID of a stream entry in an RDB file. Both numbers are unsigned. */
public record RdbStreamId(long millis, long sequence) implements Comparable<RdbStreamId> {
    static final RdbStreamId ZERO = new RdbStreamId(0, 0);

    @Override
    public int compareTo(RdbStreamId other) {
        int order = Long.compareUnsigned(millis, other.millis);
        return order != 0 ? order : Long.compareUnsigned(sequence, other.sequence);
    }
}
