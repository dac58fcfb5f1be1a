package dev.huck.example.clone.rdb;

import java.io.IOException;

/** Receives one stream while it is read. */
public interface RdbStreamSink {
    /** Receives the stream, or its next piece. */
    void stream(RdbStream piece) throws IOException;

    /** Whether a large stream may arrive in several pieces. If not, it is held in memory as a whole, and may have 512 MB. */
    default boolean acceptsStreamPieces() {
        return true;
    }

    /** If not, the state of {@code XADD IDMP} is dropped and released entries are refused, as in the earlier releases. */
    default boolean acceptsStreamsOfRedis8() {
        return true;
    }

    /**
     * Called before the last piece if the stored length of the stream is not its number of entries. Redis loads such a
     * stream. By default the stream is refused, because a logged {@code RESTORE} must have the same result in every
     * version of the clone.
     */
    default void wrongStreamLength(long stored, long entries) throws IOException {
        throw RdbException.damaged("an inconsistent stream");
    }
}
