package dev.huck.bench.load;

import dev.huck.bench.load.protocol.LoadProtocol;
import java.io.IOException;
import java.nio.channels.Selector;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Paces a load at the highest rate that the server can handle. Each connection sends a full pipeline, and the next one
 * when all replies have arrived. A connection that several clients share sends a new request after each reply.
 */
final class ClosedLoopPacer implements LoadPacer {
    private final List<LoadConnection> connections;
    private final Selector selector;
    private final LoadProtocol protocol;
    private final boolean isShared;
    private long remainingOperations;
    private boolean begun;

    /**
     * Creates the pacer for one phase of a run.
     *
     * @param isShared whether clients share a connection
     * @param operations the number of operations after which the phase ends
     */
    ClosedLoopPacer(
            List<LoadConnection> connections,
            Selector selector,
            LoadProtocol protocol,
            boolean isShared,
            long operations) {
        this.connections = connections;
        this.selector = selector;
        this.protocol = protocol;
        this.isShared = isShared;
        this.remainingOperations = operations;
    }

    @Override
    public void startDueOperations(long now) throws IOException {
        if (!begun) {
            begun = true;
            for (LoadConnection connection : connections) {
                onReplies(connection, now);
            }
        }
    }

    @Override
    public void onReplies(LoadConnection connection, long now) throws IOException {
        if ((isShared || connection.pending() == 0) && remainingOperations > 0) {
            int count = (int) Math.min(remainingOperations, connection.freeSlots());
            remainingOperations -= count;
            for (int i = 0; i < count; i++) {
                connection.startOperation(protocol, now);
            }
            connection.flush(selector);
        }
    }

    @Override
    public long nanosUntilNext(long now) {
        return Long.MAX_VALUE;
    }

    @Override
    public void end(long now) {
        remainingOperations = 0;
    }

    @Override
    public void forEachLateOperation(LongConsumer begins) {
        // In a closed loop no operation is late, because none is due until a pipeline has capacity.
    }
}
