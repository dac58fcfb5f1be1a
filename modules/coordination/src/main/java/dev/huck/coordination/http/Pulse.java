package dev.huck.coordination.http;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Role;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One thread for what goes on beside requests, and a client for it. Both end with their node. */
final class Pulse {
    private static final Logger log = LoggerFactory.getLogger(Pulse.class);

    private final Node node;
    private final Client client;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread created = new Thread(task, "huck-http");
        created.setDaemon(true);
        return created;
    });

    Pulse(Node node) {
        this.node = node;
        this.client = node.client();
        every(1, this::endWithNode);
    }

    private void endWithNode() {
        if (node.status().role() == Role.SHUTDOWN) {
            client.close();
            thread.shutdownNow();
        }
    }

    /** May do everything: what a user may do is decided before. */
    Client client() {
        return client;
    }

    /** Runs something soon, after what was given before. Nothing happens once the node has stopped. */
    void run(Runnable task) {
        if (!thread.isShutdown()) {
            thread.execute(guarded(task));
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // ends with the thread
    void every(int seconds, Runnable task) {
        thread.scheduleWithFixedDelay(guarded(task), seconds, seconds, TimeUnit.SECONDS);
    }

    /** A mistake here must not end what all clients depend on. */
    private static Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                log.error("a task beside the requests of HTTP failed", e);
            }
        };
    }
}
