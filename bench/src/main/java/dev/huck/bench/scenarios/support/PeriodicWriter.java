package dev.huck.bench.scenarios.support;

import dev.huck.harness.Await;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** A client that writes every 5 ms on its own thread while another load runs, and measures its slowest write. */
public final class PeriodicWriter implements AutoCloseable {
    private static final double INTERVAL_SECONDS = 0.005;

    private final RespTestClient client;
    private final CompletableFuture<Void> finished;
    private volatile boolean isStopped;
    private long slowestNanos;
    private long errors;

    /**
     * Connects to a server and starts to write.
     *
     * @param command the words of the write
     */
    public PeriodicWriter(String address, Object... command) throws IOException {
        String[] parts = address.split(":", -1);
        client = new RespTestClient(parts[0], Integer.parseInt(parts[1]), (int) Await.TIMEOUT.toMillis());
        finished = CompletableFuture.runAsync(() -> write(command), task -> new Thread(task, "writer").start());
    }

    private void write(Object[] command) {
        try {
            while (!isStopped) {
                long start = System.nanoTime();
                errors += client.call(command) instanceof RespTestClient.ErrorReply ? 1 : 0;
                long nanos = System.nanoTime() - start;
                slowestNanos = Math.max(slowestNanos, nanos);
                BenchmarkScenarioContext.sleep(INTERVAL_SECONDS - nanos / 1e9);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What the client has seen: its slowest write, and the number of error replies. */
    public record Outcome(double slowestMillis, long errors) {}

    /** Waits for the last write to be answered. */
    public Outcome stop() throws IOException {
        isStopped = true;
        try {
            finished.join();
        } catch (CompletionException e) {
            throw new IOException("the periodic writer failed: " + e.getCause(), e);
        }
        return new Outcome(slowestNanos / 1e6, errors);
    }

    @Override
    public void close() throws IOException {
        isStopped = true;
        client.close();
    }
}
