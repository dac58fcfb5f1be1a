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
 * A client that waits for a lock or holds it. Its place in the queue is replicated: a request without a reply is sent
 * again and finds it, so the leader may change meanwhile.
 *
 * <p>The client trusts the lock for 10 seconds after each {@code granted} or {@code ping}. So these are only sent while
 * the lease is known to last longer than that.
 */
final class LockStream implements StreamSource {
    /** So that the fifth {@link #tick} renews the session. */
    private static final long RENEW_AFTER = TimeUnit.MILLISECONDS.toNanos(4_500);

    /** A renewal of this age still covers the client's 10 seconds, and a margin of 3. */
    private static final long FRESH = TimeUnit.SECONDS.toNanos(2);

    /** With a tick each second, the client is told before the lease can end. */
    private static final long GIVE_UP_AFTER = TimeUnit.SECONDS.toNanos(LocksResource.TTL - 2);

    /** The node's, which is not held up while the connection's waits for the lock. */
    private final Client keeper;
    /** The connection's; only this lock uses it. */
    private final Client client;

    private final LongSupplier clock;
    private final String lock;
    private final String session;
    private final Set<LockStream> open;

    private @Nullable Stream stream;
    private boolean isClosed;
    /** What the last question for the lock has found; null while one is on its way. */
    private @Nullable Answer found;

    /** Whether that question has to be repeated at the next tick. */
    private boolean asksAgain;

    /** The token of a grant that the client has not been told yet; else 0. */
    private long untold;

    /** When the session was renewed, by this node's clock: the moment of asking, as the answer comes later. */
    private long renewed;

    /** Whether {@code granted} or {@code ping} waits for a renewal. */
    private boolean isDue;

    private boolean isRenewing;

    /**
     * Begins with a session that is open.
     *
     * @param clock monotonic, in nanoseconds
     * @param opened when the session was asked for, by that clock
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

    /** The command that takes the lock or a place in its queue, or finds what it has taken before. */
    static Command acquire(String lock, String session, String... more) {
        return more.length == 0
                ? Command.of("lock", "acquire", lock, "session", session, "request", 1)
                : Command.of("lock", "acquire", lock, "session", session, "request", 1, more[0]);
    }

    /** Whether the same command may find an answer later: the node could not tell, or was busy. */
    static boolean mayBeRepeated(Answer answer) {
        return answer.outcome() != Answer.Outcome.ANSWERED;
    }

    /** Takes the answer to a question for the lock. */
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

    @SuppressWarnings("FutureReturnValueIgnored") // never fails
    private void ask() {
        client.ask(acquire(lock, session)).thenAccept(this::take);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // never fails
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

    /** Called each second. Keeps the session alive, and repeats what has failed. */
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

    /** Tells the client that it has the lock or its place; if the last renewal is too old for that, renews first. */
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

    @SuppressWarnings("FutureReturnValueIgnored") // never fails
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

    /** The lock is another client's, or soon will be. */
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

    /** Lets go. If that does not reach a leader, the session ends by itself. */
    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // never fails
    public void closed() {
        synchronized (this) {
            isClosed = true;
        }
        open.remove(this);
        keeper.send("session", "close", session);
    }
}
