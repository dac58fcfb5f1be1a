package dev.huck.raft.api.redis;

import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Machine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * For a {@link Machine} that behaves as Redis does, with transactions, databases, replicated settings or followers.
 */
public interface RedisHooks {
    /** The Redis version that a node reports unless its state machine names another. */
    String DEFAULT_VERSION = "7.2.0";

    /** The hooks of a state machine that has none. */
    RedisHooks NONE = new RedisHooks() {};

    /**
     * Finds a state machine's hooks.
     *
     * @param machine any state machine
     * @return its {@linkplain Machine#capability capability}, or else {@link #NONE}
     */
    static RedisHooks of(Machine machine) {
        return machine.capability(RedisHooks.class).orElse(NONE);
    }

    /**
     * Called when the node has refused a command, whether built-in or the state machine's, because the client is not
     * permitted to run it. A state machine that queues commands for a transaction should mark the transaction as
     * failed. Called instead of {@link Machine#command}, at the point where the command would have been routed.
     *
     * @param caller the client's connection
     */
    default void refused(Caller caller) {}

    /**
     * Lets the state machine intercept a built-in command, which the node or its transport would answer itself. A state
     * machine that queues commands for a transaction uses this to queue built-in commands too. Called only while an
     * object is {@linkplain RedisCaller#attach attached} to the connection, and not for commands with the flag
     * {@code never_queued}, such as {@code QUIT} and {@code RESET}.
     *
     * @param caller the client's connection
     * @param command the command
     * @return true to receive the command through {@link Machine#command}; false, the default, to let the node answer it at
     *     once
     * @throws CommandException to reject the command
     */
    default boolean takes(Caller caller, Command command) {
        return false;
    }

    /**
     * How many databases a client can choose from with {@code SELECT}. {@link RedisCaller#database} returns the client's
     * choice. May be called on any thread.
     *
     * @return 1 by default
     */
    default int databases() {
        return 1;
    }

    /**
     * Called when the node answers a command itself for a client in a database other than 0, so that the state machine also
     * learns of clients that send it no command. Called on the connection's thread, so it must not access replicated data.
     *
     * @param caller the client's connection
     * @param database the client's database
     * @param command the name of the command, such as {@code select} or {@code publish}
     */
    default void databaseUsed(Caller caller, int database, String command) {}

    /**
     * Returns the settings that are part of the replicated data, and therefore equal on every node. {@code CONFIG GET}
     * shows them beside the node's settings. {@code CONFIG SET} of such settings is converted into the write
     * {@code config-set name value …}, which the state machine must declare. May be called on any thread.
     *
     * @return each name in lower case with its value; none by default
     */
    default Map<String, String> settings() {
        return Map.of();
    }

    /**
     * Ends pub/sub, as when the data has moved to another cluster, whose messages a subscriber here would miss. While there is an
     * error, the node disconnects its subscribers, and refuses to subscribe and to publish. Called on the state machine's thread
     * after each batch of commands, so return a stored value.
     *
     * @return the error reply; null, the default, while clients may use pub/sub
     */
    default @Nullable String pubSubRefusal() {
        return null;
    }

    /**
     * Resets the counters that {@link Machine#info} reports, for {@code CONFIG RESETSTAT}. Called on the state machine's thread
     * of one node, so it must not change replicated state.
     */
    default void resetStatistics() {}

    /**
     * Describes the stream that servers outside the cluster follow. May be called on any thread.
     *
     * @return null, the default, while the state machine keeps no such stream
     */
    default @Nullable ReplicationInfo replication() {
        return null;
    }

    /**
     * The Redis version that {@code INFO} and {@code HELLO} report, from which clients decide which commands they can
     * use. May be called from any thread.
     *
     * @param inUse the {@linkplain Machine#versions command version} that the cluster uses; 0 if the node does not know it yet
     * @return a version such as {@code 7.2.0}, which is the default
     */
    default String redisVersion(int inUse) {
        return DEFAULT_VERSION;
    }

    /**
     * Announces several reads that will soon run, so that the state machine can load their data into the processor's cache
     * at the same time. Called on the state machine's thread; must neither change the state nor throw.
     *
     * @param reads the commands, whose arguments may be invalid; the list is valid only during the call
     */
    default void prefetch(List<Command> reads) {}

    /**
     * The stream of changes that a state machine sends to servers outside the cluster, as a Redis master does. {@code INFO replication}
     * and {@code ROLE} then show this offset and these servers, and {@code WAIT} counts the servers.
     *
     * @param id the replication ID
     * @param offset the stream's length after the last applied write
     * @param followers the servers that are connected to this replica
     * @param requestAcknowledgements makes the servers report their offsets soon; must not block
     */
    record ReplicationInfo(String id, long offset, List<Follower> followers, Runnable requestAcknowledgements) {
        /**
         * Creates the description, with a copy of the list.
         *
         * @param id the replication ID
         * @param offset the stream's length after the last applied write
         * @param followers the servers that are connected to this replica
         * @param requestAcknowledgements makes the servers report their offsets soon; must not block
         */
        public ReplicationInfo {
            followers = List.copyOf(followers);
        }

        /**
         * A server that follows the stream.
         *
         * @param host its host
         * @param port the port at which it serves clients
         * @param offset the offset that it has last reported; 0 while it loads a dump
         * @param lag the time since that report
         */
        public record Follower(String host, int port, long offset, Duration lag) {}
    }
}
