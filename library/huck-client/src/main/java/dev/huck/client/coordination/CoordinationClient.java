package dev.huck.client.coordination;

import dev.huck.client.HuckClient;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.internal.Timeouts;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A client for the coordination service: it opens sessions for locks, elections and registrations, and watches keys.
 *
 * <pre>{@code
 * try (HuckClient client = HuckClient.connect("10.0.0.1:11001");
 *         CoordinationSession session = new CoordinationClient(client).openSession("worker-3", ttl, state -> {});
 *         HeldLock lock = session.lock("/jobs/nightly")) {
 *     report.write(lock.token());
 * }
 * }</pre>
 *
 * <p>Addresses, credentials, TLS and timeouts are those of the {@link HuckClient}, and its
 * {@linkplain HuckClient.Builder#group group} is the namespace. Close sessions and watches before
 * that client. Thread-safe.
 */
public final class CoordinationClient {
    private static final int MAX_OPEN_ATTEMPTS = 3;

    private final HuckClient client;

    /**
     * Creates a client, which holds no resources of its own.
     *
     * @param client a client for a cluster of coordinators
     */
    public CoordinationClient(HuckClient client) {
        this.client = client;
    }

    /**
     * Opens a session, and renews it in the background until it is closed or lost.
     *
     * @param label names the program in {@code LOCK GET} and {@code SESSION LIST}
     * @param ttl how long the session outlives a dead program: whole seconds, from 5 to 3,600
     * @param listener receives each change of the state, in order, on a thread of its own. It may block and throw
     * @return the session
     * @throws HuckException if the login fails, the namespace does not exist, or no node answers within the client's timeout
     */
    public CoordinationSession openSession(String label, Duration ttl, Consumer<SessionState> listener) {
        Objects.requireNonNull(listener, "listener");
        if (ttl.toNanosPart() != 0 || ttl.toSeconds() < 5 || ttl.toSeconds() > 3_600) {
            throw new IllegalArgumentException("a session's time to live is 5 to 3600 whole seconds, not " + ttl);
        }
        // Each attempt opens a new session, and an unused one expires. With a fixed id, a delayed copy of the command
        // could reopen an expired session, whose renewals would then succeed although its locks are gone.
        Command open = Command.of("SESSION", "OPEN", "TTL", ttl.toSeconds(), "LABEL", label);
        long deadline = System.nanoTime() + Timeouts.nanos(client.timeout());
        for (int attempt = 1; ; attempt++) {
            long sent = System.nanoTime();
            try {
                String id = client.call(Duration.ofNanos(deadline - sent), open).asString();
                CoordinationSession session =
                        new CoordinationSession(client, id, new SessionLease(ttl, sent, System::nanoTime));
                session.start(listener);
                return session;
            } catch (HuckException.OutcomeUnknown e) {
                if (attempt == MAX_OPEN_ATTEMPTS || System.nanoTime() - deadline >= 0) {
                    throw e;
                }
            } catch (CommandException e) {
                // A loop that opens a new session after losing one must outlive the drop of its namespace.
                throw CoordinatorReplies.isMissingNamespace(e)
                        ? new HuckException.Busy(String.valueOf(e.getMessage()))
                        : e;
            }
        }
    }

    /**
     * Returns the current leader of an election.
     *
     * @param path the election's path
     * @return the leader; empty if there is no candidate
     */
    public Optional<ElectionLeader> leader(String path) {
        Result reply = client.call("ELECTION", "LEADER", path);
        return reply instanceof Result.Nil ? Optional.empty() : Optional.of(toLeader(reply));
    }

    /**
     * Waits until an election has a leader with a larger token than the given one, also while nodes fail, or the
     * namespace is dropped and created again.
     *
     * @param path the election's path
     * @param afterToken the token of the last known leader, or 0 for any leader
     * @return the leader
     * @throws InterruptedException if the thread is interrupted
     * @throws HuckException.Stopped if the client is closed
     */
    public ElectionLeader awaitLeader(String path, long afterToken) throws InterruptedException {
        // With WAIT, the command of an interrupted caller soon frees its connection.
        Command observe = Command.of("ELECTION", "OBSERVE", path, afterToken, "WAIT", 4);
        // A namespace that is missing from the start, and has given the caller no token, is probably misspelt.
        for (boolean hasExisted = afterToken > 0; ; hasExisted = true) {
            Result reply = CoordinatorReplies.await(client.ask(Duration.ofSeconds(10), observe))
                    .result();
            if (client.isClosed()) {
                throw new HuckException.Stopped("the client is closed");
            } else if (CoordinatorReplies.isTemporaryError(reply)
                    || (hasExisted && CoordinatorReplies.isMissingNamespace(reply))) {
                Thread.sleep(CoordinatorReplies.RETRY_DELAY_MILLIS);
            } else if (!(reply instanceof Result.Nil)) {
                return toLeader(reply);
            }
        }
    }

    private static ElectionLeader toLeader(Result reply) {
        return new ElectionLeader(
                CoordinatorReplies.field(reply, "value").asString(),
                CoordinatorReplies.field(reply, "token").asLong());
    }

    /**
     * Watches a path and everything below it, and keeps those values in memory. The path need not exist. This method
     * returns once it has read the current values, which the listener receives first.
     *
     * @param path the path, such as {@code /services/web}
     * @param listener called on a thread of its own. It may block and throw
     * @return the watch
     * @throws CommandException if the path is invalid or not permitted, or no node answers within the client's timeout
     * @throws InterruptedException if the thread is interrupted
     */
    public TreeWatch watch(String path, TreeWatch.Listener listener) throws InterruptedException {
        TreeWatch watch = new TreeWatch(client, path, Objects.requireNonNull(listener, "listener"));
        watch.start();
        return watch;
    }
}
