package dev.huck.example.clone.rdb;

import java.util.Arrays;

/**
 * Reads, one by one, the elements that Redis has packed into a single string. Integers are returned as decimal digits.
 */
abstract class PackedElementReader {
    static final int END = 0xff;

    private final byte[] bytes;
    private int at;

    PackedElementReader(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Whether another element follows. At the end, verifies that the content matched the header. */
    abstract boolean hasNext() throws RdbException;

    abstract byte[] read() throws RdbException;

    /** Reads the next element, and throws if there is none. */
    final byte[] next() throws RdbException {
        check(hasNext());
        return read();
    }

    final void check(boolean isValid) throws RdbException {
        if (!isValid) {
            throw RdbException.damaged("inconsistent packed elements");
        }
    }

    final int position() {
        return at;
    }

    final int left() {
        return bytes.length - at;
    }

    /** Whether the next byte is the end marker. Throws if bytes follow the marker. */
    final boolean isAtEnd() throws RdbException {
        check(left() > 0);
        boolean isEnd = (bytes[at] & 0xff) == END;
        check(!isEnd || left() == 1);
        return isEnd;
    }

    final byte[] take(long count) throws RdbException {
        skip(count);
        return Arrays.copyOfRange(bytes, at - (int) count, at);
    }

    final void skip(long count) throws RdbException {
        check(count <= left());
        at += (int) count;
    }

    final int readByte() throws RdbException {
        return (int) unsigned(1);
    }

    /** Reads an unsigned little-endian number of the given number of bytes. */
    final long unsigned(int count) throws RdbException {
        skip(count);
        long number = 0;
        for (int i = 1; i <= count; i++) {
            number = number << Byte.SIZE | (bytes[at - i] & 0xff);
        }
        return number;
    }

    final long signed(int count) throws RdbException {
        int unused = Long.SIZE - Byte.SIZE * count;
        return unsigned(count) << unused >> unused;
    }
}
