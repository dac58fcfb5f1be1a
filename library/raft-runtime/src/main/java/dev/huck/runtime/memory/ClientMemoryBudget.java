package dev.huck.runtime.memory;

import dev.huck.common.SharedBudget;

/**
 * Limits the memory, over all connections of a node, for clients' commands until they are answered, and for replies
 * that wait for earlier replies to be sent. Replies being sent are limited by the transport. Thread-safe.
 */
public final class ClientMemoryBudget extends SharedBudget {
    /** The maximum memory that one connection may use before the node stops reading from it. */
    public static final long MAX_CONNECTION_BYTES = 16L << 20;

    private final SharedBudget replies;
    private final SharedBudget messages;

    public ClientMemoryBudget(long limit) {
        super(limit);
        replies = new SharedBudget(limit);
        messages = new SharedBudget(limit / 2);
    }

    private ClientMemoryBudget(ClientMemoryBudget whole) {
        super(whole);
        replies = new SharedBudget(whole.replies) {};
        messages = new SharedBudget(whole.messages) {};
    }

    /** Returns the separate budget for long replies on their way from a group to another node or to a client's router. */
    public SharedBudget replies() {
        return replies;
    }

    /** Returns the separate budget for published messages that are not yet delivered, which never causes a refusal. */
    public SharedBudget messages() {
        return messages;
    }

    /** Releases all that a replica's view has counted. */
    public void close() {
        closeView();
        replies.closeView();
        messages.closeView();
    }

    /** Returns a view for a replica, which may stop while it has unanswered commands. */
    public ClientMemoryBudget newView() {
        return new ClientMemoryBudget(this);
    }

    /** @return bytes that one connection may hold; it takes several connections to use up the budget */
    public long connectionLimit() {
        return Math.min(MAX_CONNECTION_BYTES, limit() / 4);
    }

    /**
     * Like {@link #account}, for memory that clients may retain for as long as they like. Leaves half of the budget to
     * commands in progress.
     *
     * @param before bytes held before, as passed in the last call
     * @param now bytes held now; counted whatever the result is
     * @return false if the connection holds more than before and the total exceeds half of the limit
     */
    public boolean accountRetained(long before, long now) {
        return account(before, now, limit() / 2);
    }

    /**
     * Like {@link #account}, for replies that can't be refused: rejection errors, and the transport's own replies.
     * These may exceed the limit by an eighth; beyond that, the connection has to be closed.
     *
     * @param before bytes held before, as passed in the last call
     * @param now bytes held now; counted whatever the result is
     * @return false if the connection holds more than before and the total exceeds the limit by more than an eighth
     */
    public boolean accountWithReserve(long before, long now) {
        return account(before, now, limit() + limit() / 8);
    }
}
