package dev.huck.service.http.api;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SerialExecutorTest {
    @Test
    void taskStartsOnceThePreviousHasFailed() throws Exception {
        SerialExecutor executor = new SerialExecutor();
        CompletableFuture<Void> first = new CompletableFuture<>();
        CompletableFuture<Boolean> secondHasWaited = new CompletableFuture<>();
        executor.execute(() -> first.orTimeout(200, TimeUnit.MILLISECONDS));
        executor.execute(() -> CompletableFuture.completedFuture(secondHasWaited.complete(first.isDone())));
        assertTrue(secondHasWaited.get(1, TimeUnit.MINUTES));
    }
}
