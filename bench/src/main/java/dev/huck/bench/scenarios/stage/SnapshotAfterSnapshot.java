package dev.huck.bench.scenarios.stage;

import dev.huck.bench.cluster.HuckNode;
import dev.huck.bench.load.Question;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Makes a node take snapshots back to back until this object is closed. */
public final class SnapshotAfterSnapshot implements AutoCloseable {
    private static final Duration LONGEST = Duration.ofMinutes(2);

    private final HuckNode node;
    private final FutureTask<Integer> task = new FutureTask<>(this::take);
    private volatile boolean closed;

    public SnapshotAfterSnapshot(HuckNode node) {
        this.node = node;
        Thread thread = new Thread(task, "snapshots");
        thread.setDaemon(true);
        thread.start();
    }

    private int take() throws IOException {
        int taken = 0;
        while (!closed) {
            // Writes a key first, because a node refuses a snapshot if nothing has changed, and the load may have
            // ended.
            Question.ask(LONGEST, node.address(), "SET", "snapshot", "" + taken);
            Question.ask(LONGEST, node.address(), "RAFTSNAPSHOT");
            taken++;
        }
        return taken;
    }

    /** Waits for the snapshot in progress, and returns how many were taken. */
    public int end() throws IOException {
        close();
        try {
            return task.get();
        } catch (ExecutionException e) {
            throw new IOException("no snapshot: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
