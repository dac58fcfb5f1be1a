package dev.huck.client.coordination;

import dev.huck.client.HuckClient;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Result;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A session's own connection, for renewals and releases. No command blocks on it, and the program's other commands
 * cannot delay it. After a temporary error or a timeout, the next command goes to another node. Thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // each connection has one future
final class SessionConnection {
    /** How long a caller waits for a release, which then continues in the background. */
    static final long RELEASE_WAIT_SECONDS = 5;

    private static final Logger LOG = LoggerFactory.getLogger(SessionConnection.class);
    private static final long ATTEMPT_TIMEOUT_SECONDS = 5;
    private static final Executor AFTER_RETRY_DELAY = CompletableFuture.delayedExecutor(
            CoordinatorReplies.RETRY_DELAY_MILLIS, TimeUnit.MILLISECONDS, Runnable::run);

    private final HuckClient client;
    private final SessionLease lease;

    private @Nullable CompletableFuture<Client> current;
    private boolean isClosed;

    SessionConnection(HuckClient client, SessionLease lease) {
        this.client = client;
        this.lease = lease;
    }

    /** Sends a command once. All failures are returned as error replies. */
    CompletableFuture<Result> sendOnce(Command command) {
        CompletableFuture<Client> connection = connection();
        return connection
                .thenCompose(node -> node.send(command))
                .orTimeout(ATTEMPT_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .exceptionally(this::asError)
                .thenApply(reply -> {
                    if (CoordinatorReplies.isTemporaryError(reply)) {
                        discard(connection);
                    } else if (CoordinatorReplies.isSessionLost(reply)) {
                        lease.end(SessionState.LOST);
                    } else {
                        prefer(connection);
                    }
                    return reply;
                });
    }

    private Result asError(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause != null && CoordinatorReplies.isMissingNamespace(cause)) {
            return new Result.Error(String.valueOf(cause.getMessage()));
        }
        if (cause instanceof HuckException.Stopped) {
            lease.end(SessionState.LOST); // Nothing can renew the session after its client was closed.
        }
        return new Result.Error("UNKNOWN " + (cause instanceof TimeoutException ? "no reply in time" : cause));
    }

    /** Sends a command that is safe to repeat, until it is answered or this connection is closed. */
    CompletableFuture<Result> sendUntilAnswered(Command command) {
        CompletableFuture<Result> answered = new CompletableFuture<>();
        attempt(command, answered);
        return answered;
    }

    private void attempt(Command command, CompletableFuture<Result> answered) {
        var unused = sendOnce(command).thenAccept(reply -> {
            if (CoordinatorReplies.isTemporaryError(reply) && !isClosed()) {
                AFTER_RETRY_DELAY.execute(() -> attempt(command, answered));
            } else {
                answered.complete(reply);
            }
        });
    }

    /** Like {@link #sendUntilAnswered}, but waits for a limited time, even if the thread is interrupted. */
    void release(Command command) {
        sendUntilAnswered(command)
                .thenAccept(reply -> {
                    if (reply instanceof Result.Error error
                            && !CoordinatorReplies.isTemporaryError(reply)
                            && !CoordinatorReplies.isMissingNamespace(reply)) {
                        LOG.warn("{} failed, so the session must end first: {}", command, error.message());
                    }
                })
                .completeOnTimeout(null, RELEASE_WAIT_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    private synchronized CompletableFuture<Client> connection() {
        if (isClosed) {
            return CompletableFuture.failedFuture(new HuckException.Stopped("the session has ended"));
        }
        if (current == null) {
            current = client.openConnection().toCompletableFuture();
        }
        return current;
    }

    /** Makes later commands use another node. The commands that were already sent may still be answered. */
    synchronized void changeNode() {
        CompletableFuture<Client> slow = current;
        current = null;
        if (slow != null) {
            CompletableFuture.delayedExecutor(ATTEMPT_TIMEOUT_SECONDS, TimeUnit.SECONDS, Runnable::run)
                    .execute(() -> closeUnlessCurrent(slow));
        }
    }

    /** Returns to a connection that has answered late, because a new connection may be just as slow. */
    private synchronized void prefer(CompletableFuture<Client> answered) {
        if (!isClosed && answered != current) {
            changeNode();
            current = answered;
        }
    }

    private synchronized void closeUnlessCurrent(CompletableFuture<Client> connection) {
        if (connection != current) {
            discard(connection);
        }
    }

    private void discard(CompletableFuture<Client> connection) {
        synchronized (this) {
            if (connection == current) {
                current = null;
            }
        }
        var unused = connection.thenAccept(Client::close);
    }

    private synchronized boolean isClosed() {
        return isClosed;
    }

    void close() {
        CompletableFuture<Client> last;
        synchronized (this) {
            isClosed = true;
            last = current;
        }
        if (last != null) {
            discard(last);
        }
    }
}
