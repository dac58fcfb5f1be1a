package dev.huck.bench.load;

import dev.huck.bench.load.protocol.Language;
import java.io.IOException;
import java.nio.channels.Selector;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Starts operations at a constant rate, as many independent clients would. If all pipelines are full, an operation
 * waits, and its latency still counts from its scheduled start.
 */
final class OpenLoop implements Pace {
    private final List<Connection> connections;
    private final Selector selector;
    private final Language language;
    private final Arrivals arrivals;
    private int turn;

    OpenLoop(List<Connection> connections, Selector selector, Language language, Arrivals arrivals) {
        this.connections = connections;
        this.selector = selector;
        this.language = language;
        this.arrivals = arrivals;
    }

    @Override
    public void turn(long now) throws IOException {
        long due = arrivals.due(now);
        for (int tried = 0; due > 0 && tried < connections.size(); tried++) {
            Connection connection = connections.get(turn);
            turn = (turn + 1) % connections.size();
            int count = (int) Math.min(due, connection.room());
            for (int i = 0; i < count; i++) {
                connection.ask(language, arrivals.next());
            }
            if (count > 0) {
                connection.flush(selector);
            }
            due -= count;
        }
    }

    @Override
    public void answered(Connection connection, long now) {
        // The next event-loop iteration uses the pipeline slots that these replies freed.
    }

    @Override
    public long quiet(long now) {
        return arrivals.due(now) > 0 ? Long.MAX_VALUE : arrivals.quiet(now);
    }

    @Override
    public void end(long now) {
        arrivals.end(now);
    }

    @Override
    public void late(LongConsumer begins) {
        while (arrivals.due(Long.MAX_VALUE) > 0) {
            begins.accept(arrivals.next());
        }
    }
}
