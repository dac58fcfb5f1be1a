package dev.huck.service.http;

import java.nio.ByteBuffer;
import java.time.Duration;

/** The body of a streaming HTTP response. Thread-safe; no method blocks. */
public interface Stream {

    /**
     * Sends bytes to the client, after the bytes of earlier calls.
     *
     * @param bytes the bytes, which are copied; the buffer's position is unchanged, so many streams can share one
     *     buffer
     */
    void write(ByteBuffer bytes);

    /**
     * Returns the most that one {@link #write} may have. A longer one closes the connection.
     *
     * @return the size in bytes
     */
    default long maxWriteBytes() {
        return Long.MAX_VALUE;
    }

    /**
     * Whether the client reads fast enough. Stop writing while this is false, and resume in
     * {@link StreamSource#writable}: a client that leaves too much data unread is disconnected.
     *
     * @return false while more than 64 KiB wait to be sent
     */
    boolean isWritable();

    /**
     * Closes the stream if sent data stays unacknowledged by the client's TCP stack for the given time.
     *
     * @param limit the timeout; ignored if the transport does not support it
     */
    default void closeUnconfirmedAfter(Duration limit) {}

    /** Closes the stream once all bytes written so far are sent. */
    void close();
}
