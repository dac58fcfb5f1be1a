package dev.huck.raft.api;

import org.jspecify.annotations.Nullable;

/**
 * The client connection that a command came from. Known only while the command is routed, on the node that the client is
 * connected to: replicated code runs on every node, and can't depend on it. Nor can what writes the reply of a write: the client
 * may be connected to a node that forwards its commands.
 */
public interface Caller {
    /** Nobody: what the replicated pass sees. */
    Caller NONE = new Caller() {};

    /**
     * The client's address.
     *
     * @return host:port, or another text for logs; empty if unknown
     */
    default String remote() {
        return "";
    }

    /**
     * The name that the client has given itself, as with {@code CLIENT SETNAME}.
     *
     * @return the name; empty for none
     */
    default String name() {
        return "";
    }

    /**
     * The version of RESP that the client reads.
     *
     * @return 2 or 3
     */
    default int protocol() {
        return 2;
    }

    /**
     * The database that the client has chosen with {@code SELECT}. A write has to carry it in its arguments: see {@link
     * Applier#replace}.
     *
     * @return from 0 to one less than {@link Machine#databases}
     */
    default int database() {
        return 0;
    }

    /**
     * Whether the client subscribes to a channel or a pattern, by the commands that have been answered so far. Only with RESP3 can
     * such a client send a machine's commands.
     *
     * @return true if it gets published messages
     */
    default boolean subscribes() {
        return false;
    }

    /**
     * The last log entry that this node has applied.
     *
     * @return its index
     */
    default long appliedIndex() {
        return 0;
    }

    /**
     * The version of the machine's commands that is in use, as far as this node knows. See {@link Machine#versions}.
     *
     * @return the version; 0 if it does not know yet, as after its start
     */
    default int version() {
        return 0;
    }

    /**
     * Why the client may not run a command. For machines that execute commands which they have collected before, or which are
     * part of another one: the node itself only checks what a client sends.
     *
     * @param command the command
     * @return the error; null if it may
     */
    default @Nullable String refusal(Command command) {
        return null;
    }

    /**
     * The client's user, if its rights are limited. For a command whose parts are only known when it is applied, such as a script:
     * {@linkplain Applier#replace replace} it by one that has this name as an argument and the flag {@code internal}, so that no
     * such user can send it, and ask {@link WriteContext#permission} for each part.
     *
     * @return the name, with one character for each of its bytes; null if the client may do everything
     */
    default @Nullable String limitedUser() {
        return null;
    }

    /**
     * Sends a write of the machine's own, for what only this node knows: the size of its heap, for instance. The node sends it at
     * once, like a client with all rights, and drops the reply. It usually reaches the log before the command that is being routed,
     * but it may also be lost.
     *
     * @param write goes to {@link Machine#command} before this returns
     */
    default void propose(Command write) {}

    /**
     * An object of the machine's own that belongs to the connection, such as commands that it has
     * collected. It is dropped when the client leaves or resets its connection.
     *
     * @return what was last attached; null for nothing
     */
    default @Nullable Object attachment() {
        return null;
    }

    /**
     * Replaces the {@linkplain #attachment attachment}.
     *
     * @param value null for nothing
     */
    default void attach(@Nullable Object value) {
        throw new IllegalStateException("only while a command is routed");
    }

    /**
     * Says how much memory the {@linkplain #attachment attachment} takes. All clients' together may use half of the node's memory
     * budget, so that there is room for commands in progress. It counts until null is attached, or the client leaves.
     *
     * @param bytes in place of what was said before
     * @return false if that is too much: then what was said before still counts, and the machine should not keep more
     */
    default boolean holds(long bytes) {
        return true;
    }
}
