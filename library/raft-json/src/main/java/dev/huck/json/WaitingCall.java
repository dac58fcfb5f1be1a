package dev.huck.json;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.internal.ReservedErrors;
import dev.huck.raft.api.internal.Timeouts;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A proxy's call of a method that may wait. A session would make the proxy's later writes wait too. So the call has an idempotency key
 * instead, and the client sends it on a connection of its own.
 */
final class WaitingCall {
    /** Begins the keys that a proxy has drawn, which the cluster retains only for {@link #KEY_RETENTION}. */
    static final String KEY_PREFIX = "huck.wait:";

    static final Duration KEY_RETENTION = Duration.ofMinutes(2);

    /** A call with an unknown outcome is repeated only for so long that its key can't have expired. */
    private static final long MAX_RETRY_NANOS = KEY_RETENTION.toNanos() / 2;

    private static final long RETRY_DELAY_MILLIS = 50;
    private static final long MAX_REPLY_MARGIN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Client client;
    private final Command command;
    private final String key;
    private final @Nullable ObservedCall observed;
    private final CompletableFuture<Result> result = new CompletableFuture<>();
    private final long replyMarginNanos;

    // One attempt follows the other, so these need no lock.
    private volatile long deadline;
    private volatile boolean mayBeExecuted;
    private volatile String lastFailure = "no reply in time";
    private volatile @Nullable CompletionStage<Answer> attempt;

    WaitingCall(
            Client client, Command command, @Nullable String key, Duration timeout, @Nullable ObservedCall observed) {
        this.client = client;
        this.command = command;
        this.key = key == null
                ? KEY_PREFIX + UUID.randomUUID()
                : new String(key.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        this.observed = observed;
        long nanos = Timeouts.nanos(timeout);
        deadline = System.nanoTime() + nanos;
        replyMarginNanos = Math.min(nanos / 10, MAX_REPLY_MARGIN_NANOS);
    }

    /** Sends the call. Cancelling the result cancels the call, unless it has run already. */
    CompletableFuture<Result> start() {
        CompletableFuture<Void> timer = new CompletableFuture<>();
        var unused = timer.orTimeout(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)
                .whenComplete((none, expiry) -> {
                    if (expiry != null) {
                        giveUp(attempt != null);
                    }
                });
        var unusedEnd = result.whenComplete((value, failure) -> {
            timer.complete(null);
            cancelAttempt();
        });
        send();
        return result;
    }

    /** Sends the call and waits for its result. An interrupt cancels the call. */
    Result execute() {
        try {
            return start().get();
        } catch (ExecutionException e) {
            throw (RuntimeException) Objects.requireNonNull(e.getCause()).fillInStackTrace();
        } catch (InterruptedException e) {
            result.cancel(false);
            Thread.currentThread().interrupt();
            throw ServiceCall.failure(command, true, "the caller was interrupted");
        }
    }

    private void cancelAttempt() {
        if (attempt instanceof Future<?> pending) {
            pending.cancel(false);
        }
    }

    private void send() {
        if (result.isDone()) {
            return;
        }
        if (observed != null) {
            observed.onSent();
        }
        long millis = Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadline - replyMarginNanos - System.nanoTime()));
        CompletionStage<Answer> sent = client.ask(new CallEnvelope(null, key, millis, command).toCommand());
        attempt = sent;
        sent.thenAccept(this::onAnswer);
        if (result.isDone()) {
            cancelAttempt();
        }
    }

    private void onAnswer(Answer answer) {
        attempt = null;
        if (ServiceCall.isResult(answer)) {
            if (observed != null) {
                observed.onReply();
            }
            result.complete(answer.result());
            return;
        }
        lastFailure = answer.result() instanceof Result.Error error ? error.message() : "";
        long now = System.nanoTime();
        if (answer.outcome() == Answer.Outcome.UNKNOWN && !mayBeExecuted) {
            mayBeExecuted = true;
            deadline = now + Math.min(deadline - now, MAX_RETRY_NANOS);
        }
        if (now - deadline >= 0
                || ReservedErrors.isClientClosed(lastFailure)
                || ReservedErrors.isMissingGroup(lastFailure)) {
            giveUp(false);
            return;
        }
        if (observed != null) {
            observed.onRetryPlanned(lastFailure);
        }
        CompletableFuture.delayedExecutor(RETRY_DELAY_MILLIS, TimeUnit.MILLISECONDS)
                .execute(this::send);
    }

    private void giveUp(boolean isInFlight) {
        result.completeExceptionally(ServiceCall.failure(command, mayBeExecuted || isInFlight, lastFailure));
    }
}
