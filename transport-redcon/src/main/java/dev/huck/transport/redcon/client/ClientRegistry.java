package dev.huck.transport.redcon.client;

import dev.huck.common.SharedBudget;
import dev.huck.raft.api.Options;
import dev.huck.transport.redcon.io.ClientOutputMemoryBudget;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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

    private static final Logger log = LoggerFactory.getLogger(ClientRegistry.class);
    private static final Executor IN_A_SECOND = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run);

    /** While this many more clients fit, the open files are not counted again until the number of clients has grown. */
    private static final int AMPLE_CLIENTS = 16_384;

    private volatile int wantedClients;

    /** For how many clients the process had file descriptors when they were last counted. */
    private volatile int clientsWithFiles;

    private int warnedClients = Integer.MAX_VALUE;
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
        this.wantedClients = options.maxConnections();
        // The caller has already checked the memory budget against the heap size.
        this.inputBudget = new SharedBudget(options.memoryBudgetBytes());
        this.outputBudget = new ClientOutputMemoryBudget(options.memoryBudgetBytes());
        countFiles();
    }

    /** Keeps the limit of clients in line with the open files until {@link #stop}, because replicas open theirs later. */
    public void watchFiles() {
        if (!stopped) {
            if (clientsWithFiles - clientSlotsInUse.get() < AMPLE_CLIENTS) {
                countFiles();
            }
            IN_A_SECOND.execute(this::watchFiles);
        }
    }

    /** Disconnects the newest clients if they have taken most of the files that are kept for the node. */
    private synchronized void countFiles() {
        clientsWithFiles = OpenFileLimit.maxClients(clientSlotsInUse.get());
        if (clientsWithFiles < wantedClients && clientsWithFiles < warnedClients / 10 * 9) {
            warnedClients = clientsWithFiles;
            log.warn(
                    "accepting at most {} clients instead of {} (--max-connections), because the node needs some open files"
                            + " itself: raise the limit on them (ulimit -n)",
                    clientsWithFiles,
                    wantedClients);
        }
        if (clientSlotsInUse.get() - RESERVED_SLOTS > clientsWithFiles) {
            oldestFirst().stream().skip(clientsWithFiles).forEach(RespConnection::kill);
        }
    }

    /** How many clients may be connected. */
    public int maxClients() {
        return Math.min(wantedClients, clientsWithFiles);
    }

    /** Changes the client limit, as far as the limit on open files allows. Connected clients stay connected. */
    public void maxClients(int wanted) {
        wantedClients = wanted;
        countFiles();
    }

    /** Acquires a client slot; returns false if all are taken. */
    public boolean acquireClientSlot() {
        return tryAcquire(clientSlotsInUse, maxClients());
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

    /** Returns the clients that have not left, the oldest first. */
    List<RespConnection> oldestFirst() {
        return connections.values().stream()
                .filter(connection -> !connection.hasLeft())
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
