package dev.huck.raft.api;

import dev.huck.raft.api.Answer.Outcome;
import dev.huck.raft.api.internal.ReservedErrors;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the subcommands of {@code RAFT FEED}, and retries them. They are idempotent, so they need no session. */
final class FeedRequests {
    private static final Logger LOG = LoggerFactory.getLogger(Feed.class);
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long MIN_BACKOFF_MILLIS = 5;
    private static final long MAX_BACKOFF_MILLIS = 200;

    private final Client client;

    FeedRequests(Client client) {
        this.client = client;
    }

    Result read(Object... words) throws InterruptedException {
        return send(/* isWrite= */ false, words);
    }

    void write(Object... words) throws InterruptedException {
        send(/* isWrite= */ true, words);
    }

    /** Retries without a time limit. */
    Result untilAnswered(Object... words) throws InterruptedException {
        while (true) {
            try {
                return read(words);
            } catch (HuckException.Busy e) {
                LOG.warn("a consumer of the feed keeps trying: {}", e.getMessage());
            }
        }
    }

    private Result send(boolean isWrite, Object[] words) throws InterruptedException {
        Command command = Command.of(
                "RAFT", Stream.concat(Stream.of("FEED"), Stream.of(words)).toArray());
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        boolean mayBeExecuted = false;
        for (long backoff = MIN_BACKOFF_MILLIS; ; backoff = Math.min(2 * backoff, MAX_BACKOFF_MILLIS)) {
            Answer answer = ask(command, deadline);
            if (!(answer.result() instanceof Result.Error error)) {
                return answer.result();
            }
            String reason = error.message();
            if (reason.startsWith("ERR unknown subcommand")) {
                throw new CommandException("ERR this node's version of Huck has no feed: upgrade all nodes");
            } else if (answer.outcome() == Outcome.ANSWERED || ReservedErrors.isMissingGroup(reason)) {
                throw FeedPositionException.forError(reason);
            } else if (ReservedErrors.isClientClosed(reason)) {
                throw new HuckException.Stopped(reason);
            }
            mayBeExecuted |= isWrite && answer.outcome() == Outcome.UNKNOWN;
            TimeUnit.MILLISECONDS.sleep(backoff);
            if (System.nanoTime() - deadline >= 0) {
                String text = "RAFT FEED " + words[0] + " has not succeeded in time: " + reason;
                throw mayBeExecuted
                        ? new HuckException.OutcomeUnknown("UNKNOWN " + text)
                        : new HuckException.Busy("BUSY " + text);
            }
        }
    }

    private Answer ask(Command command, long deadline) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        try {
            return client.ask(command).toCompletableFuture().get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return Answer.of(new Result.Error("UNKNOWN no reply"));
        } catch (ExecutionException e) {
            throw new IllegalStateException("the client has failed", e);
        }
    }
}
