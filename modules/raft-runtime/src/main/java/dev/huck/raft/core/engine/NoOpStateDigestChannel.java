package dev.huck.raft.core.engine;

import dev.huck.raft.core.model.message.DigestMessage;
import org.jspecify.annotations.Nullable;

/**
 * A digest channel that drops all messages, for an engine that can send nothing but log entries. Such an engine does
 * not detect divergence.
 *
 * @param self this node's store id
 */
public record NoOpStateDigestChannel(long self) implements StateDigestChannel {
    @Override
    public boolean isSupported() {
        return false;
    }

    @Override
    public @Nullable String addressOf(long member) {
        return null;
    }

    @Override
    public void send(String address, long member, DigestMessage message) {}
}
