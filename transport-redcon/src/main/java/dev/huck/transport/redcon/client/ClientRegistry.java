package dev.huck.transport.redcon.client;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.internal.SharedBudget;
import dev.huck.transport.redcon.io.ClientOutputMemoryBudget;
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
public final class ClientRegistry {
    /**
     * The number of slots reserved for peers, in addition to the client slots. More than a cluster has members, so that
     * too many clients don't lock out peers.
     */
    public static final int RESERVED_SLOTS = 96;

    /**
     * The number of overflow slots, which admit administrators and health checks when all client slots are taken. A
     * connection keeps an overflow slot only for a short time.
     */
    public static final int OVERFLOW_SLOTS = 16;

    /** The error for clients that are refused because of the connection limit. */
    public static final String MAX_CLIENTS_ERROR = "ERR max number of clients reached";

    private volatile int maxClients;
    private final AtomicInteger clientSlotsInUse = new AtomicInteger();
    private final AtomicInteger reservedSlotsInUse = new AtomicInteger();
    private final AtomicLong lastId = new AtomicLong();
    private final SharedBudget inputBudget;
    private final ClientOutputMemoryBudget outputBudget;
    private final ConcurrentHashMap<Long, RespConnection> connections = new ConcurrentHashMap<>();
    private final ClientPause pause = new ClientPause();
    private final ClientTrafficCounters traffic = new ClientTrafficCounters();
    private volatile boolean stopped;

    public ClientRegistry(Options options) {
        this.maxClients = OpenFileLimit.maxClients(options.maxConnections(), 0);
        // The caller has already checked the memory budget against the heap size.
        this.inputBudget = new SharedBudget(options.memoryBudgetBytes());
        this.outputBudget = new ClientOutputMemoryBudget(options.memoryBudgetBytes());
    }

    /** How many clients may be connected. */
    public int maxClients() {
        return maxClients;
    }

    /** Changes the client limit, as far as the limit on open files allows. Connected clients stay connected. */
    public void maxClients(int wanted) {
        maxClients = OpenFileLimit.maxClients(wanted, clientSlotsInUse.get());
    }

    /** Acquires a client slot; returns false if all are taken. */
    public boolean acquireClientSlot() {
        return tryAcquire(clientSlotsInUse, maxClients);
    }

    public void releaseClientSlot() {
        clientSlotsInUse.decrementAndGet();
    }

    /**
     * Acquires a reserved slot, for a peer or a connection that may turn out to be a peer; returns false if all are
     * taken.
     */
    public boolean acquireReservedSlot() {
        return tryAcquire(reservedSlotsInUse, RESERVED_SLOTS);
    }

    public void releaseReservedSlot() {
        reservedSlotsInUse.decrementAndGet();
    }

    private static boolean tryAcquire(AtomicInteger taken, int limit) {
        if (taken.incrementAndGet() <= limit) {
            return true;
        }
        taken.decrementAndGet();
        return false;
    }

    /** Sets the id of the first client. Called before any client connects. */
    public void firstId(long id) {
        lastId.set(id - 1);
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
    ClientPause pause() {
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
    public void disconnectWhenAnswered() {
        unpause();
        connections.values().forEach(RespConnection::disconnectWhenAnswered);
    }

    public boolean isStopped() {
        return stopped;
    }

    /** The shared memory budget for partially received commands. */
    SharedBudget inputBudget() {
        return inputBudget;
    }

    /** The shared memory budget for unsent replies. */
    public ClientOutputMemoryBudget outputBudget() {
        return outputBudget;
    }

    public ClientTrafficCounters traffic() {
        return traffic;
    }
}
