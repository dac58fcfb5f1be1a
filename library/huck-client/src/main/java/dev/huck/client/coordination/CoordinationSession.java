package dev.huck.client.coordination;

import dev.huck.client.HuckClient;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.ExactlyOnceClient;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Result;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A session that renews itself, and owns locks, leaderships and registered keys. The cluster releases all of them when
 * the session is closed, or is not renewed for its time to live. Thread-safe.
 *
 * <p>Locks are not reentrant: each call is a holder of its own, so two calls for one path exclude each other, also on
 * one thread. A waiting call keeps its place in the queue when nodes fail. A call that ends without the lock leaves
 * neither a waiter nor a lock behind.
 *
 * <p>The methods throw {@link SessionEndedException} once the session is lost or closed, and {@link CommandException}
 * if a path is invalid or not permitted.
 */
public final class CoordinationSession implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CoordinationSession.class);
    /** The cluster's lease clock runs again once a leader is elected, so a hanging node must be left quickly. */
    private static final long RENEWAL_WAIT_SECONDS = 1;

    private static final Result LATE = new Result.Error("UNKNOWN no reply within a second");

    private final HuckClient client;
    private final String id;
    private final SessionLease lease;
    private final SessionConnection connection;
    private final AtomicLong requestNumbers = new AtomicLong();

    CoordinationSession(HuckClient client, String id, SessionLease lease) {
        this.client = client;
        this.id = id;
        this.lease = lease;
        this.connection = new SessionConnection(client, lease);
    }

    /** Starts two threads, so that a slow listener cannot delay renewals. */
    void start(Consumer<SessionState> listener) {
        DaemonThreads.start("huck-session-renewal", this::renewUntilEnd);
        DaemonThreads.start("huck-session-listener", () -> reportChanges(listener));
    }

    private void renewUntilEnd() throws InterruptedException {
        boolean isLogged = false;
        while (lease.awaitRenewalTime()) {
            if (renew() instanceof Result.Error error) {
                // Failed renewals are normal during an election, so only the first after a suspension is logged.
                if (!isLogged && lease.state() == SessionState.SUSPENDED) {
                    isLogged = true;
                    LOG.warn("Session {} is suspended, because it cannot be renewed: {}", id, error.message());
                }
                Thread.sleep(CoordinatorReplies.RETRY_DELAY_MILLIS);
            } else {
                isLogged = false;
            }
        }
        if (lease.state() == SessionState.LOST) {
            connection.close();
        }
    }

    /** Sends a renewal. If its reply is late, the next renewal goes to another node, but the reply still counts. */
    private Result renew() throws InterruptedException {
        long sent = System.nanoTime();
        CompletableFuture<Result> renewal = connection
                .sendOnce(Command.of("SESSION", "RENEW", id))
                .thenApply(reply -> {
                    if (!reply.isError()) {
                        lease.renewed(sent);
                    }
                    return reply;
                });
        Result result = CoordinatorReplies.await(
                renewal.copy().completeOnTimeout(LATE, RENEWAL_WAIT_SECONDS, TimeUnit.SECONDS));
        if (result.equals(LATE)) {
            connection.changeNode();
        }
        return result;
    }

    private void reportChanges(Consumer<SessionState> listener) throws InterruptedException {
        for (SessionState next = lease.takeChange(); next != null; next = lease.takeChange()) {
            SessionState state = next;
            DaemonThreads.callListener("session " + id, () -> listener.accept(state));
        }
    }

    /**
     * Returns the session's id, for commands that take {@code SESSION id}.
     *
     * @return the id
     */
    public String id() {
        return id;
    }

    /**
     * Returns the state at this moment, which the listener may not have received yet.
     *
     * @return the state
     */
    public SessionState state() {
        return lease.state();
    }

    /**
     * Waits for a lock, for as long as the session lives.
     *
     * @param path the lock's path, such as {@code /jobs/nightly}
     * @return the lock
     * @throws InterruptedException if the thread is interrupted
     */
    public HeldLock lock(String path) throws InterruptedException {
        return acquire(path, null, null).orElseThrow();
    }

    /**
     * Waits for a lock for a limited time.
     *
     * @param path the lock's path
     * @param timeout how long to wait for other holders; zero takes the lock only if it is free
     * @return the lock; empty if others held it until the timeout
     * @throws HuckException.Busy if the cluster has not answered 5 seconds after the timeout
     * @throws InterruptedException if the thread is interrupted
     */
    public Optional<HeldLock> tryLock(String path, Duration timeout) throws InterruptedException {
        return acquire(path, null, Objects.requireNonNull(timeout, "timeout"));
    }

    /**
     * Waits until the caller is elected. Candidates are elected in order of arrival.
     *
     * @param path the election's path
     * @param value what {@link CoordinationClient#leader} tells others, such as an address; up to 1,024 bytes
     * @return the leadership; closing it resigns
     * @throws InterruptedException if the thread is interrupted
     */
    public HeldLock campaign(String path, String value) throws InterruptedException {
        return acquire(path, Objects.requireNonNull(value, "value"), null).orElseThrow();
    }

    private Optional<HeldLock> acquire(String path, @Nullable String value, @Nullable Duration timeout)
            throws InterruptedException {
        return new LockRequest(client, connection, lease, id, Objects.requireNonNull(path, "path"), value)
                .acquire(requestNumbers::incrementAndGet, timeout);
    }

    /**
     * Stores a key that the cluster deletes when this session ends. Calling the method again changes the value.
     *
     * @param path the key's path, such as {@code /services/web/1}
     * @param value the value, such as an address
     * @throws HuckException.Busy if no node accepted the key within the client's timeout
     * @throws HuckException.OutcomeUnknown if no node answered within that timeout; the call may be repeated
     */
    public void register(String path, String value) {
        lease.requireNotEnded();
        Result reply;
        // With plain retries, a delayed copy of this command could overwrite the value of a later call.
        try (ExactlyOnceClient once = client.exactlyOnce()) {
            reply = once.send("BLOB", "PUT", path, value, "SESSION", id);
        }
        if (reply instanceof Result.Error error) {
            if (CoordinatorReplies.isSessionLost(error)) {
                lease.end(SessionState.LOST);
            }
            lease.requireNotEnded();
            if (CoordinatorReplies.errorCode(error).equals("UNKNOWN")) {
                throw new HuckException.OutcomeUnknown(error.message());
            }
            throw CoordinatorReplies.isTemporaryError(error)
                    ? new HuckException.Busy(error.message())
                    : new CommandException(error.message());
        }
    }

    /**
     * Waits until the session has ended.
     *
     * @return {@link SessionState#LOST} or {@link SessionState#CLOSED}
     * @throws InterruptedException if the thread is interrupted
     */
    public SessionState awaitEnd() throws InterruptedException {
        return CoordinatorReplies.await(lease.ended());
    }

    /**
     * Ends the session, which releases its locks and deletes its keys. Waits up to 5 seconds for the cluster; if no
     * node answers, the session expires.
     */
    @Override
    public void close() {
        if (lease.end(SessionState.CLOSED)) {
            connection.release(Command.of("SESSION", "CLOSE", id));
            connection.close();
        }
    }
}
