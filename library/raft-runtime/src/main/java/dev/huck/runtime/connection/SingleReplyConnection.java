package dev.huck.runtime.connection;

import dev.huck.raft.api.spi.ClientConnection;

/** A connection that may accept exactly one reply per command, and no pushed messages. */
public interface SingleReplyConnection {
    /** Whether this connection has that restriction. */
    default boolean isSingleReply() {
        return true;
    }

    /** Whether a connection has that restriction. */
    static boolean includes(ClientConnection connection) {
        return connection instanceof SingleReplyConnection restricted && restricted.isSingleReply();
    }
}
