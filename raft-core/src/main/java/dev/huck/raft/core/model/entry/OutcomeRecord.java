package dev.huck.raft.core.model.entry;

import dev.huck.raft.api.spi.LogEntry;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The outcomes of all steps in consecutive entries of one term. Only the steps that were not accepted are listed.
 *
 * <p>The encoding is: the number of listed steps (4 bytes), the first and last index (8 each), the term (8), the
 * entries' lowest and highest timestamp (8 each), the listed steps (8 each), and the CRC32C of all that (4). A listed step has its
 * entry's distance from the first index in the upper half, then its number, and in the lowest bit whether it was dropped.
 *
 * @param steps the results of {@link #listedStep}, in ascending order; not copied
 */
@SuppressWarnings("ArrayRecordComponent") // these records are never compared
public record OutcomeRecord(long first, long last, long term, long minStamp, long maxStamp, long[] steps) {
    private static final int FIXED_BYTES = Integer.BYTES + 5 * Long.BYTES + Integer.BYTES;

    /** How a write or a tick has ended. */
    public enum Outcome {
        ACCEPTED,
        /** The step has thrown an exception, or its reply has an error. */
        REFUSED,
        /** The members have decided to skip the step, after it had thrown an {@link Error}. */
        DROPPED
    }

    /** Encodes a step that was not accepted; {@code distance} is that of its entry from the record's first entry. */
    public static long listedStep(long distance, int number, Outcome outcome) {
        return distance << Integer.SIZE | (long) number << 1 | (outcome == Outcome.DROPPED ? 1 : 0);
    }

    /** Whether this record is about the given entry, and not about another history's entry with the same index. */
    public boolean covers(LogEntry entry) {
        long stamp = LogEntryCodec.stamp(entry.payload());
        return first <= entry.index()
                && entry.index() <= last
                && entry.term() == term
                && minStamp <= stamp
                && stamp <= maxStamp;
    }

    /** Returns the outcome of a step of an entry that this record {@linkplain #covers covers}. */
    public Outcome outcomeOf(long index, int number) {
        if (steps.length == 0) {
            return Outcome.ACCEPTED;
        }
        if (Arrays.binarySearch(steps, listedStep(index - first, number, Outcome.REFUSED)) >= 0) {
            return Outcome.REFUSED;
        }
        return Arrays.binarySearch(steps, listedStep(index - first, number, Outcome.DROPPED)) >= 0
                ? Outcome.DROPPED
                : Outcome.ACCEPTED;
    }

    /** Returns the part of this record before an index. */
    OutcomeRecord before(long index) {
        return new OutcomeRecord(first, Math.min(last, index - 1), term, minStamp, maxStamp, steps);
    }

    /** Joins this record and the next one; returns null unless that one follows directly and this one lists no step. */
    public @Nullable OutcomeRecord joinedWith(OutcomeRecord next) {
        long distance = next.first - first;
        if (steps.length > 0 || next.first != last + 1 || next.term != term || next.last - first > Integer.MAX_VALUE) {
            return null;
        }
        long[] moved = next.steps.clone();
        Arrays.setAll(moved, i -> moved[i] + (distance << Integer.SIZE));
        return new OutcomeRecord(
                first, next.last, term, Math.min(minStamp, next.minStamp), Math.max(maxStamp, next.maxStamp), moved);
    }

    public int encodedLength() {
        return FIXED_BYTES + steps.length * Long.BYTES;
    }

    public byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(encodedLength());
        out.putInt(steps.length).putLong(first).putLong(last).putLong(term);
        out.putLong(minStamp).putLong(maxStamp);
        for (long step : steps) {
            out.putLong(step);
        }
        return Checksums.putTrailer(out.array());
    }

    /** Reads a record and moves past it; returns null, without moving, if the bytes are incomplete or damaged. */
    static @Nullable OutcomeRecord decode(ByteBuffer in) {
        int count = in.remaining() < FIXED_BYTES ? -1 : in.getInt(in.position());
        if (count < 0 || count > (in.remaining() - FIXED_BYTES) / Long.BYTES) {
            return null;
        }
        int checked = FIXED_BYTES - Integer.BYTES + count * Long.BYTES;
        if (Checksums.of(in.array(), in.arrayOffset() + in.position(), checked) != in.getInt(in.position() + checked)) {
            return null;
        }
        long[] steps = new long[in.getInt()];
        OutcomeRecord record =
                new OutcomeRecord(in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong(), steps);
        Arrays.setAll(steps, i -> in.getLong());
        in.getInt();
        return record;
    }
}
