package dev.huck.transport.redcon.peer;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.List;

/** A frame that is being sent to a peer. It shares the sender's arrays; only the chunk to be written next is copied. */
public final class OutboundFrame {
    private final ByteBuffer[] parts;
    private int next;
    private int remaining;

    private OutboundFrame(ByteBuffer... parts) {
        this.parts = parts;
        for (ByteBuffer part : parts) {
            remaining = Math.addExact(remaining, part.remaining());
        }
    }

    public static OutboundFrame of(byte[] bytes) {
        return new OutboundFrame(ByteBuffer.wrap(bytes));
    }

    /** Creates a frame from several parts, without changing the buffers' positions. */
    public static OutboundFrame of(List<ByteBuffer> parts) {
        return new OutboundFrame(parts.stream().map(ByteBuffer::duplicate).toArray(ByteBuffer[]::new));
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
