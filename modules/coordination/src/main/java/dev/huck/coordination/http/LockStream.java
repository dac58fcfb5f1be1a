package dev.huck.coordination.http;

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
final class LockStream implements StreamSource {
    /** Just under five seconds, so that every fifth {@link #tick} renews the session. */
    private static final long RENEW_AFTER = TimeUnit.MILLISECONDS.toNanos(4_500);

    /** After a renewal of this age, the lease still covers the client's 10 seconds and a margin of 3 seconds. */
    private static final long FRESH = TimeUnit.SECONDS.toNanos(2);

    /** With one tick a second, the client is notified of the loss before the lease can expire. */
    private static final long GIVE_UP_AFTER = TimeUnit.SECONDS.toNanos(LocksResource.TTL - 2);

    /** The node's shared client, which can renew the session while the connection's client is blocked on the lock. */
    private final Client keeper;
    /** The client of the HTTP connection, which only this stream uses. */
    private final Client client;

    private final LongSupplier clock;
    private final String lock;
    private final String session;
    private final Set<LockStream> open;

    private @Nullable Stream stream;
    private boolean isClosed;
    /** The unhandled answer to the last acquire request; null while a request is in flight. */
    private @Nullable Answer found;

    /** Whether the acquire request must be repeated at the next tick. */
    private boolean asksAgain;

    /** The token of a grant that has not been reported to the client yet; otherwise 0. */
    private long untold;

    /**
     * When the last successful renewal was requested, by this node's clock. The lease may start before the reply
     * arrives.
     */
    private long renewed;

    /** Whether a {@code granted} or {@code ping} event is waiting for a renewal. */
    private boolean isDue;

    private boolean isRenewing;

    /**
     * Creates the stream for a session that is already open.
     *
     * @param clock a monotonic clock, in nanoseconds
     * @param opened when {@code SESSION OPEN} was sent, by {@code clock}
     */
    LockStream(
            Client keeper,
            Client client,
            LongSupplier clock,
            String lock,
            String session,
            long opened,
            Set<LockStream> open) {
        this.keeper = keeper;
        this.client = client;
        this.clock = clock;
        this.lock = lock;
        this.session = session;
        this.renewed = opened;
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
    static boolean mayBeRepeated(Answer answer) {
        return answer.outcome() != Answer.Outcome.ANSWERED;
    }

    /** Receives the answer to an acquire request. */
    synchronized void take(Answer answer) {
        found = answer;
        if (stream != null) {
            goOn();
        }
    }

    @Override
    public synchronized void opened(Stream opened) {
        stream = opened;
        opened.closeUnconfirmedAfter(Duration.ofSeconds(LocksResource.TTL));
        open.add(this);
        goOn();
    }

    private void goOn() {
        Answer answer = found;
        if (answer == null || isClosed) {
            return;
        }
        if (answer.result() instanceof Result.Int token) {
            found = null;
            untold = token.value();
            confirm();
        } else if (answer.result() instanceof Result.Nil) {
            found = null;
            tellHolder();
            ask();
        } else if (mayBeRepeated(answer)) {
            found = null;
            asksAgain = true;
        } else {
            lose();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the future never completes exceptionally
    private void ask() {
        client.ask(acquire(lock, session)).thenAccept(this::take);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the future never completes exceptionally
    private void tellHolder() {
        client.send("lock", "get", lock).thenAccept(result -> {
            List<Fields> holders =
                    result instanceof Result.Array ? Fields.of(result).maps("holders") : List.of();
            say(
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
        long age = clock.getAsLong() - renewed;
        if (age >= GIVE_UP_AFTER) {
            lose();
            return;
        }
        if (asksAgain) {
            asksAgain = false;
            ask();
        }
        if (isDue || age >= RENEW_AFTER) {
            renew();
        }
    }

    /**
     * Confirms to the client that it holds the lock or is still queued. If the last renewal is too old for that, renews
     * the session first.
     */
    private void confirm() {
        if (clock.getAsLong() - renewed > FRESH) {
            renew();
            return;
        }
        isDue = false;
        if (untold > 0) {
            say("granted", Map.of("token", untold));
            untold = 0;
        } else {
            say("ping", Map.of());
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the future never completes exceptionally
    private void renew() {
        isDue = true;
        if (!isRenewing && !isClosed) {
            isRenewing = true;
            long asked = clock.getAsLong();
            keeper.send("session", "renew", session).thenAccept(result -> takeRenewal(result, asked));
        }
    }

    private synchronized void takeRenewal(Result result, long asked) {
        isRenewing = false;
        if (result instanceof Result.Int) {
            renewed = asked;
            confirm();
        } else if (result instanceof Result.Error error && error.message().startsWith("ENDED ")) {
            lose();
        }
    }

    /** Tells the client that it has lost the lock or is about to, and closes the stream. */
    private synchronized void lose() {
        Stream to = stream;
        if (to != null && !isClosed) {
            say("lost", Map.of());
            isClosed = true;
            to.close();
        }
    }

    private synchronized void say(String event, Map<String, Object> data) {
        Stream to = stream;
        if (to != null && !isClosed) {
            to.write(ServerSentEvent.of(null, event, Json.text(data)));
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
        keeper.send("session", "close", session);
    }
}
