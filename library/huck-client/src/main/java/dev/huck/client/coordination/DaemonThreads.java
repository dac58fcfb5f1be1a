package dev.huck.client.coordination;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the background work of sessions and watches, and their listeners. */
final class DaemonThreads {
    private static final Logger LOG = LoggerFactory.getLogger(DaemonThreads.class);

    /** Work that ends when its thread is interrupted. */
    interface Task {
        void run() throws InterruptedException;
    }

    private DaemonThreads() {}

    static void start(String name, Task task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (InterruptedException e) {
                        LOG.warn("The thread {} was interrupted, and has stopped", name);
                    }
                },
                name);
        thread.setDaemon(true);
        thread.start();
    }

    /** Calls a listener, which can end the calling thread neither by throwing nor by setting its interrupt flag. */
    static void callListener(String owner, Runnable call) {
        try {
            call.run();
        } catch (RuntimeException | Error e) {
            LOG.error("The listener of {} failed", owner, e);
        }
        boolean unused = Thread.interrupted();
    }
}
