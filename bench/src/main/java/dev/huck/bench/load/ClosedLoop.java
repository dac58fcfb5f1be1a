package dev.huck.bench.load;

import dev.huck.bench.load.protocol.Language;
import java.io.IOException;
import java.nio.channels.Selector;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Paces a load at the highest rate that the server can handle. Each connection sends a full pipeline, and the next one
 * when all replies have arrived. A connection that several clients share sends a new request after each reply.
 */
final class ClosedLoop implements Pace {
    private final List<Connection> connections;
    private final Selector selector;
    private final Language language;
    private final boolean isShared;
    private long left;
    private boolean begun;

    /**
     * Creates the pacer for one phase of a run.
     *
     * @param isShared whether clients share a connection
     * @param operations the number of operations after which the phase ends
     */
    ClosedLoop(List<Connection> connections, Selector selector, Language language, boolean isShared, long operations) {
        this.connections = connections;
        this.selector = selector;
        this.language = language;
        this.isShared = isShared;
        this.left = operations;
    }

    @Override
    public void turn(long now) throws IOException {
        if (!begun) {
            begun = true;
            for (Connection connection : connections) {
                answered(connection, now);
            }
        }
    }

    @Override
    public void answered(Connection connection, long now) throws IOException {
        if ((isShared || connection.open() == 0) && left > 0) {
            int count = (int) Math.min(left, connection.room());
            left -= count;
            for (int i = 0; i < count; i++) {
                connection.ask(language, now);
            }
            connection.flush(selector);
        }
    }

    @Override
    public long quiet(long now) {
        return Long.MAX_VALUE;
    }

    @Override
    public void end(long now) {
        left = 0;
    }

    @Override
    public void late(LongConsumer begins) {
        // In a closed loop no operation is late, because none is due until a pipeline has capacity.
    }
}
