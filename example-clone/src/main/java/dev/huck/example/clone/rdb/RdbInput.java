package dev.huck.example.clone.rdb;

import com.moilioncircle.redis.replicator.util.CRC64;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/**
 * Reads the numbers and strings of the RDB format, without reading ahead. Declared lengths are not trusted: memory is
 * allocated only as the bytes arrive.
 */
public final class RdbInput {
    /** The maximum length of a string, as in Redis. */
    static final int MAX_STRING_BYTES = 512 << 20;

    // Length encodings that are identified by the two highest bits of the first byte.
    private static final int SHORT = 0;
    private static final int MEDIUM = 1;
    private static final int SPECIAL = 3;
    // Length encodings that are identified by the whole first byte.
    static final int BITS_32 = 0x80;
    static final int BITS_64 = 0x81;
    private static final int COMPRESSED = 0xc3;

    /** The overhead that each decoded element counts toward the limit, in addition to its length. */
    private static final int OVERHEAD = 16;

    private final InputStream in;
    private long checksum;
    private long position;
    private long remainingBudget = Long.MAX_VALUE;
    private long maxBytes = MAX_STRING_BYTES;

    RdbInput(InputStream in) {
        this.in = in;
    }

    /**
     * Limits the size of the data decoded from here on, by default to the maximum string length. A few compressed bytes
     * can expand to very many.
     */
    void limit() {
        remainingBudget = maxBytes + OVERHEAD;
    }

    /**
     * Limits the size of the data decoded from here on to the given number of bytes, at most the maximum string length.
     */
    void limit(long bytes) {
        maxBytes = Math.min(MAX_STRING_BYTES, bytes);
        limit();
    }

    void removeLimit() {
        remainingBudget = Long.MAX_VALUE;
    }

    /** Counts a decoded element toward the size limit, and returns the element. */
    public byte[] counted(byte[] element) throws RdbException {
        remainingBudget -= element.length + OVERHEAD;
        if (remainingBudget < 0) {
            throw tooLarge(maxBytes);
        }
        return element;
    }

    static RdbException tooLarge(long maxBytes) {
        String why = maxBytes < MAX_STRING_BYTES
                ? ", as the heap (-Xmx) has no more room: start all nodes with a larger one"
                : ": split it";
        return RdbException.unsupported("a value that takes more than " + (maxBytes >> 20) + " MB in one piece" + why);
    }

    /** Returns the number of bytes read so far. */
    public long position() {
        return position;
    }

    long checksum() {
        return checksum;
    }

    /** Reads one unsigned byte. */
    public int readByte() throws IOException {
        int one = in.read();
        if (one < 0) {
            throw new EOFException();
        }
        checksum = CRC64.crc64((byte) one, checksum);
        position++;
        return one;
    }

    byte[] bytes(int count) throws IOException {
        byte[] bytes = in.readNBytes(count);
        if (bytes.length < count) {
            throw new EOFException();
        }
        checksum = CRC64.crc64(bytes, 0, count, checksum);
        position += count;
        return bytes;
    }

    /** Reads a signed little-endian number of the given number of bytes. */
    long littleEndian(int count) throws IOException {
        return Long.reverseBytes(bigEndian(count)) >> (Long.SIZE - Byte.SIZE * count);
    }

    long bigEndian(int count) throws IOException {
        long number = 0;
        for (int i = 0; i < count; i++) {
            number = number << Byte.SIZE | readByte();
        }
        return number;
    }

    /** Reads a length-encoded unsigned number of up to 64 bits. */
    long number() throws IOException {
        return number(readByte());
    }

    private long number(int first) throws IOException {
        if (first >> 6 == SHORT) {
            return first;
        } else if (first >> 6 == MEDIUM) {
            return (first & 0x3fL) << 8 | readByte();
        } else if (first == BITS_32 || first == BITS_64) {
            return bigEndian(first == BITS_32 ? Integer.BYTES : Long.BYTES);
        }
        throw RdbException.damaged("a length of an unknown form");
    }

    /** Reads a length-encoded count, which must fit into 63 bits. */
    long count() throws IOException {
        long count = number();
        if (count < 0) {
            throw RdbException.damaged("a count of more than 63 bits");
        }
        return count;
    }

    /** Reads a string in any encoding: raw, integer or compressed. */
    public byte[] string() throws IOException {
        int first = readByte();
        if (first >> 6 != SPECIAL) {
            return bytes(length(number(first)));
        } else if (first < COMPRESSED) {
            return digits(littleEndian(1 << (first & 3)));
        } else if (first > COMPRESSED) {
            throw RdbException.damaged("a string of an unknown form");
        }
        int compressed = length(number());
        int size = length(number());
        if (size > remainingBudget) {
            throw tooLarge(maxBytes);
        }
        return LzfDecompressor.expand(bytes(compressed), size);
    }

    private static int length(long length) throws RdbException {
        if (length < 0 || length > MAX_STRING_BYTES) {
            throw RdbException.damaged("a string of " + Long.toUnsignedString(length) + " bytes");
        }
        return (int) length;
    }

    static byte[] digits(long number) {
        return Long.toString(number).getBytes(StandardCharsets.US_ASCII);
    }
}
