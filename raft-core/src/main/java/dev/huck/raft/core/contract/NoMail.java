package dev.huck.raft.core.contract;

import dev.huck.raft.core.message.Comparison;
import org.jspecify.annotations.Nullable;

/**
 * A digest channel that drops all messages, for an engine that can send nothing but log entries. Such an engine does
 * not detect divergence.
 *
 * @param self this node's store id
 */
public record NoMail(long self) implements Mail {

    @Override
    public @Nullable String addressOf(long member) {
        return null;
    }

    @Override
    public void send(String address, long member, Comparison message) {}
}
