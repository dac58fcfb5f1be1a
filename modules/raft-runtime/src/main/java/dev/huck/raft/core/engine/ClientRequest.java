package dev.huck.raft.core.engine;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.core.model.entry.CommandOrigin;
import org.jspecify.annotations.Nullable;

/** The view that the {@link Replicator} has of a client's command while the command is being replicated. */
public interface ClientRequest {
    /** The {@link #rank} of a command that can't block. */
    long NO_RANK = 0;

    /** The {@link #rank} of a blocking command that has not blocked yet. */
    long LAST_RANK = Long.MAX_VALUE;

    /** Whether the command is a write, which goes into the log. Otherwise the command is a read. */
    boolean isWrite();

    /** Returns the command; null once the request is answered. */
    @Nullable
    Command command();

    /** Returns the consistency level of a read; null for a write. */
    @Nullable
    Consistency consistency();

    /** Returns the index that must be applied before this read runs, at any consistency level. */
    long minIndex();

    /** Returns the memory that the request uses, in bytes. */
    long cost();

    /** Returns the number of the request's connection, which is unique until the node restarts. */
    long connection();

    /**
     * Returns the only term in which this node, as the leader, may replicate the request; 0 if any term is allowed.
     * Forwarded requests and the requests of leader tasks have a term.
     */
    long term();

    /**
     * Returns the tag by which the client's node recognizes a forwarded write in the log; null if the write has no tag.
     */
    default @Nullable CommandOrigin origin() {
        return null;
    }

    /**
     * Returns the priority among blocking commands. For a write that was blocked under an earlier leader, the rank is
     * the packed log position that the write had then.
     */
    default long rank() {
        return NO_RANK;
    }

    /** Whether this node forwards the request to the leader. */
    boolean isForwarded();

    /**
     * Removes the command from this request, in order to forward the command.
     *
     * @return the command; null if it was already removed
     */
    @Nullable
    Command takeOutgoing();

    /**
     * Whether the request may be {@linkplain ReplicatedMachine#returnRequests returned to the server} if no leader can accept
     * it at the moment.
     *
     * @return false if the request must fail instead
     */
    default boolean mayReturn() {
        return false;
    }

    /**
     * Whether all returned requests of the same connection were submitted again before this request. If not, this
     * request must be returned too, so that it does not overtake them.
     *
     * @return true if the replicator may accept the request
     */
    default boolean isInOrder() {
        return true;
    }

    /**
     * Announces that this request is being returned to the server. Later requests of its connection then stop being
     * {@linkplain #isInOrder in order}.
     */
    default void willReturn() {}
}
