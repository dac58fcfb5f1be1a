package dev.huck.example.clone.rdb;

import com.moilioncircle.redis.replicator.util.CRC64;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/**
 * Writes the numbers and strings of the RDB format. Tree visitors call this class, so it throws
 * {@link UncheckedIOException}.
 */
public final class RdbOutput {
    private final OutputStream out;
    private long checksum;

    RdbOutput(OutputStream out) {
        this.out = out;
    }

    /** Writes the lowest byte of a number. */
    public void writeByte(int one) {
        checksum = CRC64.crc64((byte) one, checksum);
        try {
            out.write(one);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void bytes(byte[] bytes, int offset, int length) {
        checksum = CRC64.crc64(bytes, offset, length, checksum);
        try {
            out.write(bytes, offset, length);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void littleEndian(long number, int count) {
        for (int i = 0; i < count; i++) {
            writeByte((int) (number >> (Byte.SIZE * i)));
        }
    }

    void bigEndian(long number, int count) {
        for (int i = count - 1; i >= 0; i--) {
            writeByte((int) (number >> (Byte.SIZE * i)));
        }
    }

    /** Writes a length-encoded unsigned number of up to 64 bits. */
    public void number(long number) {
        if (number >>> 6 == 0) {
            writeByte((int) number);
        } else if (number >>> 14 == 0) {
            bigEndian(number | 1 << 14, Short.BYTES);
        } else if (number >>> 32 == 0) {
            writeByte(RdbInput.BITS_32);
            bigEndian(number, Integer.BYTES);
        } else {
            writeByte(RdbInput.BITS_64);
            bigEndian(number, Long.BYTES);
        }
    }

    /** Writes a string, preceded by its length. */
    public void string(byte[] bytes) {
        string(bytes, 0, bytes.length);
    }

    /** Writes a part of an array as a string. */
    public void string(byte[] bytes, int offset, int length) {
        number(length);
        bytes(bytes, offset, length);
    }

    /** Writes a Unix time in milliseconds. */
    public void time(long millis) {
        littleEndian(millis, Long.BYTES);
    }

    /** Writes the score of a sorted set member as a binary double. */
    public void score(double score) {
        littleEndian(Double.doubleToLongBits(score), Long.BYTES);
    }

    /** Writes the checksum of all bytes written so far. */
    void finish() {
        littleEndian(checksum, Long.BYTES);
    }
}
