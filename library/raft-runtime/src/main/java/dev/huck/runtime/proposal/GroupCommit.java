package dev.huck.runtime.proposal;

import dev.huck.runtime.engine.ReplicationState;
import java.util.ArrayDeque;
import java.util.function.Supplier;

/**
 * Decides when queued commands become a log entry. Every entry costs each node a write, a sync and several wake-ups,
 * whatever its size. So commands that arrive while an entry is in flight go into the next entry. The next entry also
 * waits briefly for the clients that were just answered, as most of them send another command at once: for as long as
 * the last entry took, but at most a tenth of the heartbeat interval. A single client never waits. Under a heavy load,
 * the commands are split between two entries, so that the nodes parse, sync and apply at the same time. A node without
 * other members has cheap entries, so it stops waiting for a while if many clients take longer to send again than a
 * commit takes. Runs only on the event-loop thread.
 */
final class GroupCommit {
    /** The next entry does not wait for the slowest eighth of the clients. */
    private static final int STRAGGLER_DIVISOR = 8;

    private static final int MAX_COUNTED_COMMANDS = 1 << 20;

    /** An entry of this many commands outweighs its fixed cost, so that it may share the load with another entry. */
    private static final int MIN_FULL_ENTRY_COMMANDS = 128;

    /** With each commit, the recent load forgets this fraction of an earlier peak. */
    private static final int LOAD_DECAY_DIVISOR = 16;

    /** Without other members, this many commands outweigh the fixed cost of a second entry. */
    private static final int MIN_SPLIT_COMMANDS = 32;

    /** After a wait for clients that ran out, this many entries go by before the next attempt. */
    private static final int ENTRIES_WITHOUT_WAIT = 16;

    private final Supplier<ReplicationState> state;

    /** The uncommitted entries, oldest first, and the number of their commands. */
    private final ArrayDeque<ProposedEntry> uncommitted = new ArrayDeque<>();

    private int uncommittedCommands;

    /** How many commands were recently uncommitted or queued at the same time. */
    private int recentLoad;

    private record ProposedEntry(long index, int commands) {}
    /** The number of commands in flight, and when the first of them was proposed. */
    private int inFlightCommands;

    private long proposedAt;
    /** How many commands the next entry waits for, and until when. */
    private int expectedCommands;

    private long waitDeadline;

    /** How many of the next entries wait for no client. */
    private int entriesWithoutWait;

    /** @param state returns the engine's current state */
    public GroupCommit(Supplier<ReplicationState> state) {
        this.state = state;
    }

    /** Records that commands have been proposed. */
    public void onProposed(int commands, long now) {
        if (inFlightCommands == 0) {
            proposedAt = now;
            if (expectedCommands >= MIN_SPLIT_COMMANDS && now - waitDeadline >= 0 && isOnlyMember()) {
                entriesWithoutWait = ENTRIES_WITHOUT_WAIT;
            }
        }
        // Under a constant load, some entry may be in flight for hours.
        inFlightCommands = Math.min(inFlightCommands + commands, MAX_COUNTED_COMMANDS);
        uncommitted.add(new ProposedEntry(state.get().lastIndex(), commands));
        uncommittedCommands += commands;
    }

    /** Returns how many queued commands become an entry without waiting. */
    public int fullEntryCommands() {
        return Math.max(MIN_FULL_ENTRY_COMMANDS, recentLoad / 2);
    }

    /**
     * Checks whether the entries in flight were committed. Called in every event-loop iteration, so that the measured
     * times are accurate.
     */
    public void checkCommitted(int waiting, long now) {
        while (!uncommitted.isEmpty()
                && (uncommitted.element().index <= state.get().commitIndex() || !isLeader())) {
            recentLoad = Math.max(waiting + uncommittedCommands, recentLoad - recentLoad / LOAD_DECAY_DIVISOR);
            uncommittedCommands -= uncommitted.remove().commands;
        }
        if (inFlightCommands > 0 && !hasUncommittedEntries()) {
            expectedCommands =
                    entriesWithoutWait > 0 ? 0 : waiting + inFlightCommands - inFlightCommands / STRAGGLER_DIVISOR;
            entriesWithoutWait = Math.max(0, entriesWithoutWait - 1);
            waitDeadline = now + Math.min(now - proposedAt, heartbeat() / 10);
            inFlightCommands = 0;
        }
    }

    private boolean hasUncommittedEntries() {
        return state.get().lastIndex() > state.get().commitIndex();
    }

    /**
     * Whether queued commands should wait for the entry in flight. They wait at most one heartbeat interval, as a
     * slower commit indicates a fault.
     */
    public boolean waitsForCommit(long since, long now) {
        return isLeader() && hasUncommittedEntries() && now - since < heartbeat();
    }

    /** How long commands should still wait for other clients, in nanoseconds; 0 or less if not at all. */
    public long remainingClientWaitNanos(int waiting, long now) {
        return isLeader() && !hasUncommittedEntries() && waiting < expectedCommands ? waitDeadline - now : 0;
    }

    /**
     * Returns how many more commands may arrive before the event loop must wake up, because the entry is full or enough
     * clients have sent again.
     *
     * @param waiting the number of queued commands; if it is 0, no timer is set to end the wait for clients
     * @param full the number of commands that become an entry without waiting
     */
    public int commandsBeforeWakeup(int waiting, int full, long now) {
        if (isLeader() && hasUncommittedEntries()) {
            return now - proposedAt < heartbeat() ? full - waiting - 1 : 0;
        }
        return waiting > 0 && remainingClientWaitNanos(waiting, now) > 0
                ? Math.min(full, expectedCommands) - waiting - 1
                : 0;
    }

    private boolean isOnlyMember() {
        return state.get().configuration().members().size() == 1;
    }

    private long heartbeat() {
        return state.get().settings().heartbeatNanos();
    }

    private boolean isLeader() {
        return state.get().isLeader();
    }
}
