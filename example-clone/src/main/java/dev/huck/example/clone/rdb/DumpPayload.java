package dev.huck.example.clone.rdb;

import com.moilioncircle.redis.replicator.util.CRC64;
import dev.huck.raft.api.CommandException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The reply format of {@code DUMP} and {@code FUNCTION DUMP}: the content, the RDB version (16 bits) and a checksum (64
 * bits).
 */
public final class DumpPayload {
    private static final int FOOTER = Short.BYTES + Long.BYTES;

    private DumpPayload() {}

    /**
     * Builds a payload from the content that the callback writes.
     *
     * @throws UncheckedIOException if the payload would exceed the maximum string length
     */
    public static byte[] of(Consumer<RdbOutput> content) {
        return of(RdbFormat.DEFAULT, content);
    }

    /** Like {@link #of(Consumer)}, for content that may need a later RDB version. */
    public static byte[] of(RdbFormat format, Consumer<RdbOutput> content) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] more, int offset, int length) {
                if (length > RdbInput.MAX_STRING_BYTES - size()) {
                    throw new UncheckedIOException(RdbInput.tooLarge(RdbInput.MAX_STRING_BYTES));
                }
                super.write(more, offset, length);
            }
        };
        RdbOutput out = new RdbOutput(bytes);
        content.accept(out);
        out.littleEndian(format.version(), Short.BYTES);
        out.finish();
        return bytes.toByteArray();
    }

    /** Returns the length of the payload that {@link #of} would build, without keeping its bytes. */
    public static long lengthOf(Consumer<RdbOutput> content) {
        long[] length = {FOOTER};
        content.accept(new RdbOutput(new OutputStream() {
            @Override
            public void write(int one) {
                length[0]++;
            }

            @Override
            public void write(byte[] bytes, int offset, int count) {
                length[0] += count;
            }
        }));
        return length[0];
    }

    /** Whether an intact payload has one of the types of Redis 7.0, whose encodings no later version has changed. */
    public static boolean hasTypeOfRedis70(ByteBuffer payload) {
        return Byte.toUnsignedInt(payload.get(0)) <= RdbType.STREAM;
    }

    /** Whether Redis 7.0 accepts the version of an intact payload. */
    private static boolean hasVersionOfRedis70(ByteBuffer payload) {
        return Short.toUnsignedInt(Short.reverseBytes(payload.getShort(payload.limit() - FOOTER)))
                <= RdbFormat.REDIS_7_0.version();
    }

    /** Returns the pieces of an intact payload that {@link #hasTypeOfRedis70}, with the version of Redis 7.0. The content is not copied. */
    public static List<ByteBuffer> withVersionOfRedis70(ByteBuffer payload) {
        if (hasVersionOfRedis70(payload)) {
            return List.of(payload);
        }
        ByteBuffer content = payload.slice(0, payload.limit() - FOOTER);
        long checksum = 0;
        for (int i = 0; i < content.limit(); i++) {
            checksum = CRC64.crc64(content.get(i), checksum);
        }
        ByteBuffer footer = ByteBuffer.allocate(FOOTER).order(ByteOrder.LITTLE_ENDIAN);
        footer.putShort((short) RdbFormat.REDIS_7_0.version());
        checksum = CRC64.crc64(footer.array(), 0, footer.position(), checksum);
        return List.of(content, footer.putLong(checksum).flip());
    }

    /** Builds the payload of a stream, or of a piece of one. */
    public static byte[] of(RdbStream stream) {
        RdbFormat format = stream.oldestFormat();
        return of(format, out -> {
            int type = RdbStreamWriter.type(stream, format);
            out.writeByte(type);
            RdbStreamWriter.write(stream, type, out);
        });
    }

    private static boolean isIntact(byte[] payload, boolean acceptsRedis810) {
        if (payload.length < FOOTER) {
            return false;
        }
        ByteBuffer in = ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN);
        long stored = in.getLong(payload.length - Long.BYTES);
        int version = version(payload);
        if (acceptsRedis810 ? !RdbVersion.isKnown(version) : !RdbVersion.isKnownToEarlierReleases(version)) {
            return false;
        } else if (stored == 0 && version == RdbVersion.REDIS_8_10) {
            return true; // Redis replicates HIMPORT SET as a RESTORE without a checksum.
        }
        long checksum = 0;
        checksum = CRC64.crc64(payload, 0, payload.length - Long.BYTES, checksum);
        return stored == checksum;
    }

    private static int version(byte[] payload) {
        return ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN).getShort(length(payload)) & 0xffff;
    }

    /** Returns the length of an intact payload without its footer. */
    public static int length(byte[] payload) {
        return payload.length - FOOTER;
    }

    /**
     * Returns a reader for the content of an intact payload.
     *
     * @param maxBytes the maximum size of the decoded content, in bytes
     */
    public static RdbInput content(byte[] payload, long maxBytes) {
        RdbInput in = new RdbInput(new ByteArrayInputStream(payload, 0, length(payload)));
        in.limit(maxBytes);
        return in;
    }

    /**
     * Reads the value in an intact payload. If this method throws, the sink may have received a part of the value.
     *
     * @param maxBytes the maximum size of the decoded content, in bytes
     */
    public static void read(byte[] payload, long maxBytes, RdbValueSink sink) throws IOException {
        RdbInput in = content(payload, maxBytes);
        try {
            new RdbValueReader(in, sink, version(payload)).read(in.readByte());
        } catch (EOFException e) {
            throw RdbException.damaged("it is cut off");
        }
    }

    /** Like {@link #read}, for a payload that {@link #of(RdbStream)} has built. */
    public static void readStream(byte[] payload, long maxBytes, RdbStreamSink sink) throws IOException {
        RdbInput in = content(payload, maxBytes);
        int type = in.readByte();
        if (!Set.of(RdbType.STREAM, RdbType.STREAM_OF_7_2, RdbType.STREAM_OF_8_6, RdbType.STREAM_OF_8_8)
                .contains(type)) {
            throw RdbException.damaged("it is no stream");
        }
        new RdbStreamReader(in, type, sink).read();
    }

    /**
     * Throws the error that Redis gives if the payload is corrupt or has an unknown version.
     *
     * @param acceptsRedis810 whether the versions of Redis 8.10 and Valkey 9.2 count as known
     */
    public static void checkIntact(byte[] payload, boolean acceptsRedis810) {
        if (!isIntact(payload, acceptsRedis810)) {
            throw new CommandException("ERR DUMP payload version or checksum are wrong");
        }
    }
}
