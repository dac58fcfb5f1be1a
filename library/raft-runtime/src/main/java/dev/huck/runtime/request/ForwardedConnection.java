package dev.huck.runtime.request;

import dev.huck.common.SharedBudget;
import dev.huck.raft.api.spi.ClientConnection;

/** The connection through which the leader replies to a client that is connected to a follower. */
public interface ForwardedConnection extends ClientConnection {

    /**
     * Notifies the follower that the client's oldest unanswered command is blocked, possibly for a long time. May be
     * called repeatedly.
     *
     * @param command the blocked command's log index and ordinal, packed into one number
     */
    void notifyBlocked(long command);

    /** Makes long replies count against a budget of the node until they are sent. Called before the first command. */
    default void limitReplies(SharedBudget budget) {}
}
