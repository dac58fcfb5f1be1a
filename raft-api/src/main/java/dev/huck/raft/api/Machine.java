package dev.huck.raft.api;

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
 * the replicated data, so the code needs no locks; with {@link ShortReads}, another thread may take its place. The node
 * creates a new instance, with the supplier passed to {@link Node#open}, whenever it restores a snapshot.
 *
 * <p><b>Determinism.</b> The effect and the result of a write's {@code mutate} function must depend only on the data,
 * the command and its {@link WriteContext}: no system clock, no random numbers of your own, no iteration order that
 * differs between processes, no I/O.
 *
 * <p>Only {@link #command}, {@link #snapshot} and {@link #restore} are required. Further abilities are interfaces, which {@link #capability}
 * finds.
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
     * Captures the current state, so that the replicas can compare their states. Called on the state machine's thread between
     * two commands, at the same log index on all replicas, so it should be quick. If equal states have equal snapshots, return
     * {@code Optional.of(ComparableState.of(snapshot()))}.
     *
     * @return the captured state; empty, the default, if replicas compare only the results of writes
     */
    default Optional<ComparableState> comparableState() {
        return Optional.empty();
    }

    /**
     * Whether the node makes sure that a changed program does not change what earlier writes have done. The node then takes a
     * snapshot when it stops, and a replay must give each accepted write the result that the write had the first time, and
     * leave the same {@link #comparableState}. A new member starts from a fresh snapshot. That
     * suits a state whose snapshot is written within seconds. Called on a new instance.
     *
     * @return false, the default, if a replay must only accept and refuse the same writes
     */
    default boolean isReplayVerified() {
        return false;
    }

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
     * Like {@link #nextTick()}, for a state machine whose deadlines are {@linkplain ReadContext#wallTime times of day}. The
     * engine calls only this method.
     *
     * @param leadNanos the current {@linkplain ReadContext#leadNanos lead}, which must be added to such a deadline
     * @return the replicated time, in nanoseconds since the epoch; by default that of {@link #nextTick()}
     */
    default long nextTick(long leadNanos) {
        return nextTick();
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
     * Says that clients should not be sent to this node, such as while the application loads data that it can't serve
     * yet. The reason fails the check {@link Health#DATA}, and so {@code RAFT READY} and {@code /readyz}. The node still
     * executes every command, votes and leads. Called on any thread, so read only a volatile field. Of a node's other
     * groups, only its shards count.
     *
     * @return one line for the operator; empty, the default, if the state machine can serve clients
     */
    default Optional<String> notReadyReason() {
        return Optional.empty();
    }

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
     * Estimates the memory that {@link #reclaimMemory} would free: memory that holds no replicated state, such as a cache,
     * or what the state machine keeps for a slow consumer. Called often and on any thread, so return a stored value.
     *
     * @return the number of bytes; 0 by default
     */
    default long reclaimableBytes() {
        return 0;
    }

    /**
     * Frees the memory that {@link #reclaimableBytes} counts. A node calls this method when its heap is nearly full, before it
     * refuses any write, and before it replaces this instance from a large snapshot. Only that node does so, so neither data
     * nor replies may change. Called on any thread; must not block or throw.
     */
    default void reclaimMemory() {}

    /**
     * Returns this instance's support for {@link Options.Builder#shards}. May be called on any thread.
     *
     * @return null by default, so that a node with that option refuses to start
     */
    default @Nullable Sharding sharding() {
        return null;
    }

    /**
     * Whether clients may cache keys ({@code CLIENT TRACKING}). The state machine must then declare the keys of its reads
     * in {@link Machine#commands}, and implement {@link #setKeyListener}. May be called on any thread.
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
     * Finds an optional interface, such as {@link SchemaAware} or {@link DiskState}, in this state machine or in one that it
     * {@linkplain ForwardingMachine wraps}. The node uses this method instead of {@code instanceof}. May be called on any thread.
     *
     * @param type an interface, or the class of a state machine
     * @param <T> that type
     * @return by default this instance if it has the type, and otherwise empty
     */
    default <T> Optional<T> capability(Class<T> type) {
        return type.isInstance(this) ? Optional.of(type.cast(this)) : Optional.empty();
    }
}
