package dev.huck.runtime.request;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.runtime.entry.CommandOrigin;
import org.jspecify.annotations.Nullable;

/** The view that the event loop has of a client's command while the command is being replicated. */
public interface ClientRequest {
    /** The {@link #rank} of a command that can't block. */
    long NO_RANK = 0;

    /** The {@link #rank} of a blocking command that has not blocked yet. */
    long LAST_RANK = Long.MAX_VALUE;

    /** Whether the command is a write, which goes into the log. Otherwise the command is a read. */
    default boolean isWrite() {
        return consistency() == null;
    }

    /** Returns the command; null once the request is answered. */
    @Nullable
    Command command();

    /** Returns the consistency level of a read; null for a write. */
    default @Nullable Consistency consistency() {
        return null;
    }

    /** Returns the index that must be applied before this read runs, at any consistency level. */
    default long minIndex() {
        return 0;
    }

    /** Returns the memory that the request is charged on this node, in bytes. */
    default long cost() {
        return 0;
    }

    /** Returns the number of the request's connection, which is unique until the node restarts; 0 for none. */
    default long connection() {
        return 0;
    }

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
    default boolean isForwarded() {
        return false;
    }

    /**
     * Whether the leader only appends this forwarded write to the log, and replies only if it can't. This node answers the client when it
     * applies the write.
     */
    default boolean isAppended() {
        return false;
    }

    /** Whether this node has applied this {@linkplain #isAppended appended} write. */
    default boolean isApplied() {
        return false;
    }

    /**
     * Removes the command from this request, in order to forward the command.
     *
     * @return the command; null if it was already removed
     */
    default @Nullable Command takeOutgoing() {
        return null;
    }

    /**
     * Whether the request may be {@linkplain RequestOutcomes#returnRequests returned} if no leader can accept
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
     * @return true if the event loop may accept the request
     */
    default boolean isInOrder() {
        return true;
    }

    /**
     * Announces that this request is being returned. Later requests of its connection then stop being
     * {@linkplain #isInOrder in order}.
     */
    default void willReturn() {}
}
