package dev.huck.runtime.queue;

import dev.huck.raft.api.Command;
import dev.huck.runtime.entry.PartTag;
import dev.huck.runtime.entry.SessionTag;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.metrics.CommandCallCounter;
import dev.huck.runtime.metrics.LatencyHistogram;
import dev.huck.runtime.metrics.NodeMetrics;
import dev.huck.runtime.metrics.SlowLog;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long each command runs on the state machine, for {@code SLOWLOG}, and how long clients wait for replies,
 * per command name. Reading the clock is a noticeable part of a short command's cost. So a command's start time is the
 * previous command's end time, and the clock is read once for all replies that are flushed together. State machine
 * thread only.
 */
public final class CommandLatencyRecorder {
    /** The metric label for undeclared commands. Names that clients send must not become metric labels. */
    private static final String OTHER = "other";

    private static final int MAX_BUFFERED = 256;

    private final Map<String, LatencyHistogram> byName;
    private final ReplicatedState state;
    private final NodeEnvironment environment;
    private final @Nullable LatencyHistogram[] answered = new LatencyHistogram[MAX_BUFFERED];
    private final @Nullable CommandCallCounter[] executed = new CommandCallCounter[MAX_BUFFERED];
    private final long[] arrivalTimes = new long[MAX_BUFFERED];

    /** How many consecutive replies each position stands for. A pipeline's commands arrive at the same time. */
    private final int[] repetitions = new int[MAX_BUFFERED];

    private int count;

    /** Caches the last lookup, because commands often come in runs of the same name. */
    private String lastName = "";

    private @Nullable LatencyHistogram lastHistogram;

    private final SlowLog slowLog;
    /** Whether commands are running back to back, and the time at which the current command started. */
    private boolean isBusy;

    private long busySince;

    public CommandLatencyRecorder(
            NodeMetrics metrics, SlowLog slowLog, ReplicatedState state, NodeEnvironment environment) {
        this.slowLog = slowLog;
        this.byName = metrics.commands();
        this.state = state;
        this.environment = environment;
    }

    /** Records that the thread does other work, whose time must not count for the next command. */
    public void pause() {
        isBusy = false;
    }

    /** Records that a command is about to run. */
    public void begin() {
        if (!isBusy) {
            isBusy = true;
            busySince = environment.nanoTime();
        }
    }

    /** Records that a command has run, and adds it to the slow log if it was slow. */
    public void ran(QueuedClientCommand operation) {
        long now = environment.nanoTime();
        long nanos = now - busySince;
        busySince = now;
        if (slowLog.isSlow(nanos)) {
            Command command = operation.command();
            if (command != null
                    && operation.replies().term == 0
                    && !PartTag.unwrap(command).name().equals(SessionTag.ENGINE)) {
                slowLog.add(
                        PartTag.unwrap(command),
                        nanos,
                        environment.wallNanos(),
                        operation.replies().toString(),
                        operation.replies().clientName());
            }
        }
    }

    /** Records that an operation was answered. The metrics leave out built-in commands. */
    public void answered(@Nullable QueuedClientCommand operation) {
        if (operation == null || operation.replies().term != 0) {
            return; // A forwarded command is counted by the follower that received it.
        }
        Command command = operation.command();
        CommandCallCounter counter = operation.callCounter();
        if (command == null && counter == null) {
            return;
        }
        add(
                command == null ? null : histogram(command),
                counter != null && counter.count(operation.replies().lastError()) ? counter : null,
                operation.arrivedAt());
    }

    private void add(@Nullable LatencyHistogram histogram, @Nullable CommandCallCounter counter, long arrivedAt) {
        int last = count - 1;
        if (last >= 0 && arrivalTimes[last] == arrivedAt && answered[last] == histogram && executed[last] == counter) {
            repetitions[last]++;
            return;
        }
        answered[count] = histogram;
        executed[count] = counter;
        arrivalTimes[count] = arrivedAt;
        repetitions[count] = 1;
        if (++count == MAX_BUFFERED) {
            endBatch();
        }
    }

    private LatencyHistogram histogram(Command command) {
        String name = SessionTag.isTagged(command)
                ? SessionTag.carried(command).name()
                : PartTag.unwrap(command).name();
        LatencyHistogram histogram = lastHistogram;
        if (histogram == null || !name.equals(lastName)) {
            boolean declared = state.machine().commands().contains(name);
            histogram = byName.computeIfAbsent(declared ? name : OTHER, any -> NodeMetrics.newFineHistogram());
            lastName = name;
            lastHistogram = histogram;
        }
        return histogram;
    }

    /** Adds the latencies of all answered commands to their histograms, after the replies were flushed. */
    public void endBatch() {
        if (count > 0) {
            long now = environment.nanoTime();
            for (int i = 0; i < count; i++) {
                LatencyHistogram histogram = answered[i];
                CommandCallCounter counter = executed[i];
                if (histogram != null) {
                    histogram.add(now - arrivalTimes[i], repetitions[i]);
                }
                if (counter != null) {
                    counter.addLatency(now - arrivalTimes[i], repetitions[i]);
                }
            }
            count = 0;
        }
    }
}
