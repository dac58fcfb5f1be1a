package dev.huck.service.http.page;

import dev.huck.raft.api.ClusterHealth;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches the cluster's health, so that a poll does not wait for a dead node's timeout. At most one request is
 * outstanding, however many browsers poll. Thread-safe.
 */
final class ClusterHealthCache {
    private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(4);

    /** How long a poll waits if there is no recent result. The page gives up on a node after 2.5 seconds. */
    private static final long FIRST_RESULT_TIMEOUT_MILLIS = 1_500;

    private final Supplier<CompletionStage<ClusterHealth>> source;
    private final LongSupplier nanoTime;
    private CompletableFuture<Void> request = CompletableFuture.completedFuture(null);
    private @Nullable ClusterHealth latest;
    private long receivedAtNanos;

    ClusterHealthCache(Supplier<CompletionStage<ClusterHealth>> source, LongSupplier nanoTime) {
        this.source = source;
        this.nanoTime = nanoTime;
        this.receivedAtNanos = nanoTime.getAsLong() - MAX_AGE_NANOS;
    }

    /** Requests a new result. The future completes at once if there is a recent one, and never fails. */
    synchronized CompletableFuture<Void> refresh() {
        if (request.isDone() && nanoTime.getAsLong() - receivedAtNanos >= MIN_INTERVAL_NANOS) {
            request = source.get()
                    .handle((health, error) -> {
                        onResult(error == null ? health : null);
                        return (Void) null;
                    })
                    .toCompletableFuture();
        }
        return latest().isPresent()
                ? CompletableFuture.completedFuture(null)
                : request.copy().completeOnTimeout(null, FIRST_RESULT_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private synchronized void onResult(@Nullable ClusterHealth health) {
        latest = health;
        receivedAtNanos = nanoTime.getAsLong();
    }

    /** Returns the latest result; empty if it is old or a failure, because the cluster may have failed since. */
    synchronized Optional<ClusterHealth> latest() {
        return nanoTime.getAsLong() - receivedAtNanos < MAX_AGE_NANOS ? Optional.ofNullable(latest) : Optional.empty();
    }
}
