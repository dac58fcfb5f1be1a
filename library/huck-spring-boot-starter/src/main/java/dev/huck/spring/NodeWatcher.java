package dev.huck.spring;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import java.nio.file.Path;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;

/** Ends the application when its node stops by itself, with the exit codes of Huck's servers. */
final class NodeWatcher implements ApplicationListener<ContextRefreshedEvent> {
    private static final Logger LOG = LoggerFactory.getLogger(NodeWatcher.class);
    private static final int STOPPED = 0;
    private static final int CANNOT_START = 1;
    private static final int FAILED = 3;

    private final Node node;
    private final Path directory;
    private final boolean hadData;
    private final ConfigurableApplicationContext context;

    NodeWatcher(Node node, Options options, ConfigurableApplicationContext context) {
        this.node = node;
        this.directory = options.directory();
        this.hadData = hasData(directory);
        this.context = context;
    }

    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        if (event.getApplicationContext().equals(context)) {
            Thread thread = new Thread(this::watch, "huck-node-watcher");
            thread.setDaemon(false); // The thread keeps an application without a web server alive.
            thread.start();
        }
    }

    @SuppressWarnings("SystemExitOutsideMain") // a supervisor restarts the node only if the process ends
    private void watch() {
        int code = FAILED;
        try {
            code = awaitExitCode();
        } finally {
            // Spring Boot's shutdown hook closes the context, as it does after a signal.
            if (context.isActive() && !context.isClosed()) {
                System.exit(code);
            }
        }
    }

    private int awaitExitCode() {
        try {
            node.awaitClose();
            return STOPPED;
        } catch (HuckException e) {
            LOG.error("the application ends, because its node has failed: {}", e.getMessage());
            boolean isRefused = e instanceof HuckException.StartFailed && !(e.getCause() instanceof TimeoutException);
            // If the directory is gone, a restart would create and serve a new, empty cluster, so do not ask for one.
            return isRefused || (hadData && !hasData(directory)) ? CANNOT_START : FAILED;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return FAILED;
        }
    }

    static boolean hasData(Path directory) {
        return Node.Engine.anyExistsIn(directory);
    }
}
