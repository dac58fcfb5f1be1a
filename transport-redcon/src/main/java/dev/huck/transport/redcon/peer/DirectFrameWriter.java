package dev.huck.transport.redcon.peer;

import dev.huck.transport.redcon.io.SharedSocketChannel;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Writes frames to an idle link's socket on the sender's thread, because waking the link's event loop costs more than the
 * write. The event loop allows this only while it has nothing to write itself. Thread-safe.
 */
final class DirectFrameWriter {
    /** Copying a longer frame would delay the sender's other work. */
    static final int MAX_FRAME_BYTES = 256 << 10;

    /** Null unless direct writes are allowed. */
    private @Nullable SharedSocketChannel channel;

    private long deadline;

    /** Holds the frame that is being written, and afterwards whatever the socket has not taken. Null after a revocation. */
    private @Nullable ByteBuf buffer;

    /** Allows direct writes until a time of {@link System#nanoTime}, unless a frame is incomplete. */
    synchronized void allow(SharedSocketChannel idle, long until) {
        channel = hasRemainder() ? null : idle;
        deadline = until;
    }

    /** Lets the next frame go to the event loop. */
    synchronized void expire() {
        channel = null;
    }

    /** Ends the direct writes. Returns the bytes that the event loop has to write first; null for none. */
    synchronized @Nullable ByteBuf revoke() {
        ByteBuf rest = buffer;
        channel = null;
        buffer = null;
        if (rest != null && !rest.isReadable()) {
            rest.release();
            return null;
        }
        return rest;
    }

    /** Whether the event loop has to complete a frame. */
    synchronized boolean hasRemainder() {
        return buffer != null && buffer.isReadable();
    }

    /** Writes as much of a frame as the socket takes. Returns false if the frame has to be queued instead. */
    synchronized boolean tryWrite(OutboundFrame frame) {
        SharedSocketChannel to = channel;
        int length = frame.remaining();
        if (to == null || length > MAX_FRAME_BYTES || System.nanoTime() - deadline > 0) {
            return false;
        }
        if (buffer == null) {
            buffer = to.alloc().directBuffer(Integer.BYTES + length);
        }
        ByteBuf bytes = buffer.clear().writeInt(length);
        frame.writeTo(bytes, length);
        try {
            bytes.readBytes(to.socket(), bytes.readableBytes());
        } catch (IOException e) {
            // The event loop's attempt fails too, and closes the connection.
        }
        if (bytes.isReadable()) {
            channel = null;
        }
        return true;
    }
}
