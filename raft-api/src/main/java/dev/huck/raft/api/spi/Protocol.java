package dev.huck.raft.api.spi;

import java.nio.ByteBuffer;

/**
 * Another protocol that clients may speak on a node's port, beside RESP. Found with {@link java.util.ServiceLoader}: put its
 * module on the path.
 *
 * <p>If no protocol recognises a client's first bytes, the client is treated as a RESP client. A new connection is
 * assigned once and never changes its protocol, except that a RESP command may
 * {@linkplain dev.huck.raft.api.redis.RedisApplier#takeOver take it over}.
 */
public interface Protocol {

    /** Whether a client speaks a protocol. */
    enum Match {
        /** The client speaks this protocol. */
        YES,
        /** The client does not speak this protocol. */
        NO,
        /** More bytes are needed to decide. */
        UNDECIDED
    }

    /**
     * The protocol's name, for logs.
     *
     * @return such as {@code http}
     */
    String name();

    /**
     * Decides from a client's first bytes whether the client speaks this protocol.
     *
     * <p><b>Threading.</b> Called on one of the transport's threads, which serves other clients too, so the method must
     * not block.
     *
     * @param start the bytes received so far, at least one and at most 4 KiB; not modified
     * @return {@code UNDECIDED} only if the bytes may still belong to this protocol, because the client gets no answer
     *     until the protocol is decided
     */
    Match match(ByteBuffer start);

    /**
     * Called when a client that speaks this protocol has connected.
     *
     * @param connection the client's connection
     * @return the handler for the client's bytes, beginning with the first byte
     */
    ByteHandler connected(ByteConnection connection);

    /**
     * Called once, before the transport accepts its first client, so that the protocol can start background work. The
     * node may still be loading its snapshot. Must not block.
     *
     * @param gateway the node that the transport serves
     */
    default void transportStarted(Gateway gateway) {}

    /** Called once when the transport closes, even if it was never started. Ends the protocol's background work. */
    default void transportClosed() {}
}
