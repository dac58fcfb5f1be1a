package dev.huck.raft.core.node;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Health;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.MembershipChange;
import dev.huck.raft.api.MessageListener;
import dev.huck.raft.api.Metric;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.NodeStatus;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.api.spi.Gateway;
import dev.huck.raft.api.spi.Session;
import dev.huck.raft.api.spi.Transport;
import dev.huck.raft.core.commands.Readiness;
import dev.huck.raft.core.contract.Cluster;
import dev.huck.raft.core.host.FileTrouble;
import dev.huck.raft.core.host.Host;
import dev.huck.raft.core.host.Reserve;
import dev.huck.raft.core.peers.Peers;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the program and the transport ask of a node, as far as it is the same with every engine. An engine starts and stops it. */
public abstract class ServingNode implements Node, Gateway {
    private static final Logger LOG = LoggerFactory.getLogger("dev.huck.raft");

    /** How long a node that has run out of memory may take to stop in order. */
    private static final long LAST_NANOS = 10_000_000_000L;

    private static final long SETTLING_NANOS = 1_000_000_000L;

    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    /** Made in advance, as there may be no memory for it when it is needed. */
    private final HuckException noMemory = new HuckException.StorageFailed(
            "ERR the node stopped: out of memory, with too little left to stop in order", new OutOfMemoryError());

    private volatile boolean isAborted;
    /** Guards the following fields. Unlike a future, a monitor needs no memory for waiting and waking. */
    private final Object end = new Object();

    private @Nullable Throwable failure;
    private boolean isOutOfMemory;
    private long giveUpAt;
    private boolean hasEnded;
    private @Nullable HuckException outcome;

    protected ServingNode() {}

    protected abstract Host host();

    protected abstract ClientService clients();

    protected abstract Cluster cluster();

    /**
     * Transfers leadership, finishes commands in progress, and stops. Does not wait.
     *
     * @return {@link #closed()}
     */
    public abstract CompletionStage<Void> shutdown();

    /** Stops at once and acknowledges nothing more, because of a failure. Any thread, any number of times; does not wait. */
    protected abstract void abort(Throwable cause);

    /**
     * Returns the address at which others reach a node. It may listen on a wildcard address, but can't be reached at one. Its
     * address must also fit into messages.
     */
    protected static String advertised(Options options, Transport transport) {
        String address = options.advertise().orElse(transport.address());
        if (address.length() > Peers.LONGEST_ADDRESS) {
            throw new HuckException.StartFailed(
                    "ERR an address of more than " + Peers.LONGEST_ADDRESS
                            + " characters is refused by other nodes: choose a shorter --advertise",
                    null);
        }
        if (address.startsWith("0.0.0.0:") || address.startsWith("[::]:")) {
            throw new HuckException.StartFailed(
                    "ERR other nodes can't connect to " + address
                            + ": set --advertise to the address at which they reach this node",
                    null);
        }
        return address;
    }

    // ---- for the transport

    @Override
    public Client client(String remote) {
        return clients().client(remote);
    }

    @Override
    public Session connected(ClientConnection connection) {
        return clients().connected(connection);
    }

    @Override
    public Node node() {
        return this;
    }

    @Override
    public boolean may(String remote, String user, String password, Command command) {
        return clients().may(remote, user, password, command);
    }

    // ---- for the program

    @Override
    public Client client() {
        return clients().client();
    }

    @Override
    public Runnable listen(String channel, MessageListener listener) {
        return clients().listen(channel, listener);
    }

    @Override
    public NodeStatus status() {
        return cluster().status();
    }

    @Override
    public Map<String, Long> metrics() {
        return cluster().metrics();
    }

    @Override
    public List<Metric> measurements() {
        return new Measurements(host().metrics(), cluster(), clients().counters()).read(health().isReady());
    }

    @Override
    public Health health() {
        return Readiness.of(cluster(), clients().suspect());
    }

    @Override
    public CompletionStage<Void> changeMembers(MembershipChange change) {
        return cluster().changeMembers(change);
    }

    @Override
    public CompletionStage<Void> transferLeadership() {
        return cluster().transferLeadership("");
    }

    @Override
    public CompletionStage<Void> transferLeadership(String idOrAddress) {
        return idOrAddress.isEmpty()
                ? CompletableFuture.failedFuture(new HuckException.Rejected(Cluster.UNKNOWN_PEER))
                : cluster().transferLeadership(idOrAddress);
    }

    @Override
    public CompletionStage<Long> snapshot() {
        return cluster().snapshot();
    }

    @Override
    public CompletionStage<Void> shrinkLog() {
        return cluster().shrinkLog();
    }

    // ---- the end

    @Override
    public void awaitClose() throws InterruptedException {
        HuckException problem = awaitEnd();
        if (problem != null) {
            throw problem;
        }
    }

