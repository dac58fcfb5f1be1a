package dev.huck.bench.load;

import dev.huck.bench.load.protocol.LoadProtocol;
import java.io.IOException;
import java.nio.channels.Selector;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Starts operations at a constant rate, as many independent clients would. If all pipelines are full, an operation
 * waits, and its latency still counts from its scheduled start.
 */
final class OpenLoopPacer implements LoadPacer {
    private final List<LoadConnection> connections;
    private final Selector selector;
    private final LoadProtocol protocol;
    private final LoadArrivalSchedule arrivals;
    private int turn;

    OpenLoopPacer(
            List<LoadConnection> connections, Selector selector, LoadProtocol protocol, LoadArrivalSchedule arrivals) {
        this.connections = connections;
        this.selector = selector;
        this.protocol = protocol;
        this.arrivals = arrivals;
    }

    @Override
    public void startDueOperations(long now) throws IOException {
        long due = arrivals.dueCount(now);
        for (int tried = 0; due > 0 && tried < connections.size(); tried++) {
            LoadConnection connection = connections.get(turn);
            turn = (turn + 1) % connections.size();
            int count = (int) Math.min(due, connection.freeSlots());
            for (int i = 0; i < count; i++) {
                connection.startOperation(protocol, arrivals.next());
            }
            if (count > 0) {
                connection.flush(selector);
            }
            due -= count;
        }
    }

    @Override
    public void onReplies(LoadConnection connection, long now) {
        // The next event-loop iteration uses the pipeline slots that these replies freed.
    }

    @Override
    public long nanosUntilNext(long now) {
        return arrivals.dueCount(now) > 0 ? Long.MAX_VALUE : arrivals.nanosUntilNext(now);
    }

    @Override
    public void end(long now) {
        arrivals.end(now);
    }

    @Override
    public void forEachLateOperation(LongConsumer begins) {
        while (arrivals.dueCount(Long.MAX_VALUE) > 0) {
            begins.accept(arrivals.next());
        }
    }
}
