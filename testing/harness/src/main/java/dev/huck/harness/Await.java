package dev.huck.harness;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Polls with a timeout. */
public final class Await {
    /** How long anything may take. On a busy machine, raise it with {@code -Dhuck.patience.seconds}. */
    public static final Duration TIMEOUT = Duration.ofSeconds(Integer.getInteger("huck.patience.seconds", 60));

    private static final long POLL_MILLIS = 20;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private Await() {}

    /** Waits until a condition is true; see {@link #value}. */
    public static void until(String what, Callable<Boolean> condition) throws Exception {
        value(what, () -> condition.call() ? what : null);
    }

    /**
     * Polls until there is a value. An exception ends the wait, and the timeout is an {@link AssertionError}.
     *
     * @param what is awaited, for the message after a timeout
     */
    public static <T> T value(String what, Callable<@Nullable T> poll) throws Exception {
        long begin = System.nanoTime();
        while (true) {
            T found = poll.call();
            if (found != null) {
                return found;
            }
            if (System.nanoTime() - begin > TIMEOUT.toNanos()) {
                throw new AssertionError("timed out after " + TIMEOUT.toSeconds() + " s waiting for " + what);
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Returns null, or fails, until something is available. */
    @FunctionalInterface
    public interface Attempt<T> {
        @Nullable
        T make() throws IOException;
    }

    /**
     * Retries, also after an {@link IOException}, until there is a result.
     *
     * @param what is awaited, for the message after a timeout
     */
    public static <T> T retrying(String what, Attempt<T> attempt) throws IOException {
        return retrying(what, RETRY_NANOS, attempt);
    }

    /** The same with another interval between attempts. */
    public static <T> T retrying(String what, long intervalNanos, Attempt<T> attempt) throws IOException {
        long begin = System.nanoTime();
        IOException last = null;
        while (System.nanoTime() - begin < TIMEOUT.toNanos()) {
            try {
                T made = attempt.make();
                if (made != null) {
                    return made;
                }
            } catch (IOException e) {
                last = e;
            }
            LockSupport.parkNanos(intervalNanos);
        }
        String reason = last == null ? "" : ": " + last.getMessage();
        throw new IOException("no " + what + " within " + TIMEOUT.toSeconds() + " s" + reason, last);
    }
}
