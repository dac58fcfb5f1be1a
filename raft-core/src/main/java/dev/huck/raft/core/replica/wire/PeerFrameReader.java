package dev.huck.raft.core.replica.wire;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.EnumCodes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Reads the fields of a peer frame without trusting them: a length is checked against the remaining bytes before any
 * memory is allocated for it, and every defect is reported as a {@link MalformedFrameException}, never as another exception.
 */
final class PeerFrameReader {
    private final ByteBuffer in;

    /**
     * @param frame holds the bytes
     * @param length how many bytes of it to read
     */
    PeerFrameReader(byte[] frame, int length) {
        this.in = ByteBuffer.wrap(frame, 0, length);
    }

    int remaining() {
        return in.remaining();
    }

    byte i8() throws MalformedFrameException {
        requireRemaining(1);
        return in.get();
    }

    int u16() throws MalformedFrameException {
        requireRemaining(2);
        return in.getShort() & 0xffff;
    }

    int i32() throws MalformedFrameException {
        requireRemaining(4);
        return in.getInt();
    }

    long i64() throws MalformedFrameException {
        requireRemaining(8);
        return in.getLong();
    }

    boolean bool() throws MalformedFrameException {
        byte value = i8();
        if (value != 0 && value != 1) {
            throw new MalformedFrameException("nonsense: " + value + " for yes or no");
        }
        return value == 1;
    }

    <T> T coded(EnumCodes<T> codes, String what) throws MalformedFrameException {
        byte code = i8();
        try {
            return codes.value(code);
        } catch (IllegalArgumentException e) {
            throw new MalformedFrameException("nonsense: " + what + " of " + code);
        }
    }

    byte[] bytes() throws MalformedFrameException {
        int length = i32();
        if (length < 0) {
            throw new MalformedFrameException("nonsense: a length of " + length);
        }
        requireRemaining(length);
        byte[] value = new byte[length];
        in.get(value);
        return value;
    }

    String text() throws MalformedFrameException {
        return new String(bytes(), StandardCharsets.UTF_8);
    }

    LogPosition position() throws MalformedFrameException {
        long index = i64();
        long term = i64();
        if (index < 0 || term < 0) {
            throw new MalformedFrameException("nonsense: a position of index " + index + ", term " + term);
        }
        return new LogPosition(index, term);
    }

    private void requireRemaining(int bytes) throws MalformedFrameException {
        if (bytes > in.remaining()) {
            throw new MalformedFrameException("cut off: " + bytes + " bytes wanted, " + in.remaining() + " left");
        }
    }
}
