package dev.huck.engine.ratis;

import dev.huck.raft.core.contract.ReplicatedMachine;
import dev.huck.raft.core.contract.Request;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.env.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.ratis.protocol.Message;

/**
 * Confirms with the leader that this node is up to date, with one ReadIndex request for all reads that have arrived
 * since the previous request. Runs only on the event-loop thread.
 */
final class ReadRounds {
    private static final long RETRY_NANOS = 20_000_000L;
    private static final String TOO_LATE = "CLUSTERDOWN leadership could not be confirmed in time; nothing was read";

    private final Environment environment;
    private final Stage stage;
    private final Consumer<Runnable> turns;
    private final RatisServer ratis;
    private final ReplicatedMachine machine;
    private final long requestNanos;
    private final long answerNanos;
    private List<Waiting> waiting = new ArrayList<>();
    /** Whether the state machine has asked how up to date its state is. */
    private boolean refreshing;

    private long round;
    private boolean underWay;

    private record Waiting(Request request, long until) {}

    ReadRounds(
            Environment environment,
            Stage stage,
            Consumer<Runnable> turns,
            RatisServer ratis,
            ReplicatedMachine machine,
            long requestNanos,
            long answerNanos) {
        this.environment = environment;
        this.stage = stage;
        this.turns = turns;
        this.ratis = ratis;
        this.machine = machine;
        this.requestNanos = requestNanos;
        this.answerNanos = answerNanos;
    }

    void add(Request read) {
        waiting.add(new Waiting(read, environment.nanoTime() + requestNanos));
    }

    void refresh() {
        refreshing = true;
    }

    boolean isIdle() {
        return waiting.isEmpty() && !underWay;
    }

    /** Sends a ReadIndex request, unless one is in flight. */
    @SuppressWarnings("FutureReturnValueIgnored") // The callback handles the result.
    void send() {
        if (underWay || (waiting.isEmpty() && !refreshing)) {
            return;
        }
        underWay = true;
        long now = environment.nanoTime();
        long number = ++round;
        List<Waiting> asked = waiting;
        waiting = new ArrayList<>();
        boolean refresh = refreshing;
        refreshing = false;
        ratis.read()
                .whenComplete((reply, failure) -> turns.accept(() -> {
                    if (number != round || !underWay) {
                        return; // This round has timed out, and its reads were queued again.
                    }
                    long index = failure == null && reply.isSuccess() ? confirmed(reply.getMessage()) : 0;
                    if (index > 0) {
                        underWay = false;
                        machine.readReady(asked.stream().map(Waiting::request).toList(), index, 0);
                        if (refresh) {
                            machine.upToDate(index, now);
                        }
                    } else {
                        stage.schedule(RETRY_NANOS, () -> turns.accept(() -> askAgain(number, asked)));
                    }
                }));
        stage.schedule(answerNanos, () -> turns.accept(() -> askAgain(number, asked)));
    }

    /**
     * Returns the index that reads must wait for, or 0 if this node has no entry of the current term yet. In Ratis
     * 3.3.0 a leader that is the only voter answers before it knows which entries earlier terms committed, so its index
     * may be too low.
     */
    private long confirmed(Message last) {
        String[] position = last.getContent().toStringUtf8().split(" ");
        return Long.parseLong(position[1]) == ratis.term() ? Long.parseLong(position[0]) : 0;
    }

    private void askAgain(long number, List<Waiting> asked) {
        if (number != round || !underWay) {
            return;
        }
        underWay = false;
        long now = environment.nanoTime();
        List<Waiting> late = asked.stream().filter(each -> now - each.until > 0).toList();
        waiting.addAll(0, asked.stream().filter(each -> now - each.until <= 0).toList());
        if (!late.isEmpty()) {
            machine.fail(late.stream().map(Waiting::request).toList(), TOO_LATE);
        }
    }

    void stop() {
        machine.fail(
                waiting.stream().map(Waiting::request).toList(), "CLUSTERDOWN the node is stopping; nothing was read");
        waiting = new ArrayList<>();
    }
}
