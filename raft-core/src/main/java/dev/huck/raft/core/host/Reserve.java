package dev.huck.raft.core.host;

import org.jspecify.annotations.Nullable;

/** A little of the heap, set aside so that a node that has run out of memory can still stop in order. One for the process. */
public final class Reserve {
    private static final long SMALLEST = 1_000_000;
    private static final long LARGEST = 16L << 20;
    /** Then it has a region of G1 to itself. That collector can only use regions that are completely free. */
    private static final int HEAPS_PARTS = 2048;

    private static final int ROOM = 256 << 10;
    /** Causes can form a circle. */
    private static final int DEEPEST_CAUSE = 10;

    private static byte @Nullable [] held;

    @SuppressWarnings("UnusedVariable") // Keeps the compiler from leaving the allocation out.
    private static volatile byte @Nullable [] trial;

    private Reserve() {}

    /** Sets it aside, unless it is there. */
    static synchronized void keep() {
        if (held == null) {
            long bytes = Math.max(SMALLEST, Runtime.getRuntime().maxMemory() / HEAPS_PARTS);
            held = new byte[(int) Math.min(LARGEST, bytes)];
        }
    }

    /** Throws an {@link OutOfMemoryError} unless there is room for a node to stop. */
    public static void requireRoom() {
        trial = new byte[ROOM];
        trial = null;
    }

    /**
     * Returns the {@link OutOfMemoryError} that has caused an error of the JVM, or else what was thrown. The JVM wraps it if there is
     * no memory for linking a lambda, as it does when that first runs. Needs no memory.
     */
    public static Throwable unwrap(Throwable thrown) {
        Throwable cause = thrown instanceof Error ? thrown : null;
        for (int depth = 0; cause != null && depth < DEEPEST_CAUSE; depth++) {
            if (cause instanceof OutOfMemoryError) {
                return cause;
            }
            cause = cause.getCause();
        }
        return thrown;
    }

    /** Frees it. Other threads may take the memory first. */
    public static synchronized void release() {
        held = null;
    }
}
