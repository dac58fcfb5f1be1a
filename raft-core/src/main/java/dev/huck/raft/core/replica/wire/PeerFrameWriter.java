package dev.huck.raft.core.replica.wire;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.spi.LogPosition;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Writes the fields of a peer frame, or only measures them. The code that lays out a frame runs twice: the first run
 * computes the length, so that a frame with any number of entries is allocated once. Long values are not copied; each
 * becomes a separate buffer.
 */
final class PeerFrameWriter {
    /** Values of this many bytes or more are not copied. */
    static final int ZERO_COPY_BYTES = 4 << 10;

    private final @Nullable ByteBuffer out;
    private final List<ByteBuffer> parts = new ArrayList<>(1);
    private int length;
    /** Bytes of the values that were not copied. */
    private int zeroCopyBytes;
    /** Start of the current part in {@link #out}. */
    private int begin;

    /** @param out takes the bytes; null to measure only */
    PeerFrameWriter(@Nullable ByteBuffer out) {
        this.out = out;
    }

    /** Size of the frame without the values that are not copied. */
    int written() {
        return length - zeroCopyBytes;
    }

    /** Appends the checksum of the whole frame and returns its parts. */
    List<ByteBuffer> finish() {
        ByteBuffer own = Objects.requireNonNull(out);
        CRC32C checksum = new CRC32C();
        parts.forEach(part -> checksum.update(part.duplicate()));
        checksum.update(own.slice(begin, own.position() - begin));
        own.putInt((int) checksum.getValue());
        endPart(own);
        return parts;
    }

    private void endPart(ByteBuffer own) {
        parts.add(own.slice(begin, own.position() - begin));
        begin = own.position();
    }

    void i8(int value) {
        if (out != null) {
            out.put((byte) value);
        }
        count(1);
    }

    void i16(int value) {
        if (out != null) {
            out.putShort((short) value);
        }
        count(2);
    }

    void i32(int value) {
        if (out != null) {
            out.putInt(value);
        }
        count(4);
    }

    void i64(long value) {
        if (out != null) {
            out.putLong(value);
        }
        count(8);
    }

    void bool(boolean value) {
        i8(value ? 1 : 0);
    }

    void bytes(byte[] value) {
        i32(value.length);
        boolean isLong = value.length >= ZERO_COPY_BYTES;
        if (isLong) {
            zeroCopyBytes += value.length;
        }
        if (out != null && isLong) {
            endPart(out);
            parts.add(ByteBuffer.wrap(value));
        } else if (out != null) {
            out.put(value);
        }
        count(value.length);
    }

    /** Writes a command in the same format as {@link #bytes} would write the encoded command. */
    void command(Command value) {
        int size = value.encodedLength();
        i32(size);
        if (out != null) {
            value.encode(out);
        }
        count(size);
    }

    void text(String value) {
        bytes(value.getBytes(StandardCharsets.UTF_8));
    }

    void position(LogPosition value) {
        i64(value.index());
        i64(value.term());
    }

    private void count(int bytes) {
        length = Math.addExact(length, bytes);
    }
}
