package dev.huck.coordination.http;

import dev.huck.coordination.watch.ReplyFields;
import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.service.http.ServerSentEvent;
import dev.huck.service.http.Stream;
import dev.huck.service.http.StreamSource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The event stream of an HTTP client that waits for a lock or holds it. The client's position in the lock's queue is
 * replicated, so it survives a leader change: an unanswered acquire request is sent again and finds that position.
 *
 * <p>The client trusts the lock for 10 seconds after each {@code granted} or {@code ping} event. So these events are
 * sent only while the lease is known to last longer than that.
 */
final class LockEventStream implements StreamSource {
    /** Just under five seconds, so that every fifth {@link #tick} renews the session. */
    private static final long RENEW_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(4_500);

    /** After a renewal of this age, the lease still covers the client's 10 seconds and a margin of 3 seconds. */
    private static final long MAX_RENEWAL_AGE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** With one tick a second, the client is notified of the loss before the lease can expire. */
    private static final long GIVE_UP_AFTER_NANOS = TimeUnit.SECONDS.toNanos(LocksHttpResource.TTL_SECONDS - 2);

    /** The node's shared client, which can renew the session while the connection's client is blocked on the lock. */
    private final Client renewalClient;
    /** The client of the HTTP connection, which only this stream uses. */
    private final Client client;

    private final LongSupplier clock;
    private final String lock;
    private final String session;
    private final Set<LockEventStream> open;

    private @Nullable Stream stream;
    private boolean isClosed;
    /** The unhandled answer to the last acquire request; null while a request is in flight. */
    private @Nullable Answer acquireAnswer;

    /** Whether the acquire request must be repeated at the next tick. */
    private boolean shouldRetryAcquire;

    /** The token of a grant that has not been reported to the client yet; otherwise 0. */
    private long unreportedToken;

    /**
     * When the last successful renewal was requested, by this node's clock. The lease may start before the reply
     * arrives.
     */
    private long renewedAt;

    /** Whether a {@code granted} or {@code ping} event is waiting for a renewal. */
    private boolean isConfirmationDue;

    private boolean isRenewing;

    /**
     * Creates the stream for a session that is already open.
     *
     * @param clock a monotonic clock, in nanoseconds
     * @param opened when {@code SESSION OPEN} was sent, by {@code clock}
     */
    LockEventStream(
            Client renewalClient,
            Client client,
            LongSupplier clock,
            String lock,
            String session,
            long opened,
            Set<LockEventStream> open) {
        this.renewalClient = renewalClient;
        this.client = client;
        this.clock = clock;
        this.lock = lock;
        this.session = session;
        this.renewedAt = opened;
        this.open = open;
    }

    /**
     * Builds the command that acquires the lock or joins its queue. When repeated, the command finds its earlier claim.
     */
    static Command acquire(String lock, String session, String... more) {
        return more.length == 0
                ? Command.of("lock", "acquire", lock, "session", session, "request", 1)
                : Command.of("lock", "acquire", lock, "session", session, "request", 1, more[0]);
    }

    /** Whether a retry of the command may succeed, because the outcome was unknown or the node was unavailable. */
    static boolean isRetryable(Answer answer) {
        return answer.outcome() != Answer.Outcome.ANSWERED;
    }

    /** Receives the answer to an acquire request. */
    synchronized void onAcquireAnswer(Answer answer) {
        acquireAnswer = answer;
        if (stream != null) {
            handleAcquireAnswer();
        }
    }

    @Override
    public synchronized void opened(Stream opened) {
        stream = opened;
        opened.closeUnconfirmedAfter(Duration.ofSeconds(LocksHttpResource.TTL_SECONDS));
        open.add(this);
        handleAcquireAnswer();
    }

    private void handleAcquireAnswer() {
        Answer answer = acquireAnswer;
        if (answer == null || isClosed) {
            return;
        }
        if (answer.result() instanceof Result.Int token) {
            acquireAnswer = null;
            unreportedToken = token.value();
            confirm();
        } else if (answer.result() instanceof Result.Nil) {
            acquireAnswer = null;
            reportHolder();
            sendAcquire();
        } else if (isRetryable(answer)) {
            acquireAnswer = null;
            shouldRetryAcquire = true;
        } else {
            reportLost();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the future never completes exceptionally
    private void sendAcquire() {
        client.ask(acquire(lock, session)).thenAccept(this::onAcquireAnswer);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the future never completes exceptionally
    private void reportHolder() {
        client.send("lock", "get", lock).thenAccept(result -> {
            List<ReplyFields> holders =
                    result instanceof Result.Array ? ReplyFields.of(result).maps("holders") : List.of();
            sendEvent(
                    "not_granted",
                    holders.isEmpty()
                            ? Map.of()
                            : Map.of("locked_by", holders.get(0).number("token")));
        });
    }

    /** Renews the session when due and retries failed requests. Called once a second. */
    synchronized void tick() {
        if (isClosed) {
            return;
        }
        long age = clock.getAsLong() - renewedAt;
        if (age >= GIVE_UP_AFTER_NANOS) {
            reportLost();
            return;
        }
        if (shouldRetryAcquire) {
            shouldRetryAcquire = false;
            sendAcquire();
        }
        if (isConfirmationDue || age >= RENEW_AFTER_NANOS) {
            renew();
        }
    }

    /**
     * Confirms to the client that it holds the lock or is still queued. If the last renewal is too old for that, renews
     * the session first.
     */
    private void confirm() {
        if (clock.getAsLong() - renewedAt > MAX_RENEWAL_AGE_NANOS) {
            renew();
            return;
        }
        isConfirmationDue = false;
        if (unreportedToken > 0) {
            sendEvent("granted", Map.of("token", unreportedToken));
            unreportedToken = 0;
        } else {
            sendEvent("ping", Map.of());
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the future never completes exceptionally
    private void renew() {
        isConfirmationDue = true;
        if (!isRenewing && !isClosed) {
            isRenewing = true;
            long asked = clock.getAsLong();
            renewalClient.send("session", "renew", session).thenAccept(result -> onRenewalReply(result, asked));
        }
    }

    private synchronized void onRenewalReply(Result result, long asked) {
        isRenewing = false;
        if (result instanceof Result.Int) {
            renewedAt = asked;
            confirm();
        } else if (result instanceof Result.Error error
                && (error.message().startsWith("ENDED ") || error.message().startsWith("NOTFOUND "))) {
            reportLost();
        }
    }

    /** Tells the client that it has lost the lock or is about to, and closes the stream. */
    private synchronized void reportLost() {
        Stream to = stream;
        if (to != null && !isClosed) {
            sendEvent("lost", Map.of());
            isClosed = true;
            to.close();
        }
    }

    private synchronized void sendEvent(String event, Map<String, Object> data) {
        Stream to = stream;
        if (to != null && !isClosed) {
            to.write(ServerSentEvent.of(null, event, JsonCodec.text(data)));
        }
    }

    /** Closes the session, which releases the lock. If the command reaches no leader, the session expires instead. */
    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the future never completes exceptionally
    public void closed() {
        synchronized (this) {
            isClosed = true;
        }
        open.remove(this);
        renewalClient.send("session", "close", session);
    }
}
