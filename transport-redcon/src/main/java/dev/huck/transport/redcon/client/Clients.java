package dev.huck.transport.redcon.client;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.internal.SharedBudget;
import dev.huck.transport.redcon.io.Unread;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * All client connections of a transport, and their shared limits. Each accepted connection takes a slot before it is
 * known whether it is a client or a peer. So a few slots are reserved, in which peers can connect even if all client
 * slots are taken.
 */
public final class Clients {
    /**
     * The number of slots reserved for peers, in addition to the client slots. More than a cluster has members, so that
     * too many clients don't lock out peers.
     */
    public static final int SPARE = 64;

    /**
     * The number of overflow slots, which admit administrators and health checks when all client slots are taken. A
     * connection keeps an overflow slot only for a short time.
     */
    public static final int GUESTS = 16;

    /** The error for clients that are refused because of the connection limit. */
    public static final String FULL = "ERR max number of clients reached";

    private volatile int seats;
    private final AtomicInteger seated = new AtomicInteger();
    private final AtomicInteger spare = new AtomicInteger();
    private final AtomicLong lastId = new AtomicLong();
    private final SharedBudget input;
    private final Unread output;
    private final ConcurrentHashMap<Long, RespConnection> connections = new ConcurrentHashMap<>();
    private final Pause pause = new Pause();
    private volatile boolean stopped;

    public Clients(Options options) {
        this.seats = OpenFiles.clients(options.maxConnections(), 0);
        // The caller has already checked the memory budget against the heap size.
        this.input = new SharedBudget(options.memoryBudgetBytes());
        this.output = new Unread(options.memoryBudgetBytes());
    }

    /** How many clients may be connected. */
    public int seats() {
        return seats;
    }

    /** Changes the client limit, as far as the limit on open files allows. Connected clients stay connected. */
    public void seats(int wanted) {
        seats = OpenFiles.clients(wanted, seated.get());
    }

    /** Acquires a client slot; returns false if all are taken. */
    public boolean sit() {
        return take(seated, seats);
    }

    public void rise() {
        seated.decrementAndGet();
    }

    /**
     * Acquires a reserved slot, for a peer or a connection that may turn out to be a peer; returns false if all are
     * taken.
     */
    public boolean sitSpare() {
        return take(spare, SPARE);
    }

    public void riseSpare() {
        spare.decrementAndGet();
    }

    private static boolean take(AtomicInteger taken, int limit) {
        if (taken.incrementAndGet() <= limit) {
            return true;
        }
        taken.decrementAndGet();
        return false;
    }

    public long nextId() {
        return lastId.incrementAndGet();
    }

    void add(RespConnection connection) {
        connections.put(connection.id(), connection);
        if (stopped) {
            connection.stop(); // stop() may have run before this connection was added
        }
    }

    void remove(RespConnection connection) {
        connections.remove(connection.id());
    }

    @Nullable
    RespConnection find(long id) {
        return connections.get(id);
    }

    /** Returns all clients, the oldest first. */
    List<RespConnection> oldestFirst() {
        return connections.values().stream()
                .sorted((one, other) -> Long.compare(one.id(), other.id()))
                .toList();
    }

    /** The state of {@code CLIENT PAUSE}. */
    Pause pause() {
        return pause;
    }

    /** Ends {@code CLIENT PAUSE}, and resumes the paused commands. */
    void unpause() {
        pause.end();
        connections.values().forEach(RespConnection::unpause);
    }

    /** Stops reading from all clients, including clients that connect later. */
    public void stop() {
        unpause();
        stopped = true;
        connections.values().forEach(RespConnection::stop);
    }

    /** Closes each client's connection once its commands are answered, so that the client connects to another node. */
    public void sendAway() {
        unpause();
        connections.values().forEach(RespConnection::sendAway);
    }

    public boolean areStopped() {
        return stopped;
    }

    /** The shared memory budget for partially received commands. */
    SharedBudget input() {
        return input;
    }

    /** The shared memory budget for unsent replies. */
    public Unread output() {
        return output;
    }
}
