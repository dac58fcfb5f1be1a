package dev.huck.transport.redcon.peer;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/** A frame that is being sent to a peer. It shares the sender's arrays; only the chunk to be written next is copied. */
public final class OutboundFrame {
    private final long group;
    private final ByteBuffer[] parts;
    private int next;
    private int remaining;

    private OutboundFrame(long group, ByteBuffer... parts) {
        this.group = group;
        this.parts = parts;
        for (ByteBuffer part : parts) {
            remaining = Math.addExact(remaining, part.remaining());
        }
    }

    public static OutboundFrame of(byte[] bytes) {
        return new OutboundFrame(0, ByteBuffer.wrap(bytes));
    }

    /** Creates a frame from several parts, without changing the buffers' positions. */
    public static OutboundFrame of(List<ByteBuffer> parts) {
        return of(0, parts);
    }

    /** Like {@link #of(List)}, for a group other than the default group. */
    public static OutboundFrame of(long group, List<ByteBuffer> parts) {
        ByteBuffer[] duplicates = new ByteBuffer[parts.size()];
        Arrays.setAll(duplicates, i -> parts.get(i).duplicate());
        return new OutboundFrame(group, duplicates);
    }

    /** The id of the group that sends this frame; 0 for the default group. */
    long group() {
        return group;
    }

    /** The number of bytes not yet written. */
    int remaining() {
        return remaining;
    }

    /** Writes the frame's next bytes, up to the given maximum. */
    void writeTo(ByteBuf out, int maxBytes) {
        int left = Math.min(maxBytes, remaining);
        remaining -= left;
        while (left > 0) {
            ByteBuffer part = parts[next];
            int end = part.limit();
            int length = Math.min(left, part.remaining());
            out.writeBytes(part.limit(part.position() + length));
            part.limit(end);
            left -= length;
            if (!part.hasRemaining()) {
                next++;
            }
        }
    }
}
