package dev.huck.example.clone.migrate;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Sends requests to several groups or servers at once, so that the pause of a switch does not grow with their number. */
final class ParallelRequests {
    private static final int MAX_THREADS = 64;

    interface Request<T, R> {
        R send(T target) throws InterruptedException;
    }

    private ParallelRequests() {}

    /** Returns the results in the order of the targets, or throws the first failure, once all requests have ended. */
    static <T, R> List<R> map(List<? extends T> targets, Request<T, R> request) throws InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(Math.max(1, Math.min(MAX_THREADS, targets.size())));
        try {
            List<Callable<R>> calls = new ArrayList<>();
            targets.forEach(target -> calls.add(() -> request.send(target)));
            List<R> results = new ArrayList<>();
            for (Future<R> result : threads.invokeAll(calls)) {
                results.add(result.get());
            }
            return results;
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNull(e.getCause());
            throw cause instanceof MigrationException known
                    ? known
                    : new MigrationException(MigrationException.reason(cause));
        } finally {
            threads.shutdown();
        }
    }
}
