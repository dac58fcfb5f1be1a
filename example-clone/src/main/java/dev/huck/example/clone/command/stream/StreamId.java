package dev.huck.example.clone.command.stream;

import dev.huck.raft.api.CommandException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The ID of a stream entry. Both numbers are unsigned.
 *
 * @param millis usually the time at which the entry was added
 * @param sequence the number of the entry within that millisecond
 */
public record StreamId(long millis, long sequence) implements Comparable<StreamId> {
    static final int BYTES = 2 * Long.BYTES;
    public static final StreamId MIN = new StreamId(0, 0);
    public static final StreamId MAX = new StreamId(-1, -1);

    private static final int MAX_TEXT_LENGTH = 127;
    /** Like C's {@code strtoull}, this pattern accepts leading whitespace and a sign. */
    private static final Pattern NUMBER = Pattern.compile("[ \\t-\\r]*([+-]?)([0-9]+)");

    /** Reads an ID from the next sixteen bytes. */
    static StreamId read(ByteBuffer in) {
        return new StreamId(in.getLong(), in.getLong());
    }

    static StreamId decode(byte[] bytes) {
        return read(ByteBuffer.wrap(bytes));
    }

    /** Encodes the ID as sixteen bytes that sort in ID order. */
    byte[] encode() {
        return ByteBuffer.allocate(BYTES).putLong(millis).putLong(sequence).array();
    }

    /** Parses an ID such as {@code 5-1}. The short form {@code 5} means {@code 5-0}. */
    static StreamId parse(byte[] text) {
        return valid(parseOrNull(text));
    }

    static @Nullable StreamId parseOrNull(byte[] text) {
        return parse(latin(text), 0);
    }

    /** Parses an ID, or {@code -} for the smallest ID and {@code +} for the largest ID. */
    static StreamId parseBound(byte[] text) {
        return bound(latin(text), 0);
    }

    /** Parses the start of an ID range. A leading {@code (} makes the bound exclusive. */
    static StreamId parseStart(byte[] text) {
        if (!isOpen(text)) {
            return parseBound(text);
        }
        StreamId before = valid(parse(latin(text).substring(1), 0));
        if (before.equals(MAX)) {
            throw new CommandException("ERR invalid start ID for the interval");
        }
        return before.next();
    }

    /** Parses the end of an ID range. An ID without a sequence number includes the whole millisecond. */
    static StreamId parseEnd(byte[] text) {
        if (!isOpen(text)) {
            return bound(latin(text), -1);
        }
        StreamId after = valid(parse(latin(text).substring(1), -1));
        if (after.equals(MIN)) {
            throw new CommandException("ERR invalid end ID for the interval");
        }
        return after.previous();
    }

    private static boolean isOpen(byte[] text) {
        return text.length > 1 && text[0] == '(';
    }

    private static StreamId bound(String text, long missingSequence) {
        return switch (text) {
            case "-" -> MIN;
            case "+" -> MAX;
            default -> valid(parse(text, missingSequence));
        };
    }

    private static @Nullable StreamId parse(String text, long missingSequence) {
        if (text.length() > MAX_TEXT_LENGTH) {
            return null;
        }
        int dash = text.indexOf('-');
        Long millis = number(dash < 0 ? text : text.substring(0, dash));
        Long sequence = dash < 0 ? (Long) missingSequence : number(text.substring(dash + 1));
        return millis == null || sequence == null ? null : new StreamId(millis, sequence);
    }

    private static @Nullable Long number(String text) {
        Matcher parts = NUMBER.matcher(text);
        try {
            if (!parts.matches()) {
                return null;
            }
            long number = Long.parseUnsignedLong(parts.group(2));
            return number != 0 && parts.group(1).equals("-") ? null : (Long) number;
        } catch (NumberFormatException e) {
            return null; // The number does not fit into 64 bits.
        }
    }

    private static StreamId valid(@Nullable StreamId id) {
        if (id == null) {
            throw new CommandException("ERR Invalid stream ID specified as stream command argument");
        }
        return id;
    }

    private static String latin(byte[] text) {
        return new String(text, StandardCharsets.ISO_8859_1);
    }

    /** Returns the smallest ID that is greater than this ID, wrapping from {@link #MAX} to {@link #MIN}. */
    StreamId next() {
        return new StreamId(sequence == -1 ? millis + 1 : millis, sequence + 1);
    }

    /** Returns the greatest ID that is less than this ID. */
    StreamId previous() {
        return new StreamId(sequence == 0 ? millis - 1 : millis, sequence - 1);
    }

    boolean isAfter(StreamId other) {
        return compareTo(other) > 0;
    }

    @Override
    public int compareTo(StreamId other) {
        int order = Long.compareUnsigned(millis, other.millis);
        return order != 0 ? order : Long.compareUnsigned(sequence, other.sequence);
    }

    @Override
    public String toString() {
        return Long.toUnsignedString(millis) + "-" + Long.toUnsignedString(sequence);
    }
}
