package dev.huck.raft.api.internal;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A call in a {@link SessionPipeline}, whose lock guards the mutable fields. */
public abstract class PendingCall<R> {
    final boolean isWrite;
    final CompletableFuture<R> future = new CompletableFuture<>();

    long deadline;

    /** A write's sequence number in the current session; 0 until the write is sent. */
    long number;

    /** When the latest attempt was sent. */
    long sentAt;

    boolean mayBeExecuted;

    /** Whether the deadline has passed, and the caller has been told. */
    boolean isExpired;

    /** The answer to the latest attempt; null while that attempt is in flight. */
    @Nullable
    Attempt<R> answer;

    protected PendingCall(boolean isWrite) {
        this.isWrite = isWrite;
    }

    /**
     * Makes an attempt.
     *
     * @param tag for a write, the arguments of {@code RAFT} that precede the command; empty for a read
     */
    protected abstract CompletionStage<Attempt<R>> send(List<Object> tag);

    /** Returns the exception for this call, if it gets no result. Called with the pipeline's lock. */
    protected abstract RuntimeException failure(boolean isUnknown, String reason);

    /** Returns how much of its timeout the call has used before it reaches the pipeline. */
    protected long waitedNanos() {
        return 0;
    }

    protected void onReply() {}

    protected void onRetryPlanned(String reason) {}
}
