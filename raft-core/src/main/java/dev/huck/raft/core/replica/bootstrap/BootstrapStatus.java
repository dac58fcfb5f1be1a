package dev.huck.raft.core.replica.bootstrap;

import dev.huck.runtime.logging.EngineLogger;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * The text that tells clients and health checks which nodes this bootstrapping node waits for. The text is logged when
 * it changes, and every ten minutes otherwise.
 */
final class BootstrapStatus {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");
    /** Nodes that start together discover each other one by one, so changes are logged at most this often. */
    private static final long CHANGED_LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long UNCHANGED_LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(10);

    private volatile String text = "";
    private String logged = "";
    private long loggedAt;

    void update(String newText, long at) {
        text = newText;
        if (logged.isEmpty()
                || at - loggedAt
                        > (newText.equals(logged) ? UNCHANGED_LOG_INTERVAL_NANOS : CHANGED_LOG_INTERVAL_NANOS)) {
            logged = newText;
            loggedAt = at;
            LOG.info("no cluster yet: {}", newText);
        }
    }

    void clear() {
        text = "";
    }

    String text() {
        return text;
    }
}
