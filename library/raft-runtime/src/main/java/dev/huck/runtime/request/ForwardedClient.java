package dev.huck.runtime.request;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.ReadOptions;
import dev.huck.runtime.entry.CommandOrigin;
import org.jspecify.annotations.Nullable;

/**
 * The leader's handler for a client that is connected to a follower, which forwards the client's commands. Not
 * thread-safe.
 */
public interface ForwardedClient {

    /**
     * Submits a forwarded read.
     *
     * @param reading the read's consistency level and staleness bounds
     */
    void submit(Command command, ReadOptions reading);

    /**
     * Submits a forwarded write. The state machine has already routed the command on the follower, the only node that
     * knows the client, so the leader does not route the command again.
     *
     * @param command the command, exactly as it should be written to the log
     * @param origin the tag by which the follower recognizes the write in the log; null for no tag
     * @param rank see {@link ClientRequest#rank}
     */
    void submitRouted(Command command, @Nullable CommandOrigin origin, long rank);

    /** Ends the current batch of commands and passes the batch on for execution. */
    void flush();

    /**
     * Reports that the client has disconnected. Its blocked commands are cancelled; its writes that are already in the
     * log still take effect.
     */
    void closed();

    /** Whether the client has no command in progress. */
    boolean isIdle();

    /** Returns the highest log index that a reply to this client has reflected. Thread-safe. */
    long highestIndexShown();
}
