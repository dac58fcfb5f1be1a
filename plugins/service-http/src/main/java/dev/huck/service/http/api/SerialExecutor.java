package dev.huck.service.http.api;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Runs asynchronous tasks one after another, in the order of their arrival. Thread-safe. */
final class SerialExecutor {
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    /** Starts a task on another thread, once the previous task's stage has completed in any way. */
    synchronized void execute(Supplier<CompletionStage<?>> task) {
        last = last.handle((result, failure) -> true).thenComposeAsync(ended -> task.get());
    }
}
