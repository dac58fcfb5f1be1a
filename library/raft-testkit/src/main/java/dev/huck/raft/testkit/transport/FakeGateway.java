package dev.huck.raft.testkit.transport;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.api.spi.Gateway;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.raft.api.spi.Transport;
import dev.huck.raft.api.spi.TransportProvider;
import dev.huck.raft.testkit.transport.session.IdleSession;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A fake engine behind the transport under test. It records received frames, and answers each command with its first
 * argument. If the options have a password, it runs commands only after a login.
 */
final class FakeGateway implements Gateway, AutoCloseable {
    final BlockingQueue<byte[]> frames = new LinkedBlockingQueue<>();
    final List<RecordingSession> sessions = new CopyOnWriteArrayList<>();
    final List<FakeNodeClient> nodeClients = new CopyOnWriteArrayList<>();
    /** How many commands the sessions have refused for lack of a login. */
    final AtomicInteger refusals = new AtomicInteger();

    final Transport transport;
    private final Options options;

    FakeGateway(TransportProvider provider, Options options) throws IOException {
        this.options = options;
        this.transport = provider.open(options);
    }

    /** Returns the address of the node's port, followed by that of its cluster port if it has one. */
    List<String> addresses() {
        return options.clusterPort() == 0
                ? List.of(transport.address())
                : List.of(transport.address(), "127.0.0.1:" + options.clusterPort());
    }

    /** Whether a session has run a command with this name and first argument. */
    boolean hasRun(String command) {
        return sessions.stream().anyMatch(session -> session.commands.contains(command));
    }

    FakeGateway start() {
        transport.start(this);
        return this;
    }

    @Override
    public RecordingSession connected(ClientConnection connection) {
        RecordingSession guest = new RecordingSession(connection);
        sessions.add(guest);
        return guest;
    }

    @Override
    public Client client(String remote) {
        FakeNodeClient agent = new FakeNodeClient();
        nodeClients.add(agent);
        return agent;
    }

    @Override
    public void received(byte[] frame) {
        frames.add(frame);
    }

    @Override
    public void close() {
        transport.close();
    }

    /** A fake in-process client of the node, for a connection that another protocol has taken over. */
    static final class FakeNodeClient implements Client {
        final AtomicInteger closed = new AtomicInteger();

        @Override
        public CompletionStage<Result> send(Command command) {
            return CompletableFuture.completedFuture(new Result.Simple(command.name()));
        }

        @Override
        public CompletionStage<Result> send(ReadOptions options, Command command) {
            return send(command);
        }

        @Override
        public long lastIndex() {
            return 0;
        }

        @Override
        public void close() {
            closed.incrementAndGet();
        }
    }

    /** A fake handler of one client's connection, which records its commands. */
    final class RecordingSession extends IdleSession {
        /** The command after which an {@link EchoHandler} takes over the connection. */
        static final String LEAVE = "leave";

        final ClientConnection connection;
        /** Names and first arguments of the received commands. */
        final List<String> commands = new CopyOnWriteArrayList<>();

        final AtomicInteger closed = new AtomicInteger();
        /** The violations of the transport contract that this session has observed. */
        final List<String> violations = new CopyOnWriteArrayList<>();
        /** Whether to stop reading after each batch. */
        volatile boolean pausesReading;

        /**
         * The handler that has taken over the connection after the command {@link #LEAVE}; null if the transport does
         * not support takeover.
         */
        final CompletableFuture<@Nullable EchoHandler> successor = new CompletableFuture<>();

        private final AtomicBoolean busy = new AtomicBoolean();
        private boolean leaves;
        private List<Consumer<ReplySink>> batch = new ArrayList<>();

        private volatile boolean isLoggedIn = options.password().isEmpty();

        RecordingSession(ClientConnection connection) {
            this.connection = connection;
        }

        private void runExclusively(Runnable call) {
            if (!busy.compareAndSet(false, true)) {
                violations.add("two threads call one connection's session at the same time");
            }
            call.run();
            busy.set(false);
        }

        @Override
        public void submit(Command command) {
            runExclusively(() -> {
                if (command.name().equals("auth") || !isLoggedIn) {
                    String error = command.name().equals("auth")
                            ? login(null, command.bytes(command.count() - 1))
                            : refusal(command);
                    batch.add(error == null ? ReplySink::ok : reply -> reply.error(error));
                    return;
                }
                if (command.name().equals(LEAVE)) {
                    connection.setReading(false); // the following bytes are not for this session
                    leaves = true;
                    return;
                }
                String argument = command.count() == 0 ? "" : command.string(0);
                commands.add(command.name() + " " + argument);
                batch.add(reply -> reply.text(argument));
            });
        }

        @Override
        public @Nullable String login(@Nullable String user, byte[] password) {
            boolean isRight = options.password().equals(Optional.of(new String(password, StandardCharsets.UTF_8)));
            if (isRight) {
                isLoggedIn = true;
            }
            return isRight ? null : "WRONGPASS invalid username-password pair or user is disabled.";
        }

        @Override
        public boolean isLoggedIn() {
            return isLoggedIn;
        }

        @Override
        public @Nullable String refusal(Command command) {
            if (isLoggedIn || command.name().equals("auth")) {
                return null;
            }
            refusals.incrementAndGet();
            return "NOAUTH Authentication required.";
        }

        /** Sends a message that the client has not asked for, as the engine does from its own thread. */
        synchronized void push(byte[] message) {
            connection.replies().bulk(message);
            connection.flush();
        }

        @Override
        public void reply(Consumer<ReplySink> respond) {
            runExclusively(() -> batch.add(respond));
        }

        @Override
        public synchronized void flush() {
            runExclusively(() -> {
                if (pausesReading) {
                    connection.setReading(false);
                }
                List<Consumer<ReplySink>> taken = batch;
                batch = new ArrayList<>();
                taken.forEach(respond -> respond.accept(connection.replies()));
                connection.flush();
                if (leaves) {
                    leaves = false;
                    new Thread(this::handOverConnection, "guest-leaves")
                            .start(); // a real engine calls from its own threads too
                }
            });
        }

        private void handOverConnection() {
            boolean taken = connection.takeOver(
                    by -> {
                        EchoHandler echo = new EchoHandler(by, this);
                        successor.complete(echo);
                        return echo;
                    },
                    () -> client(connection.remote()));
            if (!taken) {
                successor.complete(null);
                connection.setReading(true);
            }
        }

        @Override
        public void closed() {
            runExclusively(closed::incrementAndGet);
        }
    }

    @Override
    public long firstClientId() {
        return 1;
    }

    @Override
    public boolean received(byte[] frame, Consumer<String> sender) {
        received(frame);
        return true;
    }

    @Override
    public void unreachable(String address) {}

    @Override
    public boolean leads() {
        return true;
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
