package dev.huck.transport.redcon.peer;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the messages of the peer handshake: the message's length in two bytes, then fields, each prefixed
 * by its own length in two bytes.
 */
final class HandshakeCodec {
    /**
     * Enough for the proofs of several long passwords. The limit also keeps a message from starting with '-', like an error line.
     */
    static final int MAX_MESSAGE_BYTES = 10_240;

    private HandshakeCodec() {}

    static void write(ByteBuf out, List<byte[]> fields) {
        int start = out.writerIndex();
        out.writeShort(0);
        for (byte[] field : fields) {
            out.writeShort(field.length).writeBytes(field);
        }
        out.setShort(start, out.writerIndex() - start - Short.BYTES);
    }

    /**
     * Reads one handshake message and returns its fields.
     *
     * @param count how many fields the message must have; -1 for any number
     * @return null if the message is incomplete; no bytes are consumed then
     * @throws IllegalArgumentException if the bytes are not a valid message
     */
    static @Nullable List<byte[]> read(ByteBuf in, int count) {
        if (in.readableBytes() < Short.BYTES) {
            return null;
        }
        int length = in.getUnsignedShort(in.readerIndex());
        if (length > MAX_MESSAGE_BYTES) {
            throw new IllegalArgumentException("a message of " + length + " bytes");
        }
        if (in.readableBytes() < Short.BYTES + length) {
            return null;
        }
        ByteBuf message = in.skipBytes(Short.BYTES).readSlice(length);
        List<byte[]> fields = new ArrayList<>();
        while (message.isReadable()) {
            int size = message.readableBytes() < Short.BYTES ? -1 : message.readUnsignedShort();
            if (size < 0 || size > message.readableBytes()) {
                throw new IllegalArgumentException("a field longer than its message");
            }
            byte[] field = new byte[size];
            message.readBytes(field);
            fields.add(field);
        }
        if (count >= 0 && fields.size() != count) {
            throw new IllegalArgumentException(fields.size() + " fields instead of " + count);
        }
        return fields;
    }
}
