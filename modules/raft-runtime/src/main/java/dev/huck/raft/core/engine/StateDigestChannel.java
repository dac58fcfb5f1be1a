package dev.huck.raft.core.engine;

import dev.huck.raft.core.model.message.DigestMessage;
import org.jspecify.annotations.Nullable;

/** Sends the messages with which members compare their state digests. These messages bypass the log and may be lost. */
public interface StateDigestChannel {

    /** Returns this node's store id. */
    long self();

    /** Whether the engine delivers these messages at all. */
    default boolean isSupported() {
        return true;
    }

    /**
     * Returns the address of a member.
     *
     * @return host:port; null if the address is unknown
     */
    @Nullable
    String addressOf(long member);

    /**
     * Sends a digest message to another node.
     *
     * @param address the recipient's host:port
     * @param member the recipient's store id; 0 for whichever node listens at the address
     */
    void send(String address, long member, DigestMessage message);
}
