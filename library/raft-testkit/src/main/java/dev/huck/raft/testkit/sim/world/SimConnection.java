package dev.huck.raft.testkit.sim.world;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.redis.RedisSession;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.raft.api.spi.Session;
import dev.huck.raft.testkit.sim.world.SimEvent.EventType;
import dev.huck.runtime.engine.ConnectionMemoryView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A simulated client's connection to a process. It preserves order in both directions, and is closed when the process
 * dies.
 */
public final class SimConnection implements ClientConnection {
    /** The client's end of a connection, which receives replies and the notice that the connection was closed. */
    public interface ClientEndpoint {
        void replied(SimConnection connection, List<SimReply> replies);

        void closed(SimConnection connection);
    }

    /** The text of a message that invalidates the key in its bytes, or all keys if it has no bytes. */
    public static final String INVALIDATION = "(invalidation)";

    /** One client in this many reads slowly: its connection is not writable while replies are in flight. */
    private static final int SLOW_CLIENT_INTERVAL = 8;

    private final SimWorld world;
    private final SimProcess process;
    private final ClientEndpoint client;
    private final int number;
    private final SimRandom random;
    private final ReplyCollector sink = new ReplyCollector();
    private final Deque<List<Command>> unread = new ArrayDeque<>();
    private List<SimReply> written = new ArrayList<>();
    private @Nullable Session session;
    private boolean open = true;
    private boolean reading = true;
    private int repliesOnTheWay;
    /**
     * Once the node has closed the connection, later replies are discarded, and must not wait for a client that will
     * never read them.
     */
    private boolean isClosedByNode;

    private long lastToClient;
    private long lastToServer;
    /** When the last data for the client was sent. */
    private long lastLeft;

    public SimConnection(SimWorld world, SimProcess process, ClientEndpoint client, int number, SimRandom random) {
        this.world = world;
        this.process = process;
        this.client = client;
        this.number = number;
        this.random = random;
    }

    /** Starts to connect. The client may send immediately. */
    public void connect() {
        toServer(EventType.CONNECTION, 0, () -> {
            if (process.gateway() == null || !process.servesClients()) {
                close();
                return;
            }
            process.connections().add(this);
            session = process.gateway().connected(this);
        });
    }

    /** Sends several commands from the client at once. */
    public void send(List<Command> commands, long detail) {
        toServer(EventType.COMMANDS, detail, () -> {
            unread.add(commands);
            readAll();
        });
    }

    /**
     * Turns client-side caching on, which has a reply like a command. Must be called before any command is sent.
     *
     * @param broadcast whether all keys are invalidated, or only those that the client has read
     */
    public void track(boolean broadcast) {
        List<byte[]> prefixes = broadcast ? List.of(new byte[0]) : List.of();
        toServer(EventType.COMMANDS, 0, () -> {
            if (session != null && process.servesClients()) {
                RedisSession.of(session)
                        .track(new RedisSession.TrackingOptions(
                                prefixes, false, (same, keys) -> writeInvalidations(keys)));
                session.flush();
            }
        });
    }

    private void writeInvalidations(@Nullable List<byte[]> keys) {
        if (keys == null) {
            written.add(new SimReply(INVALIDATION, false, null));
        } else {
            keys.forEach(key -> written.add(new SimReply(INVALIDATION, false, key)));
        }
    }

    /** Closes the connection from the client's side. */
    public void closeFromClient() {
        open = false;
        toServer(EventType.CONNECTION, 1, this::endSession);
    }

    /** Breaks the connection because the process has died. The client may not notice if the whole host lost power. */
    public void cut(boolean noticed) {
        if (noticed) {
            closeClient();
        }
        session = null;
    }

    /** Whether the node reads from this connection. */
    public boolean isReading() {
        return reading;
    }

    /** Returns a view of the node's handler for this connection; null until the node has accepted the connection. */
    @Nullable
    public ConnectionMemoryView view() {
        return session instanceof ConnectionMemoryView view ? view : null;
    }

    private void toServer(EventType kind, long detail, Runnable action) {
        lastToServer = Math.max(world.now() + delay(), lastToServer + 1);
        long about = ((long) number << 40) ^ detail;
        world.scheduleAt(
                lastToServer, kind, process.host().number(), about, process, () -> process.run("network", action));
    }

    private void readAll() {
        while (reading && session != null && !unread.isEmpty() && process.servesClients()) {
            for (Command command : unread.remove()) {
                session.submit(command);
            }
            session.flush();
        }
    }

    private void endSession() {
        Session ended = session;
        session = null;
        process.connections().remove(this);
        if (ended != null) {
            ended.closed();
        }
    }

    @Override
    public String remote() {
        return "client:" + number;
    }

    @Override
    public ReplySink replies() {
        return sink;
    }

