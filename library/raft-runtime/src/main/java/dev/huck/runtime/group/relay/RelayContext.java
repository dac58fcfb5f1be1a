package dev.huck.runtime.group.relay;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.Lane;
import dev.huck.runtime.env.BatchingQueue;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** What the links of a node's relay share: their thread, their timing, and the way to other nodes. */
final class RelayContext {
    private static final int MAX_TASKS_PER_BATCH = 4096;

    final EventThread thread;
    final long tickNanos;

    /** A link ends when its other end has been silent for this long. */
    final long timeoutNanos;

    private final NodeEnvironment environment;
    private final Relay.Network network;
    private final BatchingQueue<Runnable> tasks;

    /** The channels that have something to send at the end of the current batch. */
    private final Set<ReliableChannel> touched = new LinkedHashSet<>();

    RelayContext(NodeEnvironment environment, Options options, Relay.Network network) {
        this.environment = environment;
        this.network = network;
        this.thread = environment.newThread("relay");
        this.tickNanos = options.heartbeat().toNanos();
        this.timeoutNanos = 2 * options.electionTimeoutMax().toNanos();
        this.tasks = new BatchingQueue<>(thread, MAX_TASKS_PER_BATCH, this::runBatch);
    }

    long now() {
        return environment.nanoTime();
    }

    /** Runs a task on the relay's thread. Thread-safe. */
    void post(Runnable task) {
        tasks.post(task);
    }

    private void runBatch(List<Runnable> batch) {
        batch.forEach(Runnable::run);
        long now = now();
        touched.forEach(channel -> channel.flush(now));
        touched.clear();
    }

    void flushAfterBatch(ReliableChannel channel) {
        touched.add(channel);
    }

    ReliableChannel newChannel(String address, RelayFrame.Type type, long link, long token) {
        return new ReliableChannel(
                (sequence, acknowledged, payload) -> send(
                        address,
                        new RelayFrame(
                                network.clusterId(),
                                type,
                                link,
                                token,
                                sequence,
                                acknowledged,
                                network.address(),
                                payload)),
                tickNanos,
                now());
    }

    /** Sends a frame without a payload. */
    void send(String address, RelayFrame.Type type, long link, long token) {
        send(
                address,
                new RelayFrame(
                        network.clusterId(), type, link, token, 0, 0, network.address(), ByteBuffer.allocate(0)));
    }

    private void send(String address, RelayFrame frame) {
        network.send(address, frame.payload().hasRemaining() ? Lane.APPEND : Lane.CONTROL, frame.encode());
    }
}
