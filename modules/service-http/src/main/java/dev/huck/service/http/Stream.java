package dev.huck.service.http;

import java.nio.ByteBuffer;
import java.time.Duration;

/** An answer that stays open. Thread-safe; no method blocks. */
public interface Stream {

    /**
     * Sends bytes, after those of earlier calls.
     *
     * @param bytes copied; the buffer's position stays, so that many streams can be given the same one
     */
    void write(ByteBuffer bytes);

    /**
     * Whether the client reads fast enough. Stop while it does not, and go on in {@link StreamSource#writable}: a client that
     * leaves too much unread is disconnected.
     *
     * @return false while more than 64 KiB wait to be sent
     */
    boolean isWritable();

    /**
     * Ends the answer when the client's machine has not confirmed for that long what was sent to it.
     *
     * @param limit ignored if the transport can't do this
     */
    default void closeUnconfirmedAfter(Duration limit) {}

    /** Ends the answer once everything written so far is sent. */
    void close();
}
