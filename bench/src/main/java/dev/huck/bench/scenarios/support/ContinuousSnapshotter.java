package dev.huck.bench.scenarios.support;

import dev.huck.bench.cluster.HuckNodeProcess;
import dev.huck.bench.load.OneShotClient;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Makes a node take snapshots back to back until this object is closed. */
public final class ContinuousSnapshotter implements AutoCloseable {
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofMinutes(2);

    private final HuckNodeProcess node;
    private final FutureTask<Integer> task = new FutureTask<>(this::take);
    private volatile boolean closed;

    public ContinuousSnapshotter(HuckNodeProcess node) {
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
            OneShotClient.call(SNAPSHOT_TIMEOUT, node.address(), "SET", "snapshot", "" + taken);
            OneShotClient.call(SNAPSHOT_TIMEOUT, node.address(), "RAFTSNAPSHOT");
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
