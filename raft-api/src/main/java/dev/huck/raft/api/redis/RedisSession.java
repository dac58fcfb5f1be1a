package dev.huck.raft.api.redis;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.raft.api.spi.Session;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The further methods of a {@link Session}, for a transport that answers Redis's {@code CLIENT}, {@code HELLO} and {@code SELECT}. */
public interface RedisSession extends Session {
    /**
     * Returns these methods of a session.
     *
     * @param session as the node has passed it
     * @return the same object
     */
    static RedisSession of(Session session) {
        return (RedisSession) session;
    }

    /**
     * Like {@link #reply}, but first asks the other members' transports to {@linkplain dev.huck.raft.api.spi.Transport#answerPeer answer} a
     * command, such as {@code CLIENT LIST}. A member that does not answer within a short timeout is left out.
     *
     * @param command the command
     * @param respond writes exactly one reply, given the members' answers
     */
    void replyAfterAskingPeers(Command command, BiConsumer<List<String>, Reply> respond);

    /**
     * Whether the engine or the state machine has such a command. For transports that handle some commands specially.
     *
     * @param command the command; it is not executed
     * @return false if {@link #submit} would reject it as unknown
     */
    boolean knows(Command command);

    /**
     * Whether a command may change data or send messages to other clients. For transports that delay such commands, as
     * {@code CLIENT PAUSE WRITE} does.
     *
     * @param command the command; it is not executed
     * @return the answer at this moment
     */
    boolean writes(Command command);

    /**
     * Whether a command of the engine has the flag {@code while_full}. For transports that admit administrators beyond
     * the connection limit, so that they can diagnose the overload and close connections. Their permissions are checked
     * as usual.
     *
     * @param command the command; it is not executed
     * @return the answer at this moment
     */
    boolean servesWhileFull(Command command);

    /**
     * Whether the client is waiting for the reply to a command. Such a client does not count as idle, however long the
     * reply takes. May be called from any thread.
     *
     * @return the answer at this moment
     */
    boolean isBusy();

    /**
     * Whether the client is blocked in a blocking command. May be called from any thread.
     *
     * @return the answer at this moment
     */
    boolean isBlocked();

    /**
     * Unblocks another client, as {@code CLIENT UNBLOCK} does, in order with this client's commands. The reply is 1, or
     * 0 if the other client is not blocked.
     *
     * @param other the other client's session
     * @param withError whether the blocked command is answered with an error, rather than as if its timeout had expired
     */
    void unblock(Session other, boolean withError);

    /**
     * Whether the connection receives messages besides replies, such as pub/sub messages.
     *
     * @return the answer at this moment
     */
    boolean listens();

    /**
     * Whether the connection has a pub/sub subscription. The answer is exact inside the function of {@link #reply}.
     *
     * @return the answer at this moment
     */
    boolean isSubscribed();

    /**
     * Turns the tracking of the keys that the client caches on or off, or changes its options, and replies with OK or an
     * error. An invalidation follows every reply that it makes obsolete. {@link #reset} turns tracking off.
     *
     * @param options the options for the following commands; null for off
     * @return false if the reply is an error and nothing has changed
     */
    boolean track(@Nullable TrackingOptions options);

    /**
     * Says whether the client may cache the replies to its following commands while tracking is on.
     *
     * @param isCacheable false if the keys of those commands need not be tracked; initially true
     */
    void setCacheable(boolean isCacheable);

    /**
     * Whether a command that the transport would answer itself must be submitted instead, because the client's commands
     * are being queued for a transaction.
     *
     * @param command the command; it is not executed
     * @return the answer at this moment
     */
    boolean collects(Command command);

    /**
     * Chooses the database for the client's later commands.
     *
     * @param database the database's number
     * @return false if there is no such database
     * @throws dev.huck.raft.api.CommandException if the cluster has shards, and the number is not 0
     */
    boolean select(int database);

    /**
     * The database that the client has chosen. May be called from any thread.
     *
     * @return the database's number
     */
    int database();

