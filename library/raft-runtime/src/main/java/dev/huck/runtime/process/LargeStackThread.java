package dev.huck.runtime.process;

import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Runs one task with a larger stack than the calling thread has. The caller waits, so nothing runs concurrently. */
public final class LargeStackThread {
    private LargeStackThread() {}

    /**
     * Runs a task on a new thread, and returns its result. The stack takes memory only as far as the task uses it.
     *
     * @throws Throwable whatever the task has thrown, or an {@code OutOfMemoryError} if the thread can't be started
     */
    public static <T> T call(long stackBytes, Callable<T> task) throws Throwable {
        CompletableFuture<T> result = new CompletableFuture<>();
        Runnable work = () -> {
            try {
                result.complete(task.call());
            } catch (Throwable e) {
                result.completeExceptionally(new CompletionException(e));
            }
        };
        Thread thread = new Thread(null, work, Thread.currentThread().getName(), stackBytes);
        thread.setDaemon(true);
        thread.start();
        try {
            return result.join();
        } catch (CompletionException e) {
            throw Objects.requireNonNull(e.getCause());
        }
    }
}
