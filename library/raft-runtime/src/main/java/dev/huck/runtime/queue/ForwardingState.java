package dev.huck.runtime.queue;

import dev.huck.raft.api.Command;
import org.jspecify.annotations.Nullable;

/** One attempt to forward a command to the leader. */
final class ForwardingState {
    /** Whether the leader only appends the write, instead of running the command for a proxy client. */
    final boolean isAppended;

    // State machine thread only.
    boolean overtakesReads;

    /** The number of log gaps that this node had seen. */
    long gapsWhenSent;

    /** Set by the state machine thread, and read by the event loop. */
    volatile boolean isApplied;

    /** A second reference, which the event loop takes, because the operation may be answered before it is sent. */
    private @Nullable Command outgoing;

    ForwardingState(@Nullable Command outgoing, boolean isAppended) {
        this.outgoing = outgoing;
        this.isAppended = isAppended;
    }

    @Nullable
    Command takeOutgoing() {
        Command taken = outgoing;
        outgoing = null;
        return taken;
    }
}