    /**
     * Reports, for statistics, that an error is being sent to the client. Called by the thread that flushes replies.
     *
     * @param code the error's first word, such as {@code WRONGTYPE}
     */
    void sentError(String code);

    /**
     * Reports, for statistics and {@code MONITOR}, that the transport has handled a command itself.
     *
     * @param command the command
     * @param nanos how long the command took
     * @param error the error reply; null if the command succeeded
     */
    void handled(Command command, long nanos, @Nullable String error);

    /**
     * Whether a user exists.
     *
     * @param name the user's name
     * @return true if so
     */
    boolean hasUser(String name);

    /**
     * The Redis version to report to the client.
     *
     * @return a version such as {@code 7.2.0}
     */
    String redisVersion();

    /**
     * Sets whether the client's following reads leave the access times of keys unchanged, as {@code CLIENT NO-TOUCH}
     * does.
     *
     * @param isOn the new setting
     */
    void noTouch(boolean isOn);

    /**
     * The engine's part of the client's line in {@code CLIENT LIST}. May be called from any thread.
     *
     * @return the details
     */
    Details details();

    /** Resets the connection's settings to their initial values, and its user to {@code default}. */
    void reset();

    /** The other members' transports. */
    @FunctionalInterface
    interface Peers {
        /**
         * Asks them to {@linkplain dev.huck.raft.api.spi.Transport#answerPeer answer} a command.
         *
         * @param command the command
         * @return the answers of the members that answer within a short timeout
         */
        CompletionStage<List<String>> ask(Command command);
    }

    /**
     * The number of the cluster's other members.
     *
     * @return the number
     */
    int peerCount();

    /**
     * Like {@link #replyAfterAskingPeers}, with any number of questions.
     *
     * @param command the client's command
     * @param query starts once the earlier commands are answered; its result writes exactly one reply
     */
    void replyAfterQuery(Command command, Function<Peers, CompletionStage<Consumer<Reply>>> query);

    /**
     * The state that the engine keeps for a client, as {@code CLIENT LIST} shows it.
     *
     * @param channels the number of subscribed channels
     * @param patterns the number of subscribed patterns
     * @param shardChannels the number of subscribed shard channels
     * @param isMonitor whether the client has sent {@code MONITOR}
     * @param isNoTouch whether {@code CLIENT NO-TOUCH} is on
     * @param queuedCommands the number of commands in the open transaction; -1 without one
     * @param watchedKeys the number of watched keys
     * @param transactionBytes the memory of the queued commands and watched keys
     * @param commandBytes the memory of the commands in progress
     */
    record Details(
            int channels,
            int patterns,
            int shardChannels,
            boolean isMonitor,
            boolean isNoTouch,
            int queuedCommands,
            int watchedKeys,
            long transactionBytes,
            long commandBytes) {
        /** The details of a client that has just connected. */
        public static final Details NONE = new Details(0, 0, 0, false, false, -1, 0, 0, 0);

        /**
         * Whether the client has a subscription of any type.
         *
         * @return false for a client that only monitors
         */
        public boolean isSubscriber() {
            return channels + patterns + shardChannels > 0;
        }
    }

    /**
     * Says which changes of keys a caching client is notified of, and how. See {@link RedisSession#track}.
     *
     * @param prefixes the client is notified of all keys that start with one of these prefixes, which must not overlap;
     *     empty to notify the client once of each key that it has read
     * @param noLoop whether the client's own changes are left out
     * @param writer sends the notifications
     */
    record TrackingOptions(List<byte[]> prefixes, boolean noLoop, InvalidationWriter writer) {
        /** Sends invalidation messages in the transport's protocol. */
        @FunctionalInterface
        public interface InvalidationWriter {
            /**
             * Sends one message. Called on the engine's thread, between two replies; must not block.
             *
             * @param sink the sink of the caching client's connection, which the engine flushes
             * @param keys the keys that the client must drop from its cache; null for all keys
             */
            void write(ReplySink sink, @Nullable List<byte[]> keys);
        }
    }
}
