package dev.huck.transport.redcon;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.api.spi.Gateway;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.raft.testkit.transport.session.IdleSession;
import dev.huck.transport.redcon.io.LargeMessageExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A fake engine that implements PING, ECHO and a few test commands. Like the real engine it processes batches on its
 * own thread and flushes once per batch; with {@code threaded} false it answers on the I/O thread. The names of its
 * test commands, ZEROS and TYPES, can't occur in the random input of {@link RespDifferentialTest}.
 */
public final class FakeEngine implements Gateway, AutoCloseable {
    public final BlockingQueue<byte[]> frames = new LinkedBlockingQueue<>();
    public final BlockingQueue<String> unreachable = new LinkedBlockingQueue<>();
    final List<String> executed = new CopyOnWriteArrayList<>();
    final List<Integer> batches = new CopyOnWriteArrayList<>();
    /** Whether the engine pauses reading after each batch. */
    volatile boolean pausesReading;

    /** Lets a test handle a command on the connection's thread; returns false for the default handling. */
    volatile BiPredicate<FakeSession, Command> interceptor = (session, command) -> false;

    final List<FakeSession> sessions = new CopyOnWriteArrayList<>();
    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final boolean threaded;

    FakeEngine(boolean threaded) {
        this.threaded = threaded;
        known.addAll(List.of("ping", "echo", "zeros", "types"));
    }

    @Override
    public void unreachable(String address) {
        unreachable.add(address);
    }

    @Override
    public FakeSession connected(ClientConnection connection) {
        FakeSession session = new FakeSession(connection);
        sessions.add(session);
        return session;
    }

    final List<FakeClient> clients = new CopyOnWriteArrayList<>();

    @Override
    public FakeClient client(String remote) {
        FakeClient client = new FakeClient(remote, thread);
        clients.add(client);
        return client;
    }

    /** Released when a large frame has reached the engine. */
    public final CountDownLatch largeFrameArrived = new CountDownLatch(1);

    /** The engine blocks on a large frame until this latch is released. */
    public volatile CountDownLatch largeFrameGate = new CountDownLatch(0);

    @Override
    public void received(byte[] frame) {
        if (frame.length > LargeMessageExecutor.LARGE_BYTES) {
            largeFrameArrived.countDown();
            try {
                largeFrameGate.await();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }
        frames.add(frame);
    }

    /** The address that the engine reports as the sender of frames; null to report none. */
    public volatile @Nullable String sender;

    volatile boolean leads = true;

    @Override
    public boolean leads() {
        return leads;
    }

    /** Whether the engine reports that frames are addressed to another node. */
    public volatile boolean isWrongNode;

    @Override
    public boolean received(byte[] frame, Consumer<String> speaks) {
        received(frame);
        if (sender != null && !isWrongNode) {
            speaks.accept(sender);
        }
        return !isWrongNode;
    }

    /**
     * The names of the commands that the engine claims to know. A name that a test adds is still answered as an unknown
     * command.
     */
    final Set<String> known = ConcurrentHashMap.newKeySet();

    /** Blocks the engine's thread, so that nothing is answered until the returned latch is released. */
    CountDownLatch blockReplies() {
        CountDownLatch goOn = new CountDownLatch(1);
        thread.execute(() -> {
            try {
                goOn.await();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        });
        return goOn;
    }

    @Override
    public void close() {
        thread.shutdown();
    }

    final class FakeSession extends IdleSession {
        final ClientConnection connection;
        volatile boolean closed;
        private List<Consumer<ReplySink>> batch = new ArrayList<>();

        FakeSession(ClientConnection connection) {
            this.connection = connection;
        }

        @Override
        public void submit(Command command) {
            if (!interceptor.test(this, command)) {
                batch.add(reply -> answer(command, reply));
            }
        }

        volatile boolean busy;
        /** How often the client has caught up with its replies. */
        final AtomicInteger caughtUp = new AtomicInteger();

        @Override
        public void writable() {
            caughtUp.incrementAndGet();
        }

        @Override
        public boolean isBusy() {
            return busy;
        }

        @Override
        public boolean knows(Command command) {
            return known.contains(command.name());
        }

        @Override
        public boolean servesWhileFull(Command command) {
            return command.name().equals("echo");
        }

        @Override
        public boolean writes(Command command) {
            return !knows(command);
        }

        @Override
        public void reply(Consumer<ReplySink> respond) {
            batch.add(respond);
        }

        @Override
        public void flush() {
            List<Consumer<ReplySink>> taken = batch;
            batch = new ArrayList<>();
            batches.add(taken.size());
            if (pausesReading) {
                connection.setReading(false);
            }
            if (threaded) {
                thread.execute(() -> run(taken));
            } else {
                run(taken);
            }
        }

        private void run(List<Consumer<ReplySink>> taken) {
            taken.forEach(respond -> respond.accept(connection.replies()));
            connection.flush();
        }

        @Override
        public void closed() {
            closed = true;
        }
    }

    /** Reports an exception as an error reply, because a missing reply would only show as a timeout. */
    private void answer(Command command, ReplySink reply) {
        try {
            execute(command, reply);
        } catch (RuntimeException e) {
            reply.error("ERR the fake engine failed: " + e);
        }
    }

    private void execute(Command command, ReplySink reply) {
        executed.add(command.name());
        switch (command.name()) {
            case "ping" -> ping(command, reply);
            case "echo" -> {
                if (command.count() == 1) {
                    reply.bulk(command.bytes(0));
                } else {
                    arity(command, reply);
                }
            }
            case "zeros" -> reply.bulk(new byte[(int) command.integer(0)]);
            case "types" -> types(reply);
            default ->
                reply.error(String.valueOf(CommandException.unknown(command).getMessage()));
        }
    }

    private static void ping(Command command, ReplySink reply) {
        switch (command.count()) {
            case 0 -> reply.simple("PONG");
            case 1 -> reply.bulk(command.bytes(0));
            default -> arity(command, reply);
        }
    }

    private static void arity(Command command, ReplySink reply) {
        reply.error(
                String.valueOf(CommandException.wrongNumberOfArguments(command).getMessage()));
    }

    public static void types(ReplySink reply) {
        reply.array(10);
        reply.simple("fine");
        reply.error("ERR no");
        reply.integer(-7);
        reply.text("text");
        reply.nil();
        reply.nilArray();
        reply.map(1);
        reply.text("k");
        reply.set(1);
        reply.integer(1);
        reply.decimal(2.5);
        reply.bool(true);
        reply.verbatim("hello");
    }

    @Override
    public long firstClientId() {
        return 1;
    }

    @Override
    public boolean isMasterAt(int clusterPortIndex) {
        return leads();
    }

    @Override
    public int disconnectClientsOf(String user) {
        return 0;
    }

    @Override
    public Node node() {
        throw new UnsupportedOperationException(
                "this Gateway does not override node(), which connections of other protocols need");
    }

    @Override
    public boolean may(String remote, String user, String password, Command command) {
        return true;
    }
}
