package dev.huck.coordination.watch;

import dev.huck.raft.api.Node;
import dev.huck.raft.api.admin.Role;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that runs the background tasks of a node's streams. It stops when the node stops.
 */
public final class TaskScheduler {
    private static final Logger log = LoggerFactory.getLogger(TaskScheduler.class);

    private final Node node;
    private final Runnable onStop;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread created = new Thread(task, "huck-streams");
        created.setDaemon(true);
        return created;
    });

    TaskScheduler(Node node, Runnable onStop) {
        this.onStop = onStop;
        this.node = node;
        every(1, this::stopIfNodeStopped);
    }

    private void stopIfNodeStopped() {
        if (node.status().role() == Role.SHUTDOWN) {
            onStop.run();
            thread.shutdownNow();
        }
    }

    /** Runs a task after the tasks submitted earlier. Does nothing once the node has stopped. */
    public void run(Runnable task) {
        if (!thread.isShutdown()) {
            thread.execute(loggingFailures(task));
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the task is cancelled when the executor shuts down
    public void every(int seconds, Runnable task) {
        thread.scheduleWithFixedDelay(loggingFailures(task), seconds, seconds, TimeUnit.SECONDS);
    }

    /** Wraps a task so that an exception is logged and does not cancel a periodic task that all clients depend on. */
    private static Runnable loggingFailures(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                log.error("a background task of the streams failed", e);
            }
        };
    }
}
