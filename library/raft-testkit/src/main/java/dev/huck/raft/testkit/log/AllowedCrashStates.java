package dev.huck.raft.testkit.log;

import dev.huck.raft.api.spi.LogEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * Tracks the states that a log is allowed to have after a crash: the states since the last sync, and the states that
 * the current change may leave.
 */
final class AllowedCrashStates {
    /** The log's states, oldest first. The first is durable, the last is the current state. */
    private final List<LogContents> states = new ArrayList<>();

    /** The states that the current change may leave if it is interrupted. */
    private List<LogContents> inProgress = List.of();

    private boolean syncing;

    /** Entries up to this index are durable, and the current change does not remove them. */
    private long durableIndex;

    AllowedCrashStates(LogContents durable) {
        states.add(durable);
        durableIndex = durable.last().index();
    }

    private AllowedCrashStates(List<LogContents> states) {
        this.states.addAll(states);
    }

    /** The state before the current change. */
    LogContents current() {
        return states.get(states.size() - 1);
    }

    void begin(LogChange change) {
        inProgress = intermediateStates(current(), change);
        syncing = change instanceof LogChange.Sync;
        if (change instanceof LogChange.TruncateSuffix truncation) {
            durableIndex = Math.min(durableIndex, truncation.from() - 1);
        } else if (change instanceof LogChange.Reset reset) {
            durableIndex = Math.min(durableIndex, reset.base().index());
        }
    }

    /** Records that the current change has completed. */
    void end() {
        states.addAll(inProgress);
        if (syncing) {
            states.subList(0, states.size() - 1).clear();
            durableIndex = current().last().index();
        }
        inProgress = List.of();
        syncing = false;
    }

    /** Returns the index of the last entry that is certainly on disk if a change fails now. */
    long durableIndex() {
        return durableIndex;
    }

    /** The states allowed if the process is killed now: all completed changes, and part of the current change. */
    List<LogContents> afterKill() {
        List<LogContents> possible = new ArrayList<>(inProgress);
        possible.add(current());
        return possible;
    }

    /** The states allowed if the power fails now: all synced changes, and a prefix of the later changes. */
    List<LogContents> afterPowerCut() {
        List<LogContents> possible = new ArrayList<>(states);
        possible.addAll(inProgress);
        return possible;
    }

    /**
     * The history of a log after its process was killed, given the state found: a power failure may still undo unsynced
     * changes.
     */
    AllowedCrashStates killedAt(LogContents found) {
        List<LogContents> passed = new ArrayList<>(states);
        passed.addAll(inProgress.subList(0, inProgress.indexOf(found) + 1));
        return new AllowedCrashStates(passed);
    }

    /** The states that a change can leave. An append is atomic per entry, all other changes as a whole. */
    static List<LogContents> intermediateStates(LogContents before, LogChange change) {
        List<LogContents> steps = new ArrayList<>();
        if (change instanceof LogChange.Append append) {
            LogContents partly = before;
            for (LogEntry entry : append.entries()) {
                partly = new LogContents(partly);
                partly.append(List.of(entry));
                steps.add(partly);
            }
        } else {
            LogContents after = new LogContents(before);
            change.applyTo(after);
            steps.add(after);
        }
        return steps;
    }
}
