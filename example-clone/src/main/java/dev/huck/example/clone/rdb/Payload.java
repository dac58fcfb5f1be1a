package dev.huck.example.clone.rdb;

import dev.huck.raft.api.CommandException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Consumer;

/** What {@code DUMP} and {@code FUNCTION DUMP} return: the content, the version of the format (16 bits) and a checksum (64 bits). */
public final class Payload {
    private static final int FOOTER = Short.BYTES + Long.BYTES;

    private Payload() {}

    /**
     * Makes a payload of what is written.
     *
     * @throws UncheckedIOException if it would be longer than the longest string
     */
    public static byte[] of(Consumer<RdbOutput> content) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] more, int offset, int length) {
                if (length > RdbInput.LONGEST - size()) {
                    throw new UncheckedIOException(RdbInput.tooLarge(RdbInput.LONGEST));
                }
                super.write(more, offset, length);
            }
        };
        RdbOutput out = new RdbOutput(bytes);
        content.accept(out);
        out.littleEndian(RdbOutput.VERSION, Short.BYTES);
        out.finish();
        return bytes.toByteArray();
    }

    /** Whether its version is known and its checksum right. */
    public static boolean isIntact(byte[] payload) {
        if (payload.length < FOOTER) {
            return false;
        }
        ByteBuffer in = ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN);
        Crc64 checksum = new Crc64();
        checksum.add(payload, 0, payload.length - Long.BYTES);
        return RdbFile.isKnown(in.getShort(payload.length - FOOTER) & 0xffff)
                && in.getLong(payload.length - Long.BYTES) == checksum.sum();
    }

    /** The length of an intact payload's content. */
    public static int length(byte[] payload) {
        return payload.length - FOOTER;
    }

    /**
     * The content of an intact payload.
     *
     * @param most bytes that may be unpacked
     */
    public static RdbInput content(byte[] payload, long most) {
        RdbInput in = new RdbInput(new ByteArrayInputStream(payload, 0, length(payload)));
        in.limit(most);
        return in;
    }

    /**
     * Reads the value in an intact payload. If this throws, the sink may have got a part of it.
     *
     * @param most bytes that may be unpacked
     */
    public static void read(byte[] payload, long most, ValueSink sink) throws IOException {
        RdbInput in = content(payload, most);
        try {
            new ValueReader(in, sink).read(in.next());
        } catch (EOFException e) {
            throw RdbException.damaged("it is cut off");
        }
    }

    /** Refuses, in Redis's words, a payload that is damaged or too new. */
    public static void checkIntact(byte[] payload) {
        if (!isIntact(payload)) {
            throw new CommandException("ERR DUMP payload version or checksum are wrong");
        }
    }
}
