package dev.huck.raft.api;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The client connection that a command came from. It is known only while the command is routed, on the node that the
 * client is connected to. Replicated code runs on every node, so it can't depend on the caller. Nor can the code that
 * writes a write command's reply, because the client may be connected to a node that forwards its commands.
 */
public interface Caller {
    /** The absence of a caller, which is what a command sees while it is applied from the log. */
    Caller NONE = new Caller() {};

    /**
     * An {@linkplain #attachment attachment} that holds a client's transaction. The node shows it in {@code CLIENT LIST}
     * and {@code INFO}, and counts a queued command only when it {@linkplain WriteContext#ranInTransaction runs}. The
     * methods may be called from any thread, and may return outdated values there.
     */
    interface Transaction {
        /**
         * The number of queued commands.
         *
         * @return the number; -1 before {@code MULTI}
         */
        int queuedCommands();

        /**
         * The number of watched keys.
         *
         * @return the number
         */
        int watchedKeys();
    }

    /**
     * The client's address.
     *
     * @return host:port, or another text for logs; empty if unknown
     */
    default String remote() {
        return "";
    }

    /**
     * The name that the client has set for its connection, as with {@code CLIENT SETNAME}.
     *
     * @return the name; empty for none
     */
    default String name() {
        return "";
    }

    /**
     * The user as which the client is authenticated.
     *
     * @return the user's name; {@code default} for a client that has not logged in, and for a {@link Node#client}
     */
    default String user() {
        return "default";
    }

    /**
     * The version of RESP that the client has negotiated.
     *
     * @return 2 or 3
     */
    default int protocol() {
        return 2;
    }

    /**
     * The group to which the client has sent the command. A {@linkplain Applier#takeOver takeover} needs it, because its
     * handler runs on the client's node, which may have no replica of the group.
     *
     * @return the group's name
     */
    default String group() {
        return Groups.DEFAULT;
    }

    /**
     * Whether the client has reached this shard through the shard's own port, and so takes it for a master of a Redis Cluster.
     *
     * @return false at any other port, and if the port's node has no replica of the shard
     */
    default boolean isAtShardPort() {
        return false;
    }

    /**
     * The database that the client has chosen with {@code SELECT}. A write command must carry the database number in
     * its arguments; see {@link Applier#replace}.
     *
     * @return from 0 to one less than {@link Machine#databases}
     */
    default int database() {
        return 0;
    }

    /**
     * Whether the client is subscribed to a channel or a pattern, according to the commands answered so far. A
     * subscribed client can send state machine commands only if it uses RESP3.
     *
     * @return true if the client receives published messages
     */
    default boolean subscribes() {
        return false;
    }

    /**
     * The index of the last log entry that this node has applied.
     *
     * @return the log index
     */
    default long appliedIndex() {
        return 0;
    }

    /**
     * The version of the state machine's commands that the cluster uses, as far as this node knows. See
     * {@link Machine#versions}.
     *
     * @return the version; 0 if the node does not know it yet, as just after startup
     */
    default int version() {
        return 0;
    }

    /**
     * Checks whether the client is permitted to run a command. The node checks only the commands that a client sends,
     * so a state machine calls this for commands that it has queued or that are nested in another command.
     *
     * @param command the command
     * @return the error message; null if the client may run the command
     */
    default @Nullable String refusal(Command command) {
        return null;
    }

    /**
     * The name of the client's user, if that user's permissions are restricted. Use it for a command whose nested
     * commands are known only when it is applied, such as a script: {@linkplain Applier#replace replace} the command by
     * one that has this name as an argument and the flag {@code internal}, so that restricted users can't send it
     * directly, and call {@link WriteContext#permission} for each nested command.
     *
     * <p>Only the log of the group {@link Groups#DEFAULT} has the users. In any other group the name is therefore followed
     * by a space and the user's rules, without passwords. Pass the whole text on, and show only its first word.
     *
     * @return the text, with one character for each of its bytes; null if the client has all permissions
     */
    default @Nullable String limitedUser() {
        return null;
    }

    /**
     * Whether the client's user may read and write all keys. The node checks only the keys that a command names, so a
     * state machine calls this method for a command that reaches other keys.
     *
     * @return false if ACL key patterns restrict the user
     */
    default boolean mayUseAllKeys() {
        return true;
    }

    /**
     * Whether the client's user could still run a command if that command also reached all keys with a prefix. Unlike
     * {@link #refusal}, this method records no denial.
     *
     * @param command a command of the state machine
     * @param prefix the prefix, as in {@link CommandSpec#keyPrefixes(java.util.function.Function)}
     * @return false if the user's rules for that command leave out a key with the prefix
     */
    default boolean mayUseAllKeys(Command command, String prefix) {
        return true;
    }

    /**
     * Submits a write on the state machine's behalf, to replicate a fact that only this node knows, such as the size of
     * its heap. The node sends the write at once, with all permissions, and discards the reply. The write usually
     * reaches the log before the command that is being routed, but it may also be lost. It is never redirected.
     *
     * @param write the write command; passed to {@link Machine#command} before this method returns
     */
    default void propose(Command write) {}

    /**
     * Runs {@code INFO} on the client's node, so that a state machine can put the text into a command for the log. May
     * be called during a {@linkplain Applier#prepare preparation}. The client's permissions are not checked.
     *
     * @param sections the arguments of {@code INFO}
     * @return completed with the node's reply; by default with an error
     */
    default CompletionStage<Result> info(List<String> sections) {
        return CompletableFuture.completedFuture(new Result.Error("ERR INFO needs a client's connection"));
    }

    /**
     * The object that the state machine has attached to this connection, such as the queued commands of a transaction.
     * The attachment is dropped when the client disconnects or resets its connection.
     *
     * @return the object last attached; null if there is none
     */
    default @Nullable Object attachment() {
        return null;
    }

    /**
     * Replaces the {@linkplain #attachment attachment}.
     *
     * @param value the new attachment; null removes the attachment
     */
    default void attach(@Nullable Object value) {
        throw new IllegalStateException("allowed only while a command is being routed");
    }

    /**
     * Declares how much memory the {@linkplain #attachment attachment} uses. The attachments of all clients together
     * may use half of the node's memory budget, which leaves the rest for commands in progress. The amount is counted
     * until null is attached or the client disconnects.
     *
     * @param bytes the attachment's size, which replaces the size declared before
     * @return false if that size would exceed the limit: then the previous size still counts, and the state machine
     *     should not enlarge the attachment
     */
    default boolean holds(long bytes) {
        return true;
    }
}
