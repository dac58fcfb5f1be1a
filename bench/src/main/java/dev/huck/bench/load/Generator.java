package dev.huck.bench.load;

import dev.huck.bench.load.protocol.Errors;
import dev.huck.bench.load.protocol.Language;
import dev.huck.bench.load.protocol.Mix;
import dev.huck.bench.load.protocol.Requests;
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
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;

/**
 * Puts a load on a server and measures it. The generator often shares the processors with the server, so it has one
 * thread, encodes each request once, only counts replies, and allocates nothing per operation.
 */
public final class Generator implements AutoCloseable {
    private static final int RECEIVE_BYTES = 1 << 18;
    /**
     * A few errors are acceptable, for example when the leader changes. With more, the result would not be that of the
     * requested load.
     */
    private static final int FEW_ERRORS = 10;

    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long MILLI_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    /**
     * The interval for polling the selector in an open loop. The selector's own timeouts are whole milliseconds, which
     * is too coarse.
     */
    private static final long NAP_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    private final Load load;
    private final Selector selector = Selector.open();
    private final List<Connection> connections = new ArrayList<>();
    private final Errors errors = new Errors();
    private final ByteBuffer in = ByteBuffer.allocateDirect(RECEIVE_BYTES);
    private final Consumer<SelectionKey> ready = this::ready;
    private final Histogram latencies = new Histogram(3);
    private final Language language;

    private Pace pace;
    private long answered;
    private long lastAnswer = System.nanoTime();
    /** Operations scheduled before this time belong to the warm-up. */
    private long since = Long.MAX_VALUE;

    private Generator(Load load) throws IOException {
        this.load = load;
        SplittableRandom random = new SplittableRandom(1);
        language = load.command().language(load.size(), () -> random.nextLong(load.keys()));
        pace = new ClosedLoop(connections, selector, language, false, 0);
    }

    /**
     * Runs a load against its targets and returns the measurements.
     *
     * @param watch monitors the server's processes
     * @throws IOException also if there were more than a few error replies, or no replies at all
     */
    public static LoadResult run(Load load, Watch watch) throws IOException {
        try (Generator generator = new Generator(load)) {
            return generator.run(watch);
        }
    }

    private LoadResult run(Watch watch) throws IOException {
        connect();
        if (load.fill()) {
            fill();
        }
        begin();
        turnUntil(System.nanoTime() + nanos(load.warmup()));

        watch.begin();
        since = System.nanoTime();
        begin();
        long before = answered;
        turnUntil(since + nanos(load.seconds()));
        long end = System.nanoTime();
        long operations = answered - before;
        if (operations == 0) {
            throw new IOException("no reply in " + load.seconds() + " s");
        }
        Usage usage = watch.end(operations);

        long unanswered = settle(end);
        return new LoadResult(
                load,
                operations * 1e9 / (end - since),
                LoadResult.Latency.of(latencies),
                errors.count(),
                errors.first(),
                unanswered,
                usage);
    }

    private void connect() throws IOException {
        for (int i = 0; i < load.connections(); i++) {
            String target = load.targets().get(i % load.targets().size());
            Connection connection = new Connection(target, load.pipeline(), language, errors);
            connections.add(connection);
            for (byte[] greeting : language.greetings()) {
                connection.call(greeting);
                errors.check(0);
            }
            if (load.consistency() != null) {
                connection.call(Requests.encode("RAFT", "READ", load.consistency()));
                errors.check(0);
            }
            connection.register(selector);
        }
    }

    /** Sets each key once. */
    private void fill() throws IOException {
        long[] next = new long[1];
        Requests each = new Requests(Mix.SET, load.size(), () -> next[0]++);
        pace = new ClosedLoop(connections, selector, each, false, load.keys());
        long before = answered;
        lastAnswer = System.nanoTime();
        while (answered - before < load.keys()) {
            turn(MILLI_NANOS);
            if (System.nanoTime() - lastAnswer > SILENCE_NANOS) {
                throw new IOException("no reply for " + TimeUnit.NANOSECONDS.toSeconds(SILENCE_NANOS) + " s");
            }
        }
    }

    /** Starts a new pacer at the load's rate, regardless of pending or late operations. */
    private void begin() {
        pace = load.rate() > 0
                ? new OpenLoop(connections, selector, language, new Arrivals(System.nanoTime(), load.rate()))
                : new ClosedLoop(connections, selector, language, load.command().isShared(), Long.MAX_VALUE);
    }

    private void turnUntil(long end) throws IOException {
        for (long left = end - System.nanoTime(); left > 0; left = end - System.nanoTime()) {
            turn(left);
        }
    }

    /**
     * Waits for pending and late operations, because ignoring them would hide the highest latencies. An operation that
     * is still unanswered at the timeout is recorded with its age as its latency.
     *
     * @return the number of unanswered operations
     */
    private long settle(long end) throws IOException {
        pace.end(end);
        do {
            turn(MILLI_NANOS);
            pace.turn(System.nanoTime()); // Late operations may fit into a pipeline now.
        } while (isUnderWay() && System.nanoTime() - end < SILENCE_NANOS);
        long before = latencies.getTotalCount();
        long now = System.nanoTime();
        pace.late(begin -> record(begin, now));
        for (Connection connection : connections) {
            while (connection.open() > 0) {
                record(connection.end(), now);
            }
        }
        return latencies.getTotalCount() - before;
    }

    private boolean isUnderWay() {
        for (Connection connection : connections) {
            if (connection.open() > 0) {
                return true;
            }
        }
        return false;
    }

    /** Starts due operations, then waits at most the given time for replies and processes them. */
    private void turn(long nanos) throws IOException {
        long now = System.nanoTime();
        pace.turn(now);
        long wait = Math.min(nanos, pace.quiet(now));
        try {
            if (wait >= MILLI_NANOS) {
                selector.select(ready, TimeUnit.NANOSECONDS.toMillis(wait));
            } else if (selector.selectNow(ready) == 0) {
                LockSupport.parkNanos(isUnderWay() ? Math.min(wait, NAP_NANOS) : wait);
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        errors.check(FEW_ERRORS);
    }

    private void ready(SelectionKey key) {
        Connection connection = (Connection) key.attachment();
        try {
            if (key.isWritable()) {
                connection.flush(selector);
            }
            if (key.isReadable()) {
                int replies = connection.receive(in);
                long now = System.nanoTime();
                for (int i = 0; i < replies; i++) {
                    record(connection.end(), now);
                }
                if (replies > 0) {
                    answered += replies;
                    lastAnswer = now;
                    pace.answered(connection, now);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void record(long begin, long now) {
        if (begin >= since) {
            latencies.recordValue(now - begin);
        }
    }

    private static long nanos(double seconds) {
        return (long) (seconds * 1e9);
    }

    @Override
    public void close() throws IOException {
        for (Connection connection : connections) {
            connection.close();
        }
        selector.close();
    }
}
