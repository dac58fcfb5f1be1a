package dev.huck.runtime.entry;

import dev.huck.raft.api.spi.LogEntry;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * The outcomes of all steps in consecutive entries of one term. Only the steps that were not accepted are listed. If a machine's
 * replay is verified, the record also has the results of the accepted steps, and may have the state's checksum. A record whose
 * first index follows its last index has no entries.
 *
 * <p>The encoding is: the number of listed steps (4 bytes), the first and last index (8 each), the term (8), the
 * entries' lowest and highest timestamp (8 each), the listed steps (8 each), and the CRC32C of all that (4). A listed step has its
 * entry's distance from the first index in the upper half, then its number, and in the lowest bit whether it was dropped.
 * A record with results or a checksum begins with -1 and their two lengths (4 bytes each), and has them (8 each) after the listed
 * steps. Earlier releases take such a record for the damaged end of the file.
 *
 * @param steps the values of {@link #listedStep}, in ascending order; not copied
 * @param results the values of {@link #result} for the accepted steps, in the order in which those ran; not copied
 * @param state a number for each part of the state's checksum after the last entry; empty if it was not computed; not copied
 */
@SuppressWarnings("ArrayRecordComponent") // these records are never compared
public record OutcomeRecord(
        long first, long last, long term, long minStamp, long maxStamp, long[] steps, long[] results, long[] state) {
    private static final long[] NONE = {};

    /** Has no entries, but replaces all earlier records, as every record replaces those from its first index on. */
    public static final OutcomeRecord DISCARD_ALL = new OutcomeRecord(1, 0, 0, 0, 0, NONE, NONE, NONE);

    private static final int FIXED_BYTES = Integer.BYTES + 5 * Long.BYTES + Integer.BYTES;
    private static final int EXTENDED = -1;
    private static final int EXTENSION_BYTES = 3 * Integer.BYTES;
    /** A file's last record is written again whenever it is extended, so it has to stay short. */
    private static final int MAX_JOINED_RESULTS = 64;

    /** How a write or a tick has ended. */
    public enum Outcome {
        ACCEPTED,
        /** The step has thrown an exception, or its reply has an error. */
        REFUSED,
        /** The members have decided to skip the step, after it had thrown an {@link Error}. */
        DROPPED
    }

    /** Returns a record that has only the state's checksum after an entry. */
    public static OutcomeRecord ofState(long index, long term, long stamp, long[] state) {
        return new OutcomeRecord(index + 1, index, term, stamp, stamp, NONE, NONE, state);
    }

    /** Encodes a step that was not accepted; {@code distance} is that of its entry from the record's first entry. */
    public static long listedStep(long distance, int number, Outcome outcome) {
        return distance << Integer.SIZE | (long) number << 1 | (outcome == Outcome.DROPPED ? 1 : 0);
    }

    /** Encodes the hash of an accepted step's result; {@code distance} is as in {@link #listedStep}. */
    public static long result(long distance, int hash) {
        return distance << Integer.SIZE | Integer.toUnsignedLong(hash);
    }

    /** Whether this record is about the given entry, and not about another history's entry with the same index. */
    public boolean covers(LogEntry entry) {
        return first <= entry.index() && entry.index() <= last && isOfSameHistory(entry);
    }

    boolean isOfSameHistory(LogEntry entry) {
        long stamp = LogEntryCodec.stamp(entry.payload());
        return entry.term() == term && minStamp <= stamp && stamp <= maxStamp;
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

    /**
     * Returns the hash of a result in an entry that this record {@linkplain #covers covers}; empty if it was not recorded.
     *
     * @param position how many steps of that entry were accepted before
     */
    public OptionalInt resultOf(long index, int position) {
        long distance = index - first;
        int low = 0;
        for (int high = results.length; low < high; ) {
            int middle = (low + high) >>> 1;
            if (results[middle] >>> Integer.SIZE < distance) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        int at = low + position;
        return at < results.length && results[at] >>> Integer.SIZE == distance
                ? OptionalInt.of((int) results[at])
                : OptionalInt.empty();
    }

    /** Returns the part of this record before an index, without the state. */
    OutcomeRecord before(long index) {
        return index > last
                ? withoutState()
                : new OutcomeRecord(
                        first, index - 1, term, minStamp, maxStamp, before(steps, index), before(results, index), NONE);
    }

    private long[] before(long[] values, long index) {
        return Arrays.stream(values)
                .filter(value -> value >>> Integer.SIZE < index - first)
                .toArray();
    }

    OutcomeRecord withoutState() {
        return state.length == 0
                ? this
                : new OutcomeRecord(first, last, term, minStamp, maxStamp, steps, results, NONE);
    }

    /** Like {@link #joinedWith}, but also if that loses this record's checksum, provided that the next record has one. */
    public @Nullable OutcomeRecord replacingStateWith(OutcomeRecord next) {
        return (next.state.length > 0 ? withoutState() : this).joinedWith(next);
    }

    /** Joins this record and the next one; returns null unless that one follows directly, and this one is short and has no state. */
    public @Nullable OutcomeRecord joinedWith(OutcomeRecord next) {
        boolean isShort = results.length == 0 ? steps.length == 0 : results.length + steps.length < MAX_JOINED_RESULTS;
        if (!isShort
                || state.length > 0
                || next.first != last + 1
                || next.term != term
                || next.last - first > Integer.MAX_VALUE) {
            return null;
        }
        long distance = next.first - first;
        return new OutcomeRecord(
                first,
                next.last,
                term,
                Math.min(minStamp, next.minStamp),
                Math.max(maxStamp, next.maxStamp),
                join(steps, next.steps, distance),
                join(results, next.results, distance),
                next.state);
    }

    private static long[] join(long[] own, long[] next, long distance) {
        long[] joined = Arrays.copyOf(own, own.length + next.length);
        for (int i = 0; i < next.length; i++) {
            joined[own.length + i] = next[i] + (distance << Integer.SIZE);
        }
        return joined;
    }

    private boolean isExtended() {
        return results.length > 0 || state.length > 0;
    }

    public int encodedLength() {
        return FIXED_BYTES
                + (isExtended() ? EXTENSION_BYTES : 0)
                + (steps.length + results.length + state.length) * Long.BYTES;
    }

    public byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(encodedLength());
        if (isExtended()) {
            out.putInt(EXTENDED).putInt(results.length).putInt(state.length);
        }
        out.putInt(steps.length).putLong(first).putLong(last).putLong(term);
        out.putLong(minStamp).putLong(maxStamp);
        out.asLongBuffer().put(steps).put(results).put(state);
        return Checksums.putTrailer(out.array());
    }

    /** Reads a record and moves past it; returns null, without moving, if the bytes are incomplete or damaged. */
    static @Nullable OutcomeRecord decode(ByteBuffer in) {
        if (in.remaining() < FIXED_BYTES) {
            return null;
        }
        int start = in.position();
        int extension = in.getInt(start) == EXTENDED ? EXTENSION_BYTES : 0;
        int results = extension == 0 ? 0 : in.getInt(start + Integer.BYTES);
        int parts = extension == 0 ? 0 : in.getInt(start + 2 * Integer.BYTES);
        int steps = in.getInt(start + extension);
        long length = FIXED_BYTES + extension + ((long) steps + results + parts) * Long.BYTES;
        if (steps < 0 || results < 0 || parts < 0 || length > in.remaining()) {
            return null;
        }
        int checked = (int) length - Integer.BYTES;
        if (Checksums.of(in.array(), in.arrayOffset() + start, checked) != in.getInt(start + checked)) {
            return null;
        }
        in.position(start + extension + Integer.BYTES);
        OutcomeRecord record = new OutcomeRecord(
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                read(in, steps),
                read(in, results),
                read(in, parts));
        in.getInt();
        return record;
    }

    private static long[] read(ByteBuffer in, int count) {
        long[] values = count == 0 ? NONE : new long[count];
        Arrays.setAll(values, i -> in.getLong());
        return values;
    }
}
