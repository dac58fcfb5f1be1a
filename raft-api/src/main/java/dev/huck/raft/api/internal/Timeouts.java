package dev.huck.raft.api.internal;

import java.time.Duration;

/** Converts timeouts for deadlines on the scale of {@link System#nanoTime}. */
public final class Timeouts {
    private static final Duration MAX_TIMEOUT = Duration.ofDays(3650);

    private Timeouts() {}

    /** Returns a timeout in nanoseconds, at most ten years, so that a deadline does not overflow. */
    public static long nanos(Duration timeout) {
        return (timeout.compareTo(MAX_TIMEOUT) < 0 ? timeout : MAX_TIMEOUT).toNanos();
    }
}
