package dev.huck.transport.redcon.io;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Keeps unauthenticated clients from flooding the log: each message is logged at most once a minute, and at most a
 * hundred different messages per minute.
 */
public final class LogMessageRateLimiter {
    private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_DISTINCT_MESSAGES = 100;

    private final Map<String, Long> lastLogged = new LinkedHashMap<>();

    /** Whether the message with this key may be logged now. May be called from any thread. */
    public synchronized boolean shouldLog(String key) {
        long now = System.nanoTime();
        lastLogged.values().removeIf(when -> now - when >= INTERVAL_NANOS);
        if (lastLogged.size() >= MAX_DISTINCT_MESSAGES) {
            return false;
        }
        return lastLogged.putIfAbsent(key, now) == null;
    }
}
