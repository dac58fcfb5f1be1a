package dev.huck.raft.testkit.check;

import dev.huck.raft.core.consensus.invariant.CommittedLog;
import dev.huck.raft.core.consensus.invariant.InvariantViolationReporter;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks state machine safety: every state machine applies the same commands at the same positions, once and in order
 * (Raft §5.4.3). The first state machine to apply a position defines the expected result. Each state machine keeps a
 * hash of all commands that it has applied, and the hash is part of snapshots, so a missing or additional command is
 * always detected.
 */
public final class StateMachineSafetyCheck {
    private final InvariantViolationReporter report;
    private final CommittedLog committed;
    private final Map<Long, Long> positions = new HashMap<>();
    private long[] position = new long[1024];
    private long[] state = new long[1024];
    private int size;

    public StateMachineSafetyCheck(InvariantViolationReporter report, CommittedLog committed) {
        this.report = report;
        this.committed = committed;
    }

    /**
     * Encodes a command's position in the log as one number.
     *
     * @param index the entry's index
     * @param ordinal the command's position in the entry
     * @return a number that increases with the index and with the ordinal
     */
    public static long position(long index, int ordinal) {
        return (index << 16) + ordinal;
    }

    /**
     * Records and checks that a state machine has applied a command.
     *
     * @param applied the number of commands that the state machine had applied before, including those in its snapshot
     * @param at the command's position
     * @param command the command's unique id
     * @param after the hash of all commands that the state machine has applied
     */
    public void applied(int applied, long at, long command, long after) {
        if (at >> 16 > committed.last()) {
            report.violated("apply only what is committed", "entry " + (at >> 16) + " is applied and not committed");
        }
        if (applied < size) {
            if (position[applied] != at || state[applied] != after) {
                report.violated(
                        "state machine safety",
                        "the command number " + applied + " is " + text(position[applied]) + " on one node and "
                                + text(at) + " on another, or their states differ");
            }
            return;
        }
        if (size > 0 && position[size - 1] >= at) {
            report.violated("state machine safety", text(at) + " is applied after " + text(position[size - 1]));
        }
        if (size == position.length) {
            position = Arrays.copyOf(position, 2 * size);
            state = Arrays.copyOf(state, 2 * size);
        }
        position[size] = at;
        state[size] = after;
        size++;
        if (positions.putIfAbsent(command, at) != null) {
            report.violated("state machine safety", "command " + command + " is applied twice");
        }
    }

    /**
     * Checks a state machine that was restored from a snapshot.
     *
     * @param applied the number of commands that the snapshot covers
     * @param after the hash of those commands
     */
    public void restored(int applied, long after) {
        if (applied > size || (applied > 0 && state[applied - 1] != after)) {
            report.violated("state machine safety", "a snapshot of " + applied + " commands holds another state");
        }
    }

    /**
     * Forgets the effects of all entries after an index, because every node has lost those entries.
     *
     * @param through the last entry to keep
     */
    public void truncate(long through) {
        while (size > 0 && position[size - 1] >> 16 > through) {
            size--;
        }
        positions.values().removeIf(at -> at >> 16 > through);
    }

    /**
     * Returns the log position at which a command took effect.
     *
     * @param command the command's id
     * @return the position; 0 if the command had no effect
     */
    public long positionOf(long command) {
        return positions.getOrDefault(command, 0L);
    }

    /** Returns the number of commands that took effect. */
    public int size() {
        return size;
    }

    private static String text(long at) {
        return "command " + (at & 0xffff) + " of entry " + (at >> 16);
    }
}
