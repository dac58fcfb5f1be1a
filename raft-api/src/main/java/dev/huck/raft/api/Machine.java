package dev.huck.raft.api;

import java.io.DataInput;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/**
 * A replicated state machine: the part of a Huck application that you write.
 *
 * <p>Every node of the cluster applies the same commands in the same order. Only one thread, the machine's, accesses
 * the replicated data, so the code needs no locks. The node creates a new instance, with the supplier passed to
 * {@link Node#open}, whenever it restores a snapshot.
 *
 * <p><b>Determinism.</b> What {@code mutate} does and returns must depend only on the data, the command and its
 * {@link WriteContext}: no system clock, no random numbers of your own, no iteration order that differs between
 * processes, no I/O.
 */
public interface Machine {

    /**
     * Handles a command by calling exactly one method of the applier, or rejects it.
     *
     * <p>Called twice for a write. First for <em>routing</em>, on a thread that serves connections: it may parse and
     * reject the command but must not access replicated data. Then, once the command is committed, to <em>apply</em>
     * it, on every node and on the machine's thread. Only the {@code mutate} function of the second call runs.
     *
     * <p>Commands that the node itself answers, such as {@code time}, {@code info} or {@code client}, never get here;
     * {@code COMMAND LIST} includes them. If {@link #commands} declares one of them, the node does not start. If only
     * this method accepts one, the node logs a warning at startup; to find out, it calls this method on a new instance.
     *
     * @param applier takes the functions that change data, read data or reply
     * @param command the command; immutable, so you may keep it
     * @throws CommandException to reject the command; the client gets the message as an error reply
     */
    void command(Applier applier, Command command);

    /**
     * The node has refused a command, the machine's or its own, as the client may not run it. A machine that collects commands
     * for a transaction lets that fail now. Called instead of {@link #command}, when the command would have been routed.
     *
     * @param caller the client's connection
     */
    default void refused(Caller caller) {}

    /**
     * The client has sent a command that the node or its transport answers itself. A machine that collects commands for a
     * transaction takes it instead. Called only while something is {@linkplain Caller#attach attached} to the connection,
     * and not for commands with the flag {@code never_queued}, such as {@code QUIT} and {@code RESET}.
     *
     * @param caller the client's connection
     * @param command the command
     * @return true to get it by {@link #command}; false, the default, to let the node answer it at once
     * @throws CommandException to reject it
     */
    default boolean takes(Caller caller, Command command) {
        return false;
    }

    /**
     * Captures the current state. Called on the machine's thread between two commands, so it should be quick (copy a
     * reference, start a copy-on-write). The state is written later, in the background, while commands continue.
     * Machines that can't do that use {@link Snapshot#blocking} or {@link Snapshot#disabled}.
     *
     * @return the captured state
     */
    Snapshot snapshot();

    /**
     * Loads a snapshot into this new instance. {@link Snapshot#writeTo} wrote it, on this or another node, perhaps with
     * an older version of the application. Read all of it: a backup of which something is left is refused, as it may be of
     * another program.
     *
     * @param in the snapshot; reading past its end throws {@link java.io.EOFException}
     * @throws IOException if the snapshot can't be read or is invalid; the instance is discarded
     */
    void restore(DataInput in) throws IOException;

    /**
     * The first command of a cluster that is started from a backup. The old cluster may have served clients after the
     * backup was taken, and they may still hold what it gave them, such as a lock or a number. Let this command end
     * that, or make sure that no number is given twice. Called on an instance that has loaded the backup.
     *
     * @return one of this machine's writes; empty, the default, for none
     */
    default Optional<Command> afterBackup() {
        return Optional.empty();
    }

    /**
     * The command versions that this machine supports, for rolling upgrades. If a command behaves differently in
     * version 2, check {@link WriteContext#version}. The cluster raises that version, through the log, once every
     * member supports the newer one, so all nodes switch at the same entry. It is never lowered. Called on a new
     * instance.
     *
     * @return the versions; only 1 by default
     */
    default VersionRange versions() {
        return VersionRange.ONE;
    }

    /**
     * The table of commands, if the machine uses one, for {@code COMMAND}, {@code COMMAND DOCS}, arity errors and help.
     *
     * @return the table; empty by default
     */
    default CommandTable commands() {
        return CommandTable.EMPTY;
    }

    /**
     * How many databases a client can choose from with {@code SELECT}. {@link Caller#database} tells its choice. Called on any
     * thread.
     *
     * @return 1 by default
     */
    default int databases() {
        return 1;
    }

    /**
     * Settings that are a part of the data, and so the same on every node. {@code CONFIG GET} shows them beside those of the node.
     * {@code CONFIG SET} of some of them becomes the write {@code config-set name value …}, which the machine has to declare.
     * Called on any thread.
     *
     * @return each name in lower case with its value; none by default
     */
    default Map<String, String> settings() {
        return Map.of();
    }

    /**
     * When the machine next has something to do by itself: remove what has expired, or keep a retention period. Called on
     * the machine's thread after each batch of writes, so return a number that you keep. It must be the same on every node.
     *
     * @return in replicated time, nanoseconds since the epoch; {@link Long#MAX_VALUE}, the default, for never
     */
    default long nextTick() {
        return Long.MAX_VALUE;
    }

    /**
     * Does what is due. Called through the log, like a write, once {@link #nextTick} has come; nothing is written to the log
     * before. If much is due, do a part of it: as long as {@link #nextTick} lies in the past, this is called again, and
     * clients' commands get their turn in between.
     *
     * @param context position, time and random numbers, the same on every node
     * @throws IOException as in {@link Mutation#apply}
     */
    default void tick(WriteContext context) throws IOException {}

    /**
     * Adds sections to the {@code INFO} command: each title maps to {@code name → value} lines. Called on the machine's
     * thread.
     *
     * @return sections in the order in which they are shown
     */
    default Map<String, Map<String, String>> info() {
        return Map.of();
    }
}
