package dev.huck.coordination.http;

import dev.huck.raft.api.Node;
import dev.huck.raft.api.Role;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that runs the background tasks of the HTTP endpoints. It stops when the node stops.
 */
final class HttpTaskScheduler {
    private static final Logger log = LoggerFactory.getLogger(HttpTaskScheduler.class);

    private final Node node;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread created = new Thread(task, "huck-http");
        created.setDaemon(true);
        return created;
    });

    HttpTaskScheduler(Node node) {
        this.node = node;
        every(1, this::stopIfNodeStopped);
    }

    private void stopIfNodeStopped() {
        if (node.status().role() == Role.SHUTDOWN) {
            thread.shutdownNow();
        }
    }

    /** Runs a task after the tasks submitted earlier. Does nothing once the node has stopped. */
    void run(Runnable task) {
        if (!thread.isShutdown()) {
            thread.execute(loggingFailures(task));
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the task is cancelled when the executor shuts down
    void every(int seconds, Runnable task) {
        thread.scheduleWithFixedDelay(loggingFailures(task), seconds, seconds, TimeUnit.SECONDS);
    }

    /** Wraps a task so that an exception is logged and does not cancel a periodic task that all clients depend on. */
    private static Runnable loggingFailures(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                log.error("a background task of the HTTP endpoints failed", e);
            }
        };
    }
}
