package dev.huck.common;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A future that throws {@link IllegalStateException} instead of blocking a thread that is needed to complete it. The
 * stages that depend on this future do the same.
 *
 * @param <T> the result
 */
public final class DeadlockCheckedFuture<T> extends CompletableFuture<T> {
    private static final Logger LOG = LoggerFactory.getLogger("dev.huck.raft");

    private final BooleanSupplier isOnNeededThread;

    /**
     * Creates an incomplete future.
     *
     * @param isOnNeededThread tells whether the calling thread is needed to complete the future
     */
    public DeadlockCheckedFuture(BooleanSupplier isOnNeededThread) {
        this.isOnNeededThread = isOnNeededThread;
    }

    /**
     * Returns a checked future with the outcome of another stage. An exception is passed on unwrapped.
     *
     * @param <T> the result
     * @param source the stage that provides the outcome
     * @param isOnNeededThread tells whether the calling thread is needed to complete the stage
     * @return the future
     */
    public static <T> CompletableFuture<T> of(CompletionStage<T> source, BooleanSupplier isOnNeededThread) {
        CompletableFuture<T> checked = new DeadlockCheckedFuture<>(isOnNeededThread);
        source.whenComplete((result, failure) -> {
            if (failure == null) {
                checked.complete(result);
            } else {
                checked.completeExceptionally(failure);
            }
        });
        return checked;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new DeadlockCheckedFuture<>(isOnNeededThread);
    }

    /** Returns a copy, so that a caller's timeout or cancellation does not reach the other users of this stage. */
    @Override
    public CompletableFuture<T> toCompletableFuture() {
        return of(this, isOnNeededThread);
    }

    @Override
    public T join() {
        checkMayWait();
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        checkMayWait();
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        checkMayWait();
        return super.get(timeout, unit);
    }

    private void checkMayWait() {
        if (!isDone() && isOnNeededThread.getAsBoolean()) {
            IllegalStateException deadlock = new IllegalStateException("a listener or callback can't wait for Huck on"
                    + " the thread " + Thread.currentThread().getName() + ", because that thread has to produce the"
                    + " result. The request was sent and may take effect. Continue with thenAccept or thenCompose, or"
                    + " wait on another thread");
            // The stage of a callback would keep the exception, and often no code looks at that stage.
            LOG.error("refused a call that would deadlock", deadlock);
            throw deadlock;
        }
    }
}
