package dev.huck.transport.redcon.io;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Keeps unauthenticated clients from flooding the log: each message is logged at most once a minute, and at most a
 * hundred different messages per minute.
 */
public final class Seldom {
    private static final long EVERY = TimeUnit.MINUTES.toNanos(1);
    private static final int MOST = 100;

    private final Map<String, Long> said = new LinkedHashMap<>();

    /** Whether the message with this key may be logged now. May be called from any thread. */
    public synchronized boolean may(String what) {
        long now = System.nanoTime();
        said.values().removeIf(when -> now - when >= EVERY);
        if (said.size() >= MOST) {
            return false;
        }
        return said.putIfAbsent(what, now) == null;
    }
}
