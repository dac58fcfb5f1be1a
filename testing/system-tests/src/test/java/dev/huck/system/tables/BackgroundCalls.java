package dev.huck.system.tables;

import dev.huck.client.HuckClient;
import dev.huck.harness.Await;
import dev.huck.harness.ClusterProcesses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Repeats a call in several threads. A call that throws fails the test. */
public final class BackgroundCalls implements AutoCloseable {
    /** Outlasts a restart of all nodes on a busy machine, so that the outcome of every call is known. */
    public static final Duration TIMEOUT = Await.TIMEOUT.multipliedBy(2);

    private final List<CompletableFuture<Void>> threads = new ArrayList<>();
    private final AtomicLong finished = new AtomicLong();
    private volatile boolean isClosed;

    public BackgroundCalls(int threadCount, Runnable call) {
        Runnable loop = () -> {
            while (!isClosed) {
                call.run();
                finished.incrementAndGet();
            }
        };
        for (int i = 0; i < threadCount; i++) {
            threads.add(CompletableFuture.runAsync(loop, task -> new Thread(task, "calls").start()));
        }
    }

    public static HuckClient connect(ClusterProcesses cluster, String group) {
        HuckClient.Builder builder = HuckClient.builder().timeout(TIMEOUT).group(group);
        cluster.alive().forEach(node -> builder.seed(node.address()));
        return builder.build();
    }

    public void awaitMore(int calls) throws Exception {
        long wanted = finished.get() + calls;
        Await.until(
                calls + " more calls",
                () -> finished.get() >= wanted || threads.stream().anyMatch(CompletableFuture::isDone));
        threads.forEach(thread -> thread.getNow(null));
    }

    /** Waits for the running calls. */
    @Override
    public void close() {
        isClosed = true;
        threads.forEach(CompletableFuture::join);
    }
}
