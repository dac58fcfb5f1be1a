package dev.huck.example.clone.rdb;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/**
 * Reads the numbers and strings of the format, and not a byte more. No length is trusted: memory is taken as the bytes
 * arrive.
 */
public final class RdbInput {
    /** The longest string, as in Redis. */
    static final int LONGEST = 512 << 20;

    // The two highest bits of a length's first byte.
    private static final int SHORT = 0;
    private static final int MEDIUM = 1;
    private static final int SPECIAL = 3;
    // The whole first byte.
    static final int BITS_32 = 0x80;
    static final int BITS_64 = 0x81;
    private static final int COMPRESSED = 0xc3;

    /** What counts for each element, beside its bytes. */
    private static final int OVERHEAD = 16;

    private final InputStream in;
    private final Crc64 checksum = new Crc64();
    private long position;
    private long room = Long.MAX_VALUE;
    private long most = LONGEST;

    RdbInput(InputStream in) {
        this.in = in;
    }

    /** From now on, what is unpacked may be as large as the longest string. A few bytes can stand for very many. */
    void limit() {
        room = most + OVERHEAD;
    }

    /** The same, or less. */
    void limit(long bytes) {
        most = Math.min(LONGEST, bytes);
        limit();
    }

    void unlimit() {
        room = Long.MAX_VALUE;
    }

    /** Counts an element that was unpacked, and returns it. */
    public byte[] counted(byte[] element) throws RdbException {
        room -= element.length + OVERHEAD;
        if (room < 0) {
            throw tooLarge(most);
        }
        return element;
    }

    static RdbException tooLarge(long most) {
        String why = most < LONGEST
                ? ", as the heap (-Xmx) has no more room: start all nodes with a larger one"
                : ": split it";
        return RdbException.unsupported("a value that takes more than " + (most >> 20) + " MB in one piece" + why);
    }

    /** How many bytes were read. */
    public long position() {
        return position;
    }

    long checksum() {
        return checksum.sum();
    }

    /** One byte, from 0 to 255. */
    public int next() throws IOException {
        int one = in.read();
        if (one < 0) {
            throw new EOFException();
        }
        checksum.add(one);
        position++;
        return one;
    }

    byte[] bytes(int count) throws IOException {
        byte[] bytes = in.readNBytes(count);
        if (bytes.length < count) {
            throw new EOFException();
        }
        checksum.add(bytes, 0, count);
        position += count;
        return bytes;
    }

    /** A signed number of this many bytes, the lowest first. */
    long littleEndian(int count) throws IOException {
        return Long.reverseBytes(bigEndian(count)) >> (Long.SIZE - Byte.SIZE * count);
    }

    long bigEndian(int count) throws IOException {
        long number = 0;
        for (int i = 0; i < count; i++) {
            number = number << Byte.SIZE | next();
        }
        return number;
    }

    /** A number of up to 64 bits, without a sign. */
    long number() throws IOException {
        return number(next());
    }

    private long number(int first) throws IOException {
        if (first >> 6 == SHORT) {
            return first;
        } else if (first >> 6 == MEDIUM) {
            return (first & 0x3fL) << 8 | next();
        } else if (first == BITS_32 || first == BITS_64) {
            return bigEndian(first == BITS_32 ? Integer.BYTES : Long.BYTES);
        }
        throw RdbException.damaged("a length of an unknown form");
    }

    /** How many of something there are. */
    long count() throws IOException {
        long count = number();
        if (count < 0) {
            throw RdbException.damaged("a count of more than 63 bits");
        }
        return count;
    }

    /** A string, in any of its forms. */
    public byte[] string() throws IOException {
        int first = next();
        if (first >> 6 != SPECIAL) {
            return bytes(length(number(first)));
        } else if (first < COMPRESSED) {
            return digits(littleEndian(1 << (first & 3)));
        } else if (first > COMPRESSED) {
            throw RdbException.damaged("a string of an unknown form");
        }
        int compressed = length(number());
        int size = length(number());
        if (size > room) {
            throw tooLarge(most);
        }
        return Lzf.expand(bytes(compressed), size);
    }

    private static int length(long length) throws RdbException {
        if (length < 0 || length > LONGEST) {
            throw RdbException.damaged("a string of " + Long.toUnsignedString(length) + " bytes");
        }
        return (int) length;
    }

    static byte[] digits(long number) {
        return Long.toString(number).getBytes(StandardCharsets.US_ASCII);
    }
}
