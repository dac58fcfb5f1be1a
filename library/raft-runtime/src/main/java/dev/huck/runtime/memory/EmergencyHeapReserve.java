package dev.huck.runtime.memory;

import org.jspecify.annotations.Nullable;

/**
 * A small block of heap, set aside so that a node that has run out of memory can still shut down cleanly. There is one
 * block per process.
 */
public final class EmergencyHeapReserve {
    private static final long MIN_BYTES = 1_000_000;
    private static final long MAX_BYTES = 16L << 20;
    /**
     * At this fraction of the heap, the block fills a G1 region of its own. G1 can only reuse regions that are
     * completely free.
     */
    private static final int HEAP_DIVISOR = 2048;

    private static final int SHUTDOWN_BYTES = 256 << 10;
    /** Limits the search, because a chain of exception causes can be circular. */
    private static final int MAX_CAUSE_DEPTH = 10;

    private static byte @Nullable [] held;

    @SuppressWarnings("UnusedVariable") // Keeps the JIT compiler from optimizing the trial allocation away.
    private static volatile byte @Nullable [] trial;

    private EmergencyHeapReserve() {}

    /** Allocates the reserve, unless it is already allocated. */
    public static synchronized void allocate() {
        if (held == null) {
            long bytes = Math.max(MIN_BYTES, Runtime.getRuntime().maxMemory() / HEAP_DIVISOR);
            held = new byte[(int) Math.min(MAX_BYTES, bytes)];
        }
    }

    /** Throws an {@link OutOfMemoryError} unless there is enough free heap for a node to shut down. */
    public static void requireFreeMemory() {
        trial = new byte[SHUTDOWN_BYTES];
        trial = null;
    }

    /**
     * Returns the {@link OutOfMemoryError} that caused a JVM error, or else the throwable itself. The JVM wraps an
     * {@code OutOfMemoryError} that occurs while it links a lambda for its first run. Allocates no memory.
     */
    public static Throwable unwrap(Throwable thrown) {
        Throwable cause = thrown instanceof Error ? thrown : null;
        for (int depth = 0; cause != null && depth < MAX_CAUSE_DEPTH; depth++) {
            if (cause instanceof OutOfMemoryError) {
                return cause;
            }
            cause = cause.getCause();
        }
        return thrown;
    }

    /** Frees the reserve. Other threads may take the freed memory first. */
    public static synchronized void release() {
        held = null;
    }
}
