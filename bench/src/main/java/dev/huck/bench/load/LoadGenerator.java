package dev.huck.bench.load;

import dev.huck.bench.load.protocol.ErrorReplyCounter;
import dev.huck.bench.load.protocol.LoadOperationMix;
import dev.huck.bench.load.protocol.LoadProtocol;
import dev.huck.bench.load.protocol.RespSetGetProtocol;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.HdrHistogram.Histogram;

/**
 * Puts a load on a server and measures it. The generator often shares the processors with the server, so it has one
 * thread, encodes each request once, only counts replies, and allocates nothing per operation.
 */
public final class LoadGenerator implements AutoCloseable {
    private static final int RECEIVE_BYTES = 1 << 18;
    /**
     * A few errors are acceptable, for example when the leader changes. With more, the result would not be that of the
     * requested load.
     */
    private static final int MAX_ERROR_REPLIES = 10;

    private static final long REPLY_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long MILLI_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    /**
     * The interval for polling the selector in an open loop. The selector's own timeouts are whole milliseconds, which
     * is too coarse.
     */
    private static final long POLL_INTERVAL_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    private final LoadSpec load;
    private final Selector selector = Selector.open();
    private final List<LoadConnection> connections = new ArrayList<>();
    private final ErrorReplyCounter errors = new ErrorReplyCounter();
    private final ByteBuffer in = ByteBuffer.allocateDirect(RECEIVE_BYTES);
    private final Consumer<SelectionKey> ready = this::ready;
    private final Histogram latencies = new Histogram(3);
    private final LoadProtocol language;

    private LoadPacer pacer;
    private long answered;
    private long lastAnswer = System.nanoTime();
    /** Operations scheduled before this time belong to the warm-up. */
    private long measurementStart = Long.MAX_VALUE;

    private int maxErrorReplies = MAX_ERROR_REPLIES;
    private BooleanSupplier isDone = () -> false;

    private LoadGenerator(LoadSpec load, LongSupplier keys) throws IOException {
        this(load, load.command().protocol(load.size(), load.pipeline(), keys));
    }

    private LoadGenerator(LoadSpec load, LoadProtocol protocol) throws IOException {
        this.load = load;
        language = protocol;
        pacer = new ClosedLoopPacer(connections, selector, language, false, 0);
    }

    /**
     * Runs a load against its targets and returns the measurements.
     *
     * @param monitor monitors the server's processes
     * @throws IOException also if there were more than a few error replies, or no replies at all
     */
    public static LoadResult run(LoadSpec load, ResourceMonitor monitor) throws IOException {
        SplittableRandom random = new SplittableRandom();
        try (LoadGenerator generator = new LoadGenerator(load, () -> random.nextLong(load.keys()))) {
            return generator.run(monitor);
        }
    }

    /** Runs a load whose requests come from a protocol, instead of the load's command and keys. */
    public static LoadResult run(LoadSpec load, LoadProtocol protocol, ResourceMonitor monitor) throws IOException {
        try (LoadGenerator generator = new LoadGenerator(load, protocol)) {
            return generator.run(monitor);
        }
    }

    /**
     * Sends a load's command once for each key, in random order and at full speed, however long that takes. The load's
     * durations and rate are ignored.
     */
    public static LoadResult runForEachKey(LoadSpec load, ResourceMonitor monitor) throws IOException {
        try (LoadGenerator generator = new LoadGenerator(load, new ShuffledKeyNumbers(load.keys()))) {
            generator.connect();
            monitor.begin();
            generator.measurementStart = System.nanoTime();
            generator.sendForEachKey(generator.language);
            return generator.finish(generator.answered, monitor);
        }
    }

    private LoadResult run(ResourceMonitor monitor) throws IOException {
        connect();
        if (load.fill()) {
            fill();
        }
        startPacer();
        pollUntil(System.nanoTime() + nanos(load.warmup()));

        monitor.begin();
        measurementStart = System.nanoTime();
        startPacer();
        long before = answered;
        pollUntil(measurementStart + nanos(load.seconds()));
        // A stall of the server can outlast a short measurement.
        while (answered == before && System.nanoTime() - lastAnswer < REPLY_TIMEOUT_NANOS) {
            pollOnce(MILLI_NANOS);
        }
        return finish(answered - before, monitor);
    }

    private LoadResult finish(long operations, ResourceMonitor monitor) throws IOException {
        long end = System.nanoTime();
        if (operations == 0) {
            throw new IOException("no reply in " + load.seconds() + " s");
        }
        ResourceUsage usage = monitor.end(operations);

        long unanswered = drainPending(end);
        return new LoadResult(
                load,
                operations * 1e9 / (end - measurementStart),
                LoadResult.Latency.of(latencies),
                errors.count(),
                errors.first(),
                unanswered,
                usage);
    }

