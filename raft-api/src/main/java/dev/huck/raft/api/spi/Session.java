package dev.huck.raft.api.spi;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.internal.Redis;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The engine's side of a client connection, which receives the client's commands in order. It is unrelated to
 * exactly-once sessions. Methods are called by one thread at a time, the connection's thread; none blocks.
 */
public interface Session {

    /**
     * Submits a command. Its reply is written after those of all earlier commands. The engine checks the client's
     * rights, and answers {@code AUTH} if the transport has no {@linkplain Transport#commands such command}.
     *
     * @param command the command
     */
    void submit(Command command);

    /**
     * Submits a reply that the transport produces itself, so that the reply is sent in order with the engine's replies.
     *
     * @param respond writes exactly one reply; runs on the calling thread or on the engine's thread
     */
    void reply(Consumer<ReplySink> respond);

    /**
     * Like {@link #reply}, but first asks the other members' transports to {@linkplain Transport#answerPeer answer} a
     * command, such as {@code CLIENT LIST}. A member that does not answer within a short timeout is left out.
     *
     * @param command the command
     * @param respond writes exactly one reply, given the members' answers; by default there are none
     */
    default void replyAfterAskingPeers(Command command, BiConsumer<List<String>, Reply> respond) {
        reply(sink -> respond.accept(List.of(), sink));
    }

    /**
     * Whether the engine or the state machine has such a command. For transports that handle some commands specially.
     *
     * @param command the command; it is not executed
     * @return false if {@link #submit} would reject it as unknown
     */
    default boolean knows(Command command) {
        return true;
    }

    /**
     * Whether a command may change data or send messages to other clients. For transports that delay such commands, as
     * {@code CLIENT PAUSE WRITE} does.
     *
     * @param command the command; it is not executed
     * @return true by default
     */
    default boolean writes(Command command) {
        return true;
    }

    /**
     * Whether a command must wait because the node is still starting. The transport then holds back the command and
     * the client's later commands, and asks again a little later. {@link #submit} rejects such a command with
     * {@code LOADING}.
     *
     * @param command a command of the engine or of the transport; it is not executed
     * @return false by default
     */
    default boolean mustWaitForStartup(Command command) {
        return false;
    }

    /**
     * Whether a command of the engine has the flag {@code while_full}. For transports that admit administrators beyond
     * the connection limit, so that they can diagnose the overload and close connections. Their permissions are checked
     * as usual.
     *
     * @param command the command; it is not executed
     * @return false by default
     */
    default boolean servesWhileFull(Command command) {
        return false;
    }

    /**
     * Authenticates the client, as {@code AUTH} does. The login applies from the next command on. If the engine
     * throttles failed logins, it pauses reading and delays the transport's next reply.
     *
     * @param user the user; null if the client sent only a password
     * @param password the password; never logged
     * @return null if the client is now logged in as that user; else the error message. By default there are no
     *     passwords: the user {@code default} is accepted with any password
     */
    default @Nullable String login(@Nullable String user, byte[] password) {
        if (user == null) {
            return "ERR AUTH <password> called without any password configured for the default user."
                    + " Are you sure your configuration is correct?";
        }
        return user.equals("default") ? null : "WRONGPASS invalid username-password pair or user is disabled.";
    }

    /**
     * Whether the client is authenticated and may send commands. Before that, a transport accepts only short commands.
     *
     * @return false if the client has to log in first; true by default
     */
    default boolean isLoggedIn() {
        return true;
    }

    /**
     * The name of the client's user.
     *
     * @return {@code default} until the client has logged in as another user
     */
    default String user() {
        return "default";
    }

    /**
     * Checks whether the client is permitted to use a command that the transport answers itself. The engine knows such
     * commands from {@link Transport#commands}, and permits those with the flag {@code no_auth} to every client.
     *
     * @param command the command, which is valid
     * @return the error message; null if the command is permitted, which is the default
     */
    default @Nullable String refusal(Command command) {
        return null;
    }

    /**
     * Whether the client is waiting for the reply to a command. Such a client does not count as idle, however long the
     * reply takes. May be called from any thread.
     *
     * @return false by default
     */
    default boolean isBusy() {
        return false;
    }

    /**
     * Whether the client is blocked in a blocking command. May be called from any thread.
     *
     * @return false by default
     */
    default boolean isBlocked() {
        return false;
    }

