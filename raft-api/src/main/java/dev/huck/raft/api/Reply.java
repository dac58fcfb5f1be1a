package dev.huck.raft.api;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Writes one reply, with the types of the Redis protocol (RESP3). For clients that use RESP2, the newer types are
 * converted as Redis does it.
 *
 * <p>The methods never throw and never block. For an array, map or set, write the header, then each element as a reply.
 */
public interface Reply {

    /**
     * Writes a status (simple string).
     *
     * @param text the status; line breaks are replaced by spaces
     */
    void simple(String text);

    /** Writes the status {@code OK}. */
    default void ok() {
        simple("OK");
    }

    /**
     * Writes an error.
     *
     * @param message starts with an error code in capitals, as in {@code ERR no such key}; line breaks are replaced by
     *     spaces
     */
    void error(String message);

    /**
     * Writes an integer.
     *
     * @param value the value
     */
    void integer(long value);

    /**
     * Writes a part of an array as a byte string (bulk string).
     *
     * @param bytes the array; not retained after this method returns
     * @param offset index of the first byte
     * @param length number of bytes
     */
    void bulk(byte[] bytes, int offset, int length);

    /**
     * Writes a byte string (bulk string).
     *
     * @param bytes the bytes; not retained after this method returns
     */
    default void bulk(byte[] bytes) {
        bulk(bytes, 0, bytes.length);
    }

    /**
     * Writes text as a bulk string, encoded as UTF-8.
     *
     * @param text the text
     */
    default void text(String text) {
        bulk(text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Writes a Java value as the matching RESP type: null, booleans, integers, floating-point numbers, {@code byte[]},
     * text, an {@link java.util.Optional}, and lists, arrays, sets and maps of these. Any other object is written as
     * text.
     *
     * @param value the value
     */
    default void value(@Nullable Object value) {
        ReplyValueWriter.write(value, this);
    }

    /** Writes null; a null bulk string in RESP2. */
    void nil();

    /** Writes null in place of an array; a null array in RESP2. */
    void nilArray();

    /**
     * Writes the header of an array.
     *
     * @param size number of elements that follow
     */
    void array(int size);

    /**
     * Writes the header of a map; an array of twice the size in RESP2.
     *
     * @param size number of pairs that follow
     */
    void map(int size);

    /**
     * Writes the header of a set; an array in RESP2.
     *
     * @param size number of elements that follow
     */
    void set(int size);

    /**
     * Writes the header of an array of pairs, which RESP2 flattens into one array of all elements. Begin each pair with
     * {@link #pair}.
     *
     * @param size number of pairs that follow
     */
    default void pairs(int size) {
        array(Math.multiplyExact(2, size));
    }

    /** Begins a pair of {@link #pairs}; its two elements follow. */
    default void pair() {}

    /**
     * Writes the header of a map that is an array of pairs in RESP2, like the reply of {@code XREAD}. Begin each entry
     * with {@link #entry}.
     *
     * @param size number of entries that follow
     */
    default void entries(int size) {
        array(size);
    }

    /** Begins an entry of {@link #entries}; its key and its value follow. */
    default void entry() {
        array(2);
    }

    /**
     * Writes a floating-point number; a bulk string in RESP2.
     *
     * @param value the value
     */
    void decimal(double value);

    /**
     * Writes a floating-point number that is already formatted; a bulk string in RESP2.
     *
     * @param number such as {@code 3.0e20} or {@code inf}
     */
    default void decimal(String number) {
        text(number);
    }

    /**
     * Writes true or false; 1 or 0 in RESP2.
     *
     * @param value the value
     */
    void bool(boolean value);

    /**
     * Writes human-readable text, such as the output of {@code INFO}; a bulk string in RESP2.
     *
     * @param text the text
     */
    void verbatim(String text);
}