    private void connect() throws IOException {
        for (int i = 0; i < load.connections(); i++) {
            int target = i % load.targets().size();
            LoadConnection connection =
                    new LoadConnection(load.targets().get(target), target, load.pipeline(), language, errors);
            connections.add(connection);
            for (byte[] greeting : language.handshakeRequests()) {
                connection.call(greeting);
                errors.requireAtMost(0);
            }
            if (load.consistency() != null) {
                connection.call(RespSetGetProtocol.encode("RAFT", "READ", load.consistency()));
                errors.requireAtMost(0);
            }
            connection.register(selector);
        }
    }

    /** Sets each key once. */
    private void fill() throws IOException {
        long[] next = new long[1];
        sendForEachKey(new RespSetGetProtocol(LoadOperationMix.SET, load.size(), () -> next[0]++));
    }

    private void sendForEachKey(LoadProtocol each) throws IOException {
        pacer = new ClosedLoopPacer(connections, selector, each, false, load.keys());
        long before = answered;
        lastAnswer = System.nanoTime();
        while (answered - before < load.keys()) {
            pollOnce(MILLI_NANOS);
            if (System.nanoTime() - lastAnswer > REPLY_TIMEOUT_NANOS) {
                throw new IOException("no reply for " + TimeUnit.NANOSECONDS.toSeconds(REPLY_TIMEOUT_NANOS) + " s");
            }
        }
    }

    /** Starts a new pacer at the load's rate, regardless of pending or late operations. */
    private void startPacer() {
        pacer = load.rate() > 0
                ? new OpenLoopPacer(
                        connections, selector, language, new LoadArrivalSchedule(System.nanoTime(), load.rate()))
                : new ClosedLoopPacer(
                        connections, selector, language, load.command().isShared(), Long.MAX_VALUE);
    }

    private void pollUntil(long end) throws IOException {
        for (long left = end - System.nanoTime(); left > 0 && !isDone.getAsBoolean(); left = end - System.nanoTime()) {
            pollOnce(left);
        }
    }

    /**
     * Waits for pending and late operations, because ignoring them would hide the highest latencies. An operation that
     * is still unanswered at the timeout is recorded with its age as its latency.
     *
     * @return the number of unanswered operations
     */
    private long drainPending(long end) throws IOException {
        pacer.end(end);
        do {
            pollOnce(MILLI_NANOS);
            pacer.startDueOperations(System.nanoTime()); // Late operations may fit into a pipeline now.
        } while (hasPendingOperations() && System.nanoTime() - end < REPLY_TIMEOUT_NANOS);
        long before = latencies.getTotalCount();
        long now = System.nanoTime();
        pacer.forEachLateOperation(begin -> record(begin, now));
        for (LoadConnection connection : connections) {
            while (connection.pending() > 0) {
                record(connection.completeOldest(), now);
            }
        }
        return latencies.getTotalCount() - before;
    }

    private boolean hasPendingOperations() {
        for (LoadConnection connection : connections) {
            if (connection.pending() > 0) {
                return true;
            }
        }
        return false;
    }

    /** Starts due operations, then waits at most the given time for replies and processes them. */
    private void pollOnce(long nanos) throws IOException {
        long now = System.nanoTime();
        pacer.startDueOperations(now);
        long wait = Math.min(nanos, pacer.nanosUntilNext(now));
        try {
            if (wait >= MILLI_NANOS) {
                selector.select(ready, TimeUnit.NANOSECONDS.toMillis(wait));
            } else if (selector.selectNow(ready) == 0) {
                LockSupport.parkNanos(hasPendingOperations() ? Math.min(wait, POLL_INTERVAL_NANOS) : wait);
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        errors.requireAtMost(maxErrorReplies);
    }

    private void ready(SelectionKey key) {
        LoadConnection connection = (LoadConnection) key.attachment();
        try {
            if (key.isWritable()) {
                connection.flush(selector);
            }
            if (key.isReadable()) {
                int replies = connection.receive(in);
                long now = System.nanoTime();
                for (int i = 0; i < replies; i++) {
                    record(connection.completeOldest(), now);
                }
                if (replies > 0) {
                    answered += replies;
                    lastAnswer = now;
                    pacer.onReplies(connection, now);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void record(long begin, long now) {
        if (begin >= measurementStart) {
            latencies.recordValue(now - begin);
        }
    }

    private static long nanos(double seconds) {
        return (long) (seconds * 1e9);
    }

    @Override
    public void close() throws IOException {
        for (LoadConnection connection : connections) {
            connection.close();
        }
        selector.close();
    }
}
