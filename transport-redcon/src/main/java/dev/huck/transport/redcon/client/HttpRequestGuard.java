package dev.huck.transport.redcon.client;

import dev.huck.raft.api.Command;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recognises HTTP requests on a RESP connection, to prevent cross-protocol attacks. A web page can make a browser send
 * a request to a port on the user's own host, with Redis commands in its lines. None of those commands may be executed.
 */
final class HttpRequestGuard {
    private static final Logger log = LoggerFactory.getLogger(HttpRequestGuard.class);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final AtomicLong quietUntil = new AtomicLong(System.nanoTime());

    /** Whether a parsed inline command is really an HTTP request line or {@code Host} header. */
    boolean isRequest(Command command) {
        return switch (command.name()) {
            // A browser always sends a path; a state machine may have its own command named POST.
            case "post" -> command.count() == 0 || command.string(0).startsWith("/");
            case "host:" -> true;
            case "get", "head", "put", "delete", "options", "patch", "trace", "connect", "pri" ->
                isRequestLine(command);
            default -> false;
        };
    }

    private static boolean isRequestLine(Command command) {
        return command.count() == 2
                && command.length(1) >= 6
                && command.string(1).startsWith("HTTP/");
    }

    /** Logs a refused request, at most once a minute. */
    void logRefusal(String remote) {
        long now = System.nanoTime();
        long until = quietUntil.get();
        if (now - until >= 0 && quietUntil.compareAndSet(until, now + LOG_INTERVAL_NANOS)) {
            log.warn(
                    "client {} sent an HTTP request and was disconnected, because nothing serves HTTP on this connection."
                            + " For /readyz, /metrics and commands over HTTP, add service-http (the artifact dev.huck:service-http) to the class path."
                            + " If you expect no HTTP, a web page may have sent the request",
                    remote);
        }
    }
}
