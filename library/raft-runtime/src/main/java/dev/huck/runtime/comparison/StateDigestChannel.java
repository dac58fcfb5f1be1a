package dev.huck.runtime.comparison;

import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.engine.EngineTraits;
import dev.huck.runtime.engine.Replicator;
import dev.huck.runtime.message.DigestMessage;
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

    /** Returns the channel of an engine. An engine without peer messages drops them, and so does not detect divergence. */
    static StateDigestChannel of(Replicator replicator, EngineTraits traits) {
        return new StateDigestChannel() {
            @Override
            public long self() {
                return traits.self();
            }

            @Override
            public boolean isSupported() {
                return traits.hasPeerMessages();
            }

            @Override
            public @Nullable String addressOf(long member) {
                Member found = replicator.state().configuration().member(member);
                return found == null ? null : found.address();
            }

            @Override
            public void send(String address, long member, DigestMessage message) {
                replicator.send(member, address, message);
            }
        };
    }
}