    /**
     * Unblocks another client, as {@code CLIENT UNBLOCK} does, in order with this client's commands. The reply is 1, or
     * 0 if the other client is not blocked.
     *
     * @param other the other client's session
     * @param withError whether the blocked command is answered with an error, rather than as if its timeout had expired
     */
    default void unblock(Session other, boolean withError) {
        reply(sink -> sink.integer(0));
    }

    /**
     * Whether the connection receives messages besides replies, such as pub/sub messages.
     *
     * @return false by default
     */
    default boolean listens() {
        return false;
    }

    /**
     * Whether the connection has a pub/sub subscription. The answer is exact inside the function of {@link #reply}.
     *
     * @return false by default
     */
    default boolean isSubscribed() {
        return false;
    }

    /**
     * Turns the tracking of the keys that the client caches on or off, or changes its options, and replies with OK or an
     * error. An invalidation follows every reply that it makes obsolete. {@link #reset} turns tracking off.
     *
     * @param options the options for the following commands; null for off
     * @return false if the reply is an error and nothing has changed; by default, tracking can only be off
     */
    default boolean track(@Nullable TrackingOptions options) {
        if (options == null) {
            reply(ReplySink::ok);
        } else {
            reply(sink -> sink.error("ERR client side caching is not supported: CLIENT TRACKING can only be OFF"));
        }
        return options == null;
    }

    /**
     * Says whether the client may cache the replies to its following commands while tracking is on.
     *
     * @param isCacheable false if the keys of those commands need not be tracked; initially true
     */
    default void setCacheable(boolean isCacheable) {}

    /**
     * Whether a command that the transport would answer itself must be submitted instead, because the client's commands
     * are being queued for a transaction.
     *
     * @param command the command; it is not executed
     * @return false by default
     */
    default boolean collects(Command command) {
        return false;
    }

    /**
     * Chooses the database for the client's later commands.
     *
     * @param database the database's number
     * @return false if there is no such database; by default there is only 0
     * @throws dev.huck.raft.api.CommandException if the cluster has shards, and the number is not 0
     */
    default boolean select(int database) {
        return database == 0;
    }

    /**
     * The database that the client has chosen. May be called from any thread.
     *
     * @return the database's number
     */
    default int database() {
        return 0;
    }

    /**
     * Reports, for statistics, that an error is being sent to the client. Called by the thread that flushes replies.
     *
     * @param code the error's first word, such as {@code WRONGTYPE}
     */
    default void sentError(String code) {}

    /**
     * Reports, for statistics and {@code MONITOR}, that the transport has handled a command itself.
     *
     * @param command the command
     * @param nanos how long the command took
     * @param error the error reply; null if the command succeeded
     */
    default void handled(Command command, long nanos, @Nullable String error) {}

    /**
     * Whether a user exists.
     *
     * @param name the user's name
     * @return by default, true only for {@code default}
     */
    default boolean hasUser(String name) {
        return name.equals("default");
    }

    /**
     * The Redis version to report to the client.
     *
     * @return a version such as {@code 7.2.0}
     */
    default String redisVersion() {
        return Redis.VERSION;
    }

    /**
     * Sets whether the client's following reads leave the access times of keys unchanged, as {@code CLIENT NO-TOUCH}
     * does.
     *
     * @param isOn the new setting
     */
    default void noTouch(boolean isOn) {}

    /**
     * The engine's part of the client's line in {@code CLIENT LIST}. May be called from any thread.
     *
     * @return a client without subscriptions or a transaction by default
     */
    default SessionDetails details() {
        return SessionDetails.NONE;
    }

    /** Resets the connection's settings to their initial values, and its user to {@code default}. */
    default void reset() {}

    /** Ends a batch: commands submitted since the last flush may be processed together. Called once per socket read. */
    void flush();

    /** Called when the client has read enough for {@link ClientConnection#isWritable} to be true again. */
    default void writable() {}

    /**
     * Called when the client has half-closed the connection: it sends no more commands, but may still read replies. A
     * blocked command of this client is cancelled, because a half-closed client can't be distinguished from a client
     * that has gone; the engine then closes the connection. A transport that has paused reading calls this method as soon as
     * it knows, and may then submit the commands that were waiting, and call this method again.
     */
    default void inputEnded() {}

    /** Called when the client has disconnected. Commands already submitted may still take effect. */
    void closed();
}
