package dev.huck.runtime.group.env;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * Finds the group of a peer frame, and packs several frames into one. Every frame begins with the protocol version (2 bytes),
 * the cluster id (8) and the group id (8). Negative group ids mark the frames that belong to no group.
 */
public final class GroupFrames {
    /** The version that the header names. */
    public static final int VERSION = 4;

    /** The group id of a bundle, whose header is followed by frames with their lengths (4 bytes each). */
    public static final long BUNDLE = -1;

    /** The group id of the relay's frames. */
    public static final long RELAY = -2;

    /** The group id of the frames with which nodes ask each other for their health. */
    public static final long HEALTH = -3;

    public static final int HEADER_BYTES = 2 + 8 + 8;

    private GroupFrames() {}

    /** Returns the group id of a frame, which is not yet checked for damage; 0 if the frame is too short. */
    public static long groupOf(byte[] frame) {
        return frame.length < HEADER_BYTES ? 0 : ByteBuffer.wrap(frame).getLong(HEADER_BYTES - 8);
    }

    public static ByteBuffer putHeader(ByteBuffer out, long clusterId, long groupId) {
        return out.putShort((short) VERSION).putLong(clusterId).putLong(groupId);
    }

    /** Packs frames into a bundle. It needs no checksum, because each frame has one. */
    static byte[] bundle(List<byte[]> frames) {
        int length = HEADER_BYTES;
        for (byte[] frame : frames) {
            length += Integer.BYTES + frame.length;
        }
        ByteBuffer out = putHeader(ByteBuffer.allocate(length), 0, BUNDLE);
        frames.forEach(frame -> out.putInt(frame.length).put(frame));
        return out.array();
    }

    /** Passes on the frames of a bundle, up to the first damaged length. */
    public static void unbundle(byte[] bundle, Consumer<byte[]> receiver) {
        ByteBuffer in = ByteBuffer.wrap(bundle).position(HEADER_BYTES);
        while (in.remaining() >= Integer.BYTES) {
            int length = in.getInt();
            if (length < 0 || length > in.remaining()) {
                return;
            }
            byte[] frame = new byte[length];
            in.get(frame);
            receiver.accept(frame);
        }
    }
}
