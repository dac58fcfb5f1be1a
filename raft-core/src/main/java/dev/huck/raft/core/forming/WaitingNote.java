package dev.huck.raft.core.forming;

import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The text that tells clients and health checks which nodes this bootstrapping node waits for. The text is logged when
 * it changes, and every ten minutes otherwise.
 */
final class WaitingNote {
    private static final Logger LOG = LoggerFactory.getLogger("dev.huck.raft");
    /** Nodes that start together discover each other one by one, so changes are logged at most this often. */
    private static final long CHANGED = TimeUnit.SECONDS.toNanos(5);

    private static final long UNCHANGED = TimeUnit.MINUTES.toNanos(10);

    private volatile String text = "";
    private String logged = "";
    private long loggedAt;

    void say(String now, long at) {
        text = now;
        if (logged.isEmpty() || at - loggedAt > (now.equals(logged) ? UNCHANGED : CHANGED)) {
            logged = now;
            loggedAt = at;
            LOG.info("no cluster yet: {}", now);
        }
    }

    void clear() {
        text = "";
    }

    String text() {
        return text;
    }
}
