package dev.huck.raft.api.spi;

import java.nio.ByteBuffer;

/**
 * Handles the bytes of one connection that speaks a protocol other than RESP. Methods are called by one thread at a
 * time, the connection's thread, and must not block. An exception closes the connection.
 */
public interface ByteHandler {

    /**
     * Called when bytes have arrived from the client.
     *
     * @param bytes valid only during the call, so copy an incomplete message
     */
    void received(ByteBuffer bytes);

    /** Called when the client has read enough for {@link ByteConnection#isWritable} to be true again. */
    default void writable() {}

    /**
     * Whether the client is waiting for a reply or for events, so that its silence is expected.
     *
     * @return true to keep the connection open beyond {@link dev.huck.raft.api.Options#idleTimeout}
     */
    default boolean isExemptFromIdleTimeout() {
        return false;
    }

    /** Called when either side has closed the connection. */
    default void closed() {}
}
