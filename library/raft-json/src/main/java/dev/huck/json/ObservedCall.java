package dev.huck.json;

import dev.huck.json.CallObserver.Report;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures one call for a {@link CallObserver}. Thread-safe. */
final class ObservedCall {
    private static final Logger LOG = LoggerFactory.getLogger(ObservedCall.class);

    private final Consumer<Report> action;
    private final long startedAt = System.nanoTime();
    private int attempts;
    private long firstSentAt;
    private boolean hasReply;
    private long repliedAt;
    private String retryReason = "";

    ObservedCall(Consumer<Report> action) {
        this.action = action;
    }

    synchronized void onSent() {
        hasReply = false;
        if (attempts++ == 0) {
            firstSentAt = System.nanoTime();
        }
    }

    synchronized void onReply() {
        hasReply = true;
        repliedAt = System.nanoTime();
    }

    synchronized void onRetryPlanned(String reason) {
        retryReason = reason;
    }

    void end(@Nullable Throwable failure) {
        try {
            action.accept(report(failure instanceof CompletionException ? failure.getCause() : failure));
        } catch (RuntimeException e) {
            // The caller must still learn the outcome of a write.
            LOG.warn("The observer of a call has failed", e);
        }
    }

    private synchronized Report report(@Nullable Throwable failure) {
        long endedAt = hasReply ? repliedAt : System.nanoTime();
        long sentAt = attempts == 0 ? endedAt : firstSentAt;
        return new Report(
                Duration.ofNanos(sentAt - startedAt),
                Duration.ofNanos(endedAt - sentAt),
                Math.max(0, attempts - 1),
                attempts > 1 ? retryReason : "",
                failure);
    }
}