    @Override
    public void close() {
        try {
            shutdown();
        } catch (OutOfMemoryError e) {
            fail(e);
        }
        boolean interrupted = false;
        while (true) {
            try {
                awaitEnd();
                break;
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns what failed, if anything. Needs no memory, and does not wait for ever for a node that has none. */
    private @Nullable HuckException awaitEnd() throws InterruptedException {
        synchronized (end) {
            while (!hasEnded) {
                long left = giveUpAt - System.nanoTime();
                if (isOutOfMemory && left <= 0) {
                    return noMemory;
                }
                end.wait(isOutOfMemory ? left / 1_000_000 + 1 : 0);
            }
            return outcome;
        }
    }

    /** Returns the handler for failures of stages. One that happens before the node exists is delivered once it does. */
    @SuppressWarnings("FutureReturnValueIgnored") // nothing follows it
    protected static Consumer<Throwable> failuresOf(CompletableFuture<? extends ServingNode> opened) {
        // A future needs memory even to be asked, and would swallow what the node throws.
        AtomicReference<@Nullable ServingNode> known = new AtomicReference<>();
        opened.thenAccept(known::set);
        return cause -> {
            ServingNode node = known.get();
            if (node != null) {
                node.fail(cause);
            } else {
                opened.thenAccept(later -> later.fail(cause));
            }
        };
    }

    /**
     * Something failed for good: stops at once and acknowledges nothing more. Thread-safe.
     *
     * @throws OutOfMemoryError if there is no memory to stop with; call it again
     */
    protected final void fail(Throwable thrown) {
        Throwable cause = Reserve.unwrap(thrown);
        note(cause);
        try {
            if (cause instanceof OutOfMemoryError) {
                makeRoom();
            }
            abort(cause);
            isAborted = true;
        } catch (OutOfMemoryError e) {
            note(e);
            throw e;
        }
    }

    /** Stopping can't be repeated if it fails halfway, so it only begins with some memory. */
    private void makeRoom() {
        if (isAborted) {
            Reserve.release();
            return;
        }
        try {
            Reserve.requireRoom();
        } catch (OutOfMemoryError e) {
            // The thread that fills the heap may not have failed yet, and would take the reserve too.
            LockSupport.parkNanos(SETTLING_NANOS);
            Reserve.release();
            if (!isAborted) {
                Reserve.requireRoom();
            }
        }
    }

    /** Needs no memory. */
    private void note(Throwable cause) {
        synchronized (end) {
            // A class whose initializer had no memory fails from then on, without saying why.
            if (failure == null || (failure instanceof LinkageError && cause instanceof OutOfMemoryError)) {
                failure = cause;
            }
            if (cause instanceof OutOfMemoryError && !isOutOfMemory) {
                isOutOfMemory = true;
                giveUpAt = System.nanoTime() + LAST_NANOS;
                end.notifyAll();
            }
        }
    }

    /** Returns the first failure; null if there was none. */
    protected final @Nullable Throwable failure() {
        synchronized (end) {
            return failure;
        }
    }

    /** Completed when the node has stopped; exceptionally if something failed. */
    protected final CompletionStage<Void> closed() {
        return closed;
    }

    /**
     * Runs the last steps of stopping, and reports the end even if they fail.
     *
     * @param problem null if the node was asked to stop, and nothing failed
     */
    protected final void finish(@Nullable HuckException problem, Consumer<@Nullable HuckException> steps) {
        HuckException told = problem;
        try {
            steps.accept(problem);
        } catch (RuntimeException | Error e) {
            told = problem == null ? problem(e) : problem;
            throw e;
        } finally {
            stopped(told);
        }
    }

    private void stopped(@Nullable HuckException problem) {
        synchronized (end) {
            hasEnded = true;
            outcome = problem;
            end.notifyAll();
        }
        if (problem == null) {
            closed.complete(null);
        } else {
            closed.completeExceptionally(problem);
        }
    }

    /** Logs why the node stops, if that is still possible. */
    protected static void logFailure(Throwable cause) {
        try {
            log(cause);
        } catch (RuntimeException | Error unlogged) {
            // The node must stop all the same. Whoever waits for that learns the cause.
        }
    }

    private static void log(Throwable cause) {
        if (cause instanceof HuckException.StartFailed) {
            // As if open() itself had failed: the exception is reported once, to the caller that waits for the node.
            LOG.info("this node stops: it failed to start");
            LOG.debug("cause:", cause);
        } else if (cause instanceof HuckException.Stopped) {
            LOG.info("this node stops: {}", cause.getMessage());
        } else if (cause instanceof IOException || cause instanceof HuckException) {
            // A full or broken disk: the message is enough for people.
            LOG.error("this node stops: {}", FileTrouble.describe(cause));
            LOG.debug("cause:", cause);
        } else {
            LOG.error("this node stops: {}", cause.getMessage(), cause); // a bug: debugging it needs the stack trace
        }
    }

    /** Returns what those are told who wait for the node; null if nothing failed. */
    protected final @Nullable HuckException problem(@Nullable Throwable thrown) {
        Throwable cause = thrown == null ? null : Reserve.unwrap(thrown);
        try {
            return cause == null || cause instanceof HuckException
                    ? (HuckException) cause
                    : new HuckException.StorageFailed("ERR the node stopped: " + FileTrouble.describe(cause), cause);
        } catch (OutOfMemoryError e) {
            return noMemory;
        }
    }
}
