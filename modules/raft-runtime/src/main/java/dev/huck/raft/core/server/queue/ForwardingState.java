package dev.huck.raft.core.server.queue;

import dev.huck.raft.api.Command;
import org.jspecify.annotations.Nullable;

/** One attempt to forward a command to the leader. */
public final class ForwardingState {
    final boolean overtakesReads;
    /** The number of log gaps that this node had seen. */
    final long gapsWhenSent;
    /** A second reference, which the Raft event loop takes, because the operation may be answered before it is sent. */
    private @Nullable Command outgoing;

    public ForwardingState(@Nullable Command outgoing, boolean overtakesReads, long gapsWhenSent) {
        this.outgoing = outgoing;
        this.overtakesReads = overtakesReads;
        this.gapsWhenSent = gapsWhenSent;
    }

    @Nullable
    Command takeOutgoing() {
        Command taken = outgoing;
        outgoing = null;
        return taken;
    }
}