    @Override
    public void flush() {
        if (written.isEmpty()) {
            return;
        }
        List<SimReply> replies = written;
        written = new ArrayList<>();
        repliesOnTheWay++;
        toClient(EventType.REPLIES, replies.size(), () -> {
            if (--repliesOnTheWay == 0 && isSlow()) {
                toServer(EventType.CONNECTION, 2, this::caughtUp);
            }
            client.replied(this, replies);
        });
    }

    private boolean isSlow() {
        return number % SLOW_CLIENT_INTERVAL == 0;
    }

    private void caughtUp() {
        if (session != null) {
            session.writable();
        }
    }

    @Override
    public boolean isWritable() {
        return !isSlow() || repliesOnTheWay == 0 || isClosedByNode;
    }

    private void toClient(EventType kind, long detail, Runnable action) {
        long left = departureTime();
        lastToClient = Math.max(left + delay(), lastToClient + 1);
        long about = ((long) number << 40) ^ detail;
        world.scheduleAt(lastToClient, kind, -1, about, null, () -> {
            if (open && process.wasAliveAt(left)) {
                action.run();
            }
        });
    }

    @Override
    public void setReading(boolean on) {
        reading = on;
        if (on && !unread.isEmpty()) {
            runOnNetworkThread(EventType.COMMANDS, this::readAll);
        }
    }

    private void runOnNetworkThread(EventType kind, Runnable action) {
        world.scheduleAt(
                world.now(), kind, process.host().number(), number, process, () -> process.run("network", action));
    }

    @Override
    public void close() {
        isClosedByNode = true;
        flush();
        closeClient();
        process.connections().remove(this);
        if (session != null) {
            runOnNetworkThread(EventType.CONNECTION, this::endSession);
        }
    }

    private void closeClient() {
        long left = process.isAlive() ? departureTime() : 0;
        lastToClient = Math.max(world.now() + delay(), lastToClient + 1);
        world.scheduleAt(lastToClient, EventType.CONNECTION, -1, number, null, () -> {
            if (open && process.wasAliveAt(left)) {
                open = false;
                client.closed(this);
            }
        });
    }

    /**
     * Returns when the next data leaves the node; data is sent in the order in which it was written. A long task runs
     * at the moment it begins, so its output may be due in the future, and is lost if the process dies before then. The
     * same applies to any data that other threads write after that output.
     */
    private long departureTime() {
        lastLeft = Math.max(lastLeft, world.now());
        return lastLeft;
    }

    private long delay() {
        return 20_000 + random.exponential(200_000);
    }

    /** An array, map or set whose elements are being written. */
    private record OpenAggregate(int size, List<SimReply> elements) {}

    /** Collects replies until they are flushed. The text of an array, map or set is a placeholder. */
    private final class ReplyCollector implements ReplySink {
        /** The innermost aggregate is last. */
        private final Deque<OpenAggregate> pending = new ArrayDeque<>();

        private void add(SimReply reply) {
            OpenAggregate innermost = pending.peekLast();
            if (innermost == null) {
                written.add(reply);
                return;
            }
            innermost.elements.add(reply);
            if (innermost.elements.size() == innermost.size) {
                pending.removeLast();
                add(new SimReply("(aggregate)", false, null, innermost.elements));
            }
        }

        private void begin(int elements) {
            if (elements == 0) {
                add(new SimReply("(empty)", false, null));
            } else {
                pending.addLast(new OpenAggregate(elements, new ArrayList<>()));
            }
        }

        @Override
        public int mark() {
            return written.size();
        }

        @Override
        public void rewind(int mark) {
            pending.clear();
            while (written.size() > mark) {
                written.remove(written.size() - 1);
            }
        }

        @Override
        public void simple(String text) {
            add(new SimReply(text, false, null));
        }

        @Override
        public void error(String message) {
            add(new SimReply(message, true, null));
        }

        @Override
        public void integer(long value) {
            simple(Long.toString(value));
        }

        @Override
        public void bulk(byte[] bytes, int offset, int length) {
            byte[] copy = new byte[length];
            System.arraycopy(bytes, offset, copy, 0, length);
            add(new SimReply(null, false, copy));
        }

        @Override
        public void nil() {
            add(new SimReply(null, false, null));
        }

        @Override
        public void nilArray() {
            nil();
        }

        @Override
        public void array(int size) {
            begin(size);
        }

        @Override
        public void map(int size) {
            begin(2 * size);
        }

        @Override
        public void set(int size) {
            begin(size);
        }

        @Override
        public void decimal(double value) {
            simple(Double.toString(value));
        }

        @Override
        public void bool(boolean value) {
            simple(Boolean.toString(value));
        }

        @Override
        public void verbatim(String text) {
            simple(text);
        }
    }
}
