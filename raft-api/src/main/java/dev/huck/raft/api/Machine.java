package dev.huck.raft.api;

import dev.huck.raft.api.internal.Redis;
import java.io.DataInput;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A replicated state machine: the part of a Huck application that you write.
 *
 * <p>Every node of the cluster applies the same commands in the same order. Only the state machine's thread accesses
 * the replicated data, so the code needs no locks. The node creates a new instance, with the supplier passed to
 * {@link Node#open}, whenever it restores a snapshot.
 *
 * <p><b>Determinism.</b> The effect and the result of a write's {@code mutate} function must depend only on the data,
 * the command and its {@link WriteContext}: no system clock, no random numbers of your own, no iteration order that
 * differs between processes, no I/O.
 */
public interface Machine {

    /**
     * Handles a command by calling exactly one method of the applier, or rejects the command.
     *
     * <p>This method is called twice for a write. The first call is for <em>routing</em>, on a thread that serves
     * connections: it may parse and reject the command but must not access replicated data. The second call comes once
     * the command is committed, to <em>apply</em> it, on every node and on the state machine's thread. Only the
     * {@code mutate} function of the second call runs.
     *
     * <p>Built-in commands, which the node answers itself, such as {@code time}, {@code info} or {@code client}, never
     * reach this method; {@code COMMAND LIST} includes them. If {@link #commands} declares a built-in command, the node
     * does not start. If only this method accepts a built-in command, the node logs a warning at startup; to find that
     * out, the node calls this method on a new instance.
     *
     * @param applier receives the functions that change data, read data or reply
     * @param command the command; immutable, so you may keep it
     * @throws CommandException to reject the command; the client gets the message as an error reply. If the log has a
     *     write that this method would not accept, the node stops, because an earlier program has accepted that write
     */
    void command(Applier applier, Command command);

    /**
     * Called when the node has refused a command, whether built-in or the state machine's, because the client is not
     * permitted to run it. A state machine that queues commands for a transaction should mark the transaction as
     * failed. Called instead of {@link #command}, at the point where the command would have been routed.
     *
     * @param caller the client's connection
     */
    default void refused(Caller caller) {}

    /**
     * Lets the state machine intercept a built-in command, which the node or its transport would answer itself. A state
     * machine that queues commands for a transaction uses this to queue built-in commands too. Called only while an
     * object is {@linkplain Caller#attach attached} to the connection, and not for commands with the flag
     * {@code never_queued}, such as {@code QUIT} and {@code RESET}.
     *
     * @param caller the client's connection
     * @param command the command
     * @return true to receive the command through {@link #command}; false, the default, to let the node answer it at
     *     once
     * @throws CommandException to reject the command
     */
    default boolean takes(Caller caller, Command command) {
        return false;
    }

    /**
     * Captures the current state. Called on the state machine's thread between two commands, so it should be quick
     * (copy a reference, start a copy-on-write). The captured state is written later, in the background, while commands
     * continue. State machines that can't capture their state use {@link Snapshot#blocking} or
     * {@link Snapshot#disabled}.
     *
     * @return the captured state
     */
    Snapshot snapshot();

    /**
     * Loads a snapshot into this new instance. {@link Snapshot#writeTo} wrote the snapshot, on this or another node,
     * perhaps with an older version of the application. Read the snapshot to its end: a backup with unread bytes is
     * refused, because it may belong to another program.
     *
     * @param in the snapshot; reading past its end throws {@link java.io.EOFException}
     * @throws IOException if the snapshot can't be read or is invalid; the instance is discarded
     */
    void restore(DataInput in) throws IOException;

    /**
     * Returns the first command to execute in a cluster that is started from a backup. The old cluster may have served
     * clients after the backup was taken, and those clients may still hold locks or numbers that the backup does not
     * know about. Use this command to revoke such grants, or to make sure that no number is issued twice. Called on an
     * instance that has loaded the backup.
     *
     * <p>The command also runs after {@link NodeDirectory#forceConfiguration}, following the surviving node's last
     * entry. This method is then called on an instance that has loaded only the newest snapshot, if there is one. So
     * let the command read the state when it runs, and do not put values of the state into its arguments.
     *
     * @return a write command of this state machine; empty, the default, for none
     */
    default Optional<Command> afterBackup() {
        return Optional.empty();
    }

    /**
     * The command versions that this state machine supports, for rolling upgrades. If a command behaves differently in
     * version 2, check {@link WriteContext#version}. The cluster raises the version in use, through the log, once every
     * member supports the newer version, so all nodes switch at the same entry. The version is never lowered. When it rises,
     * every node takes a snapshot, after which a program may drop the older versions. Called on a new instance.
     *
     * @return the versions; only 1 by default
     */
    default VersionRange versions() {
        return VersionRange.ONE;
    }

    /**
     * The table of commands, if the state machine uses one, for {@code COMMAND}, {@code COMMAND DOCS}, arity errors and
     * help.
     *
     * @return the table; empty by default
     */
    default CommandTable commands() {
        return CommandTable.EMPTY;
    }

    /**
     * How many databases a client can choose from with {@code SELECT}. {@link Caller#database} returns the client's
     * choice. May be called on any thread.
     *
     * @return 1 by default
     */
    default int databases() {
        return 1;
    }

    /**
     * Returns the commands that stand for a {@code RAFT GROUP} command, so that an application can use its own words for
     * groups. Declare them in {@link #commands} too, where permissions and help come from. Called once, on an instance of
     * the group {@link Groups#DEFAULT}.
     *
     * @return for each name in lower case, a function that returns the {@code RAFT GROUP} command or throws a
     *     {@link CommandException}; none by default
     */
    default Map<String, UnaryOperator<Command>> groupCommands() {
        return Map.of();
    }

    /**
     * Returns this instance's support for {@link Options.Builder#shards}. May be called on any thread.
     *
     * @return null by default, so that a node with that option refuses to start
     */
    default @Nullable Sharding sharding() {
        return null;
    }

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
     * Whether clients may cache keys ({@code CLIENT TRACKING}). The state machine must then declare the keys of its reads
     * in {@link #commands}, and implement {@link #setKeyListener}. May be called on any thread.
     *
     * @return false by default
     */
    default boolean reportsKeys() {
        return false;
    }

    /**
     * Sets the listener to which every change of a key must be reported. The listener belongs to this node, so it must
     * not affect data or replies. Called on the state machine's thread between two commands.
     *
     * @param listener the listener; null while no client of this node caches keys, as at the start
     */
    default void setKeyListener(@Nullable KeyListener listener) {}

    /**
     * When the state machine's next scheduled work is due, such as removing expired data or enforcing a retention
     * period. Called on the state machine's thread after each batch of writes, so return a stored value rather than
     * computing it. The result must be the same on every node.
     *
     * @return the replicated time, in nanoseconds since the epoch; {@link Long#MAX_VALUE}, the default, for never
     */
    default long nextTick() {
        return Long.MAX_VALUE;
    }

    /**
     * Does the scheduled work that is due. Called through the log, like a write, once the time of {@link #nextTick} has
     * been reached; until then, ticks add nothing to the log. If much work is due, do only a part of it: this method is
     * called again as long as {@link #nextTick} lies in the past, and clients' commands run in between.
     *
     * @param context the log position, time and random numbers, the same on every node
     * @throws IOException as in {@link Mutation#apply}
     */
    default void tick(WriteContext context) throws IOException {}

    /**
     * Adds sections to the {@code INFO} command: each title maps to {@code name → value} lines. Called on the state
     * machine's thread.
     *
     * @return sections in the order in which they are shown
     */
    default Map<String, Map<String, String>> info() {
        return Map.of();
    }

    /**
     * Returns the state machine's own metrics, such as its number of keys, for {@code /metrics}. Called on the state
     * machine's thread for each request, so return stored values rather than computing them.
     *
     * @return metrics whose names differ from those of {@link Node#measurements}; none by default
     */
    default List<Metric> measurements() {
        return List.of();
    }

    /**
     * Resets the counters that {@link #info} reports, for {@code CONFIG RESETSTAT}. Called on the state machine's thread
     * of one node, so it must not change replicated state.
     */
    default void resetStatistics() {}

    /**
     * The Redis version that {@code INFO} and {@code HELLO} report, from which clients decide which commands they can
     * use. May be called from any thread.
     *
     * @param inUse the {@linkplain #versions command version} that the cluster uses; 0 if the node does not know it yet
     * @return a version such as {@code 7.2.0}, which is the default
     */
    default String redisVersion(int inUse) {
        return Redis.VERSION;
    }
}
