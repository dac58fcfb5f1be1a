package dev.huck.raft.api;

import dev.huck.raft.api.command.KeySpec;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a state machine provides so that it can be sharded; see {@link Options.Builder#shards}. Each
 * shard is a group with its own instance of the state machine, and gets the commands whose {@linkplain KeySpec keys} are in
 * its hash slots. The default group has no keys. It holds the shared state, such as settings and scripts, which the node
 * copies to every shard.
 *
 * <p>A command that concerns several shards declares {@link CommandTips}.
 *
 * <p>The default methods are optional. Override those of a feature together:
 *
 * <ul>
 *   <li>a large shared state: {@link #firstUpdateVersion}, {@link #sharedParts} and {@link #sharedStateUpdate};
 *   <li>blocking commands: {@link #afterWaiting}, and perhaps {@link #positionQuery} and {@link #withPositions};
 *   <li>a read that describes all shards: {@link #isStatus} and {@link #mergeStatus};
 *   <li>scripts as in Redis Cluster: {@link #scriptsOf}, {@link #cacheWrite} and {@link #replyOfMaster};
 *   <li>a limit of memory: {@link #memorySharing}.
 * </ul>
 */
public interface Sharding {
    /**
     * A script that a client of this node has sent, and that a shard may lack. It belongs to the node, and is no replicated
     * state. The methods may be called on any thread.
     */
    interface CachedScript {
        /**
         * Returns the script's source.
         *
         * @return an array that must not be changed
         */
        byte[] source();

        /**
         * Whether a shard must be sent the script before the next command that names the script.
         *
         * @param shard the shard's number, from 0
         * @param now monotonic nanoseconds
         * @return false if the shard has confirmed the script recently
         */
        boolean isDue(int shard, long now);

        /**
         * Records that a shard has applied the script's {@link Sharding#cacheWrite}.
         *
         * @param shard the shard's number, from 0
         * @param now monotonic nanoseconds
         */
        void confirm(int shard, long now);
    }

    /**
     * Whether the state has keys, so that the cluster can't be given shards. Called on the state machine's thread.
     *
     * @return the same on every node
     */
    boolean hasKeys();

    /**
     * Whether a write runs in the default group: it changes the shared state, or is a transaction of built-in commands. May be called on any thread.
     *
     * @param command any command
     * @return false for a command with keys
     */
    boolean isShared(Command command);

    /**
     * Whether the shards need a new copy of the shared state after a write. Called on the state machine's thread.
     *
     * @param command a write for which {@link #isShared} is true, and which is about to run
     * @return the same on every node; true is always correct
     */
    boolean changesSharedState(Command command);

    /**
     * Returns the write that gives a shard this instance's shared state. Called on the state machine's thread.
     *
     * @param shard the shard's number, from 0
     * @param shards the number of shards
     * @param shardsPerNode the most shards that one node has, among which a node's memory is divided
     * @return the write, which may be repeated
     */
    Command sharedState(int shard, int shards, int shardsPerNode);

    /**
     * Refuses a command that could use keys outside the slot of its declared keys. May be called on any thread.
     *
     * @param command any command
     * @throws CommandException if shards can't run the command
     */
    void check(Command command);

    /**
     * Whether this instance, which has loaded a backup, may serve as a shard. The node refuses to restore any other backup as that shard.
     *
     * @param shard the shard's number, from 0
     * @param shards the number of shards
     * @return false if the data is that of another shard, of another number of shards, or of a group that was no shard
     */
    default boolean fitsShard(int shard, int shards) {
        return true;
    }

    /**
     * The first {@linkplain Machine#versions command version} in which a shard is sent only the parts of the shared state
     * that it lacks. Under earlier versions, each change sends the whole {@link #sharedState}. May be called on any thread.
     *
     * @return the first version that has the write of {@link #sharedStateUpdate}; by default {@link Integer#MAX_VALUE}, for never
     */
    default int firstUpdateVersion() {
        return Integer.MAX_VALUE;
    }

    /**
     * Names the parts of this instance's shared state, for example by their hashes. The node compares the names of a shard
     * with those of the default group. Called on the state machine's thread.
     *
     * @return names that differ whenever the contents differ; none by default
     */
    default Set<String> sharedParts() {
        return Set.of();
    }

    /**
     * Returns a write that brings a shard closer to this instance's shared state. Called on the default group's instance, on
     * the state machine's thread, and only once the {@link #firstUpdateVersion} is in use.
     *
     * @param shard the shard's number, from 0
     * @param shards the number of shards
     * @param present the shard's {@link #sharedParts}, which may be outdated
     * @return a write that replies 1 if the shard then has the whole state, and 0 if it needs another update
     */
    default Command sharedStateUpdate(int shard, int shards, Set<String> present) {
        throw new UnsupportedOperationException("override sharedStateUpdate together with firstUpdateVersion");
    }

    /**
     * Shortens the timeout of a blocked command that the node sends again, after a change of leader or a move of the group.
     * Also called in a cluster without shards. May be called on any thread.
     *
     * @param command any command, which may have been blocked
     * @param waitedNanos for how long the command has waited
     * @return the command with the rest of its timeout; by default the same command, whose timeout then starts again
     */
    default Command afterWaiting(Command command, long waitedNanos) {
        return command;
    }

    /**
     * Returns a read that finds the position from which a blocking command waits, if the command means "from now on", as
     * {@code XREAD} does with {@code $}. The node runs that read first, and sends the command {@link #withPositions}. So the
     * command misses nothing if the node has to send it again. May be called on any thread.
     *
     * @param command a command with the flag {@code blocking}, whose arguments may be invalid
     * @return null, the default, if the command names its position itself, or has none
     */
    default @Nullable Command positionQuery(Command command) {
        return null;
    }

    /**
     * Fixes the position from which a blocking command waits. May be called on any thread.
     *
     * @param command a command that has a {@link #positionQuery}
     * @param positions the reply to that query, which is no error
     * @return the command with these positions; by default the same command
     */
    default Command withPositions(Command command, Result positions) {
        return command;
    }

    /**
     * Whether a read describes the whole cluster. The node sends such a read to the default group and to all shards, and
     * replies with {@link #mergeStatus}. Called on the default group's instance, on any thread.
     *
     * @param command a command without keys
     * @return true only if each group answers the command with a map; false by default
     */
    default boolean isStatus(Command command) {
        return false;
    }

    /**
     * Combines the groups' replies to a read for which {@link #isStatus} is true. Called on the default group's instance, on
     * any thread.
     *
     * @param ofDefaultGroup the default group's map, with names and values in turn
     * @param ofShards the reply of each shard, which is an error if the shard can't be reached
     * @return the map for the client
     */
    default Map<String, Result> mergeStatus(Result.Array ofDefaultGroup, List<Result> ofShards) {
        throw new UnsupportedOperationException("override mergeStatus together with isStatus");
    }

    /**
     * Remembers the script that a command contains, and returns the remembered scripts that a command names. The node sends
     * those to the command's shard first, so that {@code EVALSHA} works in any shard after one {@code EVAL}. Called on the
     * default group's instance, on any thread, so it must not change replicated state.
     *
     * @param command a command that its client may run
     * @param version the command version in use
     * @return empty for most commands, and by default
     */
    default List<? extends CachedScript> scriptsOf(Command command, int version) {
        return List.of();
    }

    /**
     * Returns the write that gives a shard a script. Called on the default group's instance, on any thread.
     *
     * @param script a result of {@link #scriptsOf}
     * @return a write that may be repeated
     */
    default Command cacheWrite(CachedScript script) {
        throw new UnsupportedOperationException("override cacheWrite together with scriptsOf");
    }

    /**
     * Answers a change of the shared state at a shard's own port. A client of Redis Cluster sends a change such as
     * {@code FUNCTION LOAD} to every master, and expects each to confirm it, although here only the first changes anything.
     * Called on the default group's instance, on any thread, so it must not change replicated state.
     *
     * @param command a command for which {@link #isShared} is true, and which this node has applied
     * @param error the command's error; null if it has succeeded
     * @param master identifies the port among those of this node
     * @return the reply instead of the error; null, the default, to keep the command's own reply
     */
    default @Nullable Result replyOfMaster(Command command, @Nullable String error, int master) {
        return null;
    }

    /**
     * Returns this instance's support for dividing a node's memory among the node's groups. Also called in a cluster without
     * shards. May be called on any thread.
     *
     * @return null, the default, if the state machine does not limit its own memory
     */
    default @Nullable MemorySharing memorySharing() {
        return null;
    }
}
