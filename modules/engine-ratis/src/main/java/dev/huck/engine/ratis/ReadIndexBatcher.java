package dev.huck.engine.ratis;

import dev.huck.raft.core.engine.ClientRequest;
import dev.huck.raft.core.engine.ReplicatedMachine;
import dev.huck.raft.core.platform.env.EventThread;
import dev.huck.raft.core.platform.env.NodeEnvironment;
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
    private static final String TIMEOUT_ERROR =
            "CLUSTERDOWN leadership could not be confirmed in time; nothing was read";

    private final NodeEnvironment environment;
    private final EventThread thread;
    private final Consumer<Runnable> eventLoop;
    private final RatisDivision ratis;
    private final ReplicatedMachine machine;
    private final long requestNanos;
    private final long roundTimeoutNanos;
    private List<QueuedRead> waiting = new ArrayList<>();
    /** Whether the state machine has asked how up to date its state is. */
    private boolean refreshWanted;

    private long round;
    private boolean inFlight;

    private record QueuedRead(ClientRequest request, long deadline) {}

    ReadIndexBatcher(
            NodeEnvironment environment,
            EventThread thread,
            Consumer<Runnable> eventLoop,
            RatisDivision ratis,
            ReplicatedMachine machine,
            long requestNanos,
            long roundTimeoutNanos) {
        this.environment = environment;
        this.thread = thread;
        this.eventLoop = eventLoop;
        this.ratis = ratis;
        this.machine = machine;
        this.requestNanos = requestNanos;
        this.roundTimeoutNanos = roundTimeoutNanos;
    }

    void add(ClientRequest read) {
        waiting.add(new QueuedRead(read, environment.nanoTime() + requestNanos));
    }

    void refresh() {
        refreshWanted = true;
    }

    boolean isIdle() {
        return waiting.isEmpty() && !inFlight;
    }

    /** Proposes the no-op entry of the next round, unless one is in flight. */
    @SuppressWarnings("FutureReturnValueIgnored") // The callback handles the result.
    void send() {
        if (inFlight || (waiting.isEmpty() && !refreshWanted)) {
            return;
        }
        inFlight = true;
        long now = environment.nanoTime();
        long number = ++round;
        List<QueuedRead> asked = waiting;
        waiting = new ArrayList<>();
        boolean refresh = refreshWanted;
        refreshWanted = false;
        ratis.commitNoOp()
                .whenComplete((index, failure) -> eventLoop.accept(() -> {
                    if (number != round || !inFlight) {
                        return; // This round has timed out, and its reads were queued again.
                    }
                    if (failure == null) {
                        inFlight = false;
                        machine.readReady(
                                asked.stream().map(QueuedRead::request).toList(), index, 0);
                        if (refresh) {
                            machine.onCommitIndexConfirmed(index, now);
                        }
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
        if (!late.isEmpty()) {
            machine.fail(late.stream().map(QueuedRead::request).toList(), TIMEOUT_ERROR);
        }
    }

    void stop() {
        machine.fail(
                waiting.stream().map(QueuedRead::request).toList(),
                "CLUSTERDOWN the node is stopping; nothing was read");
        waiting = new ArrayList<>();
    }
}
