package dev.huck.raft.core.service;

import dev.huck.raft.api.Command;
import dev.huck.raft.core.entry.SessionTag;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.host.Histogram;
import dev.huck.raft.core.host.Metrics;
import dev.huck.raft.core.host.SlowLog;
import dev.huck.raft.core.machine.MachineState;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long each command runs on the state machine, for {@code SLOWLOG}, and how long clients wait for replies,
 * per command name. Reading the clock is a noticeable part of a short command's cost. So a command's start time is the
 * previous command's end time, and the clock is read once for all replies that are flushed together. State machine
 * thread only.
 */
final class CommandTimes {
    /** The metric label for undeclared commands. Names that clients send must not become metric labels. */
    private static final String OTHER = "other";

    private static final int MOST = 256;

    private final Map<String, Histogram> byName;
    private final MachineState state;
    private final Environment environment;
    private final Histogram[] answered = new Histogram[MOST];
    private final long[] since = new long[MOST];
    private int count;

    /** Caches the last lookup, because commands often come in runs of the same name. */
    private String lastName = "";

    private @Nullable Histogram lastHistogram;

    private final SlowLog slowLog;
    /** Whether commands are running back to back, and the time at which the current command started. */
    private boolean isBusy;

    private long busySince;

    CommandTimes(Metrics metrics, SlowLog slowLog, MachineState state, Environment environment) {
        this.slowLog = slowLog;
        this.byName = metrics.commands();
        this.state = state;
        this.environment = environment;
    }

    /** Records that the thread does other work, whose time must not count for the next command. */
    void pause() {
        isBusy = false;
    }

    /** Records that a command is about to run. */
    void begin() {
        if (!isBusy) {
            isBusy = true;
            busySince = environment.nanoTime();
        }
    }

    /** Records that a command has run, and adds it to the slow log if it was slow. */
    void ran(Operation operation) {
        long now = environment.nanoTime();
        long nanos = now - busySince;
        busySince = now;
        if (slowLog.isSlow(nanos)) {
            Command command = operation.command;
            if (command != null
                    && operation.replies.term == 0
                    && !command.name().equals(SessionTag.ENGINE)) {
                slowLog.add(command, nanos, environment.wallNanos(), operation.replies);
            }
        }
    }

    /** Records that an operation was answered. Built-in commands and commands forwarded by a follower are ignored. */
    void answered(@Nullable Operation operation) {
        Command command = operation == null ? null : operation.command;
        if (operation == null || command == null || operation.replies.term != 0) {
            return; // A forwarded command is counted by the follower that received it.
        }
        answered[count] = histogram(command);
        since[count] = operation.arrivedAt;
        if (++count == MOST) {
            endTurn();
        }
    }

    private Histogram histogram(Command command) {
        Histogram last = lastHistogram;
        if (last != null && command.name().equals(lastName)) {
            return last;
        }
        Histogram known = byName.get(command.name());
        if (known != null) {
            lastName = command.name();
            lastHistogram = known;
            return known;
        }
        String name = SessionTag.isOn(command) ? SessionTag.carried(command).name() : command.name();
        boolean declared = state.machine().commands().contains(name);
        return byName.computeIfAbsent(declared ? name : OTHER, any -> Metrics.fine());
    }

    /** Adds the latencies of all answered commands to their histograms, after the replies were flushed. */
    void endTurn() {
        if (count > 0) {
            long now = environment.nanoTime();
            for (int i = 0; i < count; i++) {
                answered[i].add(now - since[i]);
            }
            count = 0;
        }
    }
}
