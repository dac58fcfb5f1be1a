package dev.huck.runtime.group.relay;

import dev.huck.runtime.entry.Checksums;
import dev.huck.runtime.group.env.GroupFrames;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A frame of the relay. After the header of {@link GroupFrames}: type (1 byte), link id (8), token (8), sequence number (8),
 * acknowledgement (8), the sender's address (2 for its length, then UTF-8), the payload, and the CRC32C of all that (4).
 *
 * @param clusterId the id of the default group's cluster
 * @param link chosen by the node that opens the link
 * @param token chosen by the node that accepts the link, so that a repeated frame can't reopen it; 0 in {@link Type#OPEN}
 * @param sequence the number of the payload, counted from 1; 0 without a payload
 * @param acknowledged the number up to which the sender has received all payloads
 * @param sender the sender's host:port
 * @param payload messages of {@link RelayMessageWriter}
 */
record RelayFrame(
        long clusterId,
        Type type,
        long link,
        long token,
        long sequence,
        long acknowledged,
        String sender,
        ByteBuffer payload) {
    private static final List<Type> TYPES = List.of(Type.values());
    private static final int FIXED_BYTES = GroupFrames.HEADER_BYTES + 1 + 4 * Long.BYTES + Short.BYTES + Integer.BYTES;

    /** The types of frame. Frames contain their positions. */
    enum Type {
        OPEN,
        OPENED,
        /** From the node that has opened the link. */
        REQUEST,
        /** From the node that has accepted the link. */
        RESPONSE,
        /** The accepting node does not know the link. */
        RESET
    }

    byte[] encode() {
        byte[] address = sender.getBytes(StandardCharsets.UTF_8);
        ByteBuffer out = ByteBuffer.allocate(FIXED_BYTES + address.length + payload.remaining());
        GroupFrames.putHeader(out, clusterId, GroupFrames.RELAY).put((byte) TYPES.indexOf(type));
        out.putLong(link).putLong(token).putLong(sequence).putLong(acknowledged);
        out.putShort((short) address.length).put(address).put(payload.duplicate());
        return Checksums.putTrailer(out.array());
    }

    /** Returns null if the bytes are not an undamaged frame. The payload is a view of the bytes. */
    static @Nullable RelayFrame decode(byte[] frame) {
        int end = frame.length - Integer.BYTES;
        if (frame.length < FIXED_BYTES || !Checksums.hasValidTrailer(frame)) {
            return null;
        }
        ByteBuffer in = ByteBuffer.wrap(frame, 0, end);
        int version = in.getShort();
        long clusterId = in.getLong();
        int type = Byte.toUnsignedInt(in.position(GroupFrames.HEADER_BYTES).get());
        long link = in.getLong();
        long token = in.getLong();
        long sequence = in.getLong();
        long acknowledged = in.getLong();
        int length = Short.toUnsignedInt(in.getShort());
        if (version != GroupFrames.VERSION || type >= TYPES.size() || length > in.remaining()) {
            return null;
        }
        String sender = new String(frame, in.position(), length, StandardCharsets.UTF_8);
        ByteBuffer payload = in.position(in.position() + length).slice();
        return new RelayFrame(clusterId, TYPES.get(type), link, token, sequence, acknowledged, sender, payload);
    }
}
