package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.core.replica.wire.MalformedFrameException;
import dev.huck.raft.core.replica.wire.PeerCodec;
import dev.huck.runtime.message.RaftMessage.InstallSnapshot;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the header that all peer frames share: protocol version (2 bytes), cluster id (8), group id (8). */
final class SimFrames {
    static final long BUNDLE = -1;
    static final long RELAY = -2;
    static final long HEALTH = -3;
    static final int HEADER_BYTES = 2 + 8 + 8;

    private SimFrames() {}

    static long groupOf(byte[] frame) {
        return frame.length < HEADER_BYTES ? 0 : ByteBuffer.wrap(frame).getLong(HEADER_BYTES - Long.BYTES);
    }

    /** Returns the chunk of a snapshot in a frame; null if the frame has another message. */
    static @Nullable InstallSnapshot chunkOf(byte[] frame) {
        try {
            return PeerCodec.decode(frame).message() instanceof InstallSnapshot chunk ? chunk : null;
        } catch (MalformedFrameException e) {
            return null;
        }
    }

    /** Returns the frames of a bundle, up to the first damaged length; otherwise the frame itself. */
    static List<byte[]> parts(byte[] frame) {
        if (groupOf(frame) != BUNDLE) {
            return List.of(frame);
        }
        List<byte[]> parts = new ArrayList<>();
        ByteBuffer in = ByteBuffer.wrap(frame).position(HEADER_BYTES);
        while (in.remaining() >= Integer.BYTES) {
            int length = in.getInt();
            if (length < 0 || length > in.remaining()) {
                break;
            }
            byte[] part = new byte[length];
            in.get(part);
            parts.add(part);
        }
        return parts;
    }
}
