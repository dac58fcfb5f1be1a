package dev.huck.engine.ratis;

import dev.huck.runtime.engine.ReplicatedMachine;
import dev.huck.runtime.engine.RequestContext;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Finds the index that reads must wait for, by committing one no-op entry for all reads that have arrived since the
 * previous entry was proposed. Ratis's own read index is not used, because a leader of Ratis 3.3.0 asks a majority only
 * once for each commit index. Runs only on the event-loop thread.
 */
final class ReadIndexBatcher {
    private static final long RETRY_NANOS = 20_000_000L;

    private final NodeEnvironment environment;
    private final EventThread thread;
    private final Consumer<Runnable> eventLoop;
    private final RatisDivision ratis;
    private final ReplicatedMachine machine;
    private final long roundTimeoutNanos;
    private List<QueuedRead> waiting = new ArrayList<>();

    private long round;
    private boolean inFlight;

    private record QueuedRead(RequestContext context, long deadline) {}

    ReadIndexBatcher(
            NodeEnvironment environment,
            EventThread thread,
            Consumer<Runnable> eventLoop,
            RatisDivision ratis,
            ReplicatedMachine machine,
            long roundTimeoutNanos) {
        this.environment = environment;
        this.thread = thread;
        this.eventLoop = eventLoop;
        this.ratis = ratis;
        this.machine = machine;
        this.roundTimeoutNanos = roundTimeoutNanos;
    }

    void add(RequestContext context, long deadline) {
        waiting.add(new QueuedRead(context, deadline));
    }

    boolean isIdle() {
        return waiting.isEmpty() && !inFlight;
    }

    /** Proposes the no-op entry of the next round, unless one is in flight. */
    @SuppressWarnings("FutureReturnValueIgnored") // The callback handles the result.
    void send() {
        if (inFlight || waiting.isEmpty()) {
            return;
        }
        inFlight = true;
        long number = ++round;
        List<QueuedRead> asked = waiting;
        waiting = new ArrayList<>();
        ratis.commitNoOp()
                .whenComplete((index, failure) -> eventLoop.accept(() -> {
                    if (number != round || !inFlight) {
                        return; // This round has timed out, and its reads were queued again.
                    }
                    if (failure == null) {
                        inFlight = false;
                        asked.forEach(each -> machine.onReadIndex(each.context, index));
                    } else {
                        thread.schedule(RETRY_NANOS, () -> eventLoop.accept(() -> retryRound(number, asked)));
                    }
                }));
        thread.schedule(roundTimeoutNanos, () -> eventLoop.accept(() -> retryRound(number, asked)));
    }

    private void retryRound(long number, List<QueuedRead> asked) {
        if (number != round || !inFlight) {
            return;
        }
        inFlight = false;
        long now = environment.nanoTime();
        List<QueuedRead> late =
                asked.stream().filter(each -> now - each.deadline > 0).toList();
        waiting.addAll(
                0, asked.stream().filter(each -> now - each.deadline <= 0).toList());
        late.forEach(each -> machine.onFailed(each.context, RequestContext.Failure.LOST));
    }

    void stop() {
        waiting.forEach(each -> machine.onFailed(each.context, RequestContext.Failure.LOST));
        waiting = new ArrayList<>();
    }
}
