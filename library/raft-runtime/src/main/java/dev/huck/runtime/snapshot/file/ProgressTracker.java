package dev.huck.runtime.snapshot.file;

import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the progress of a task that may take long, such as loading a snapshot, and logs it every few seconds. A short
 * task logs nothing. One thread at a time runs the task; any thread may call {@link #current}.
 */
public final class ProgressTracker {
    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final String task;
    private final String unit;
    private final LongSupplier nanoTime;
    private final Consumer<String> log;
    private volatile @Nullable Progress current;
    private long loggedAt;
    private boolean hasLogged;

    /**
     * The progress of a running task.
     *
     * @param done the units that are done
     * @param total all units
     * @param startedAt the monotonic time at which the task began, in nanoseconds
     * @param advancedAt the monotonic time at which the task last advanced, in nanoseconds
     */
    public record Progress(long done, long total, long startedAt, long advancedAt) {
        /** Returns the part that is done, from 0 to 100. */
        public double percent() {
            return total == 0 ? 0 : 100.0 * done / total;
        }

        /** Returns the remaining seconds at the mean speed so far; 1 while the speed is unknown. */
        public long remainingSeconds() {
            return done == 0 ? 1 : (long) Math.ceil((advancedAt - startedAt) / 1e9 * (total - done) / done);
        }
    }

    /**
     * @param task begins each log line, for example {@code loading a snapshot}
     * @param unit what is counted, in the plural
     */
    public ProgressTracker(String task, String unit, LongSupplier nanoTime, Consumer<String> log) {
        this.task = task;
        this.unit = unit;
        this.nanoTime = nanoTime;
        this.log = log;
    }

    /** Records that the task begins, and how many units it has. */
    public void begin(long total) {
        loggedAt = nanoTime.getAsLong();
        hasLogged = false;
        current = new Progress(0, total, loggedAt, loggedAt);
    }

    /** Records how many units are done; does nothing unless the task is running. */
    public void advanceTo(long done) {
        Progress before = current;
        if (before == null) {
            return;
        }
        long now = nanoTime.getAsLong();
        Progress progress = new Progress(done, before.total, before.startedAt, now);
        current = progress;
        if (now - loggedAt >= LOG_INTERVAL_NANOS && done < progress.total) {
            loggedAt = now;
            hasLogged = true;
            log.accept(String.format(
                    Locale.ROOT,
                    "%s: %,d of %,d %s (%d%%), about %d s left",
                    task,
                    done,
                    progress.total,
                    unit,
                    (int) progress.percent(),
                    progress.remainingSeconds()));
        }
    }

    /** Records that the task has succeeded, and logs that if the task took long. */
    public void finish() {
        Progress last = current;
        current = null;
        long now = nanoTime.getAsLong();
        if (last != null && (hasLogged || now - loggedAt >= LOG_INTERVAL_NANOS)) {
            log.accept(String.format(
                    Locale.ROOT, "%s: done, %,d %s in %.1f s", task, last.total, unit, (now - last.startedAt) / 1e9));
        }
    }

    /** Records that the task is no longer running, without a log line. */
    public void abandon() {
        current = null;
    }

    /** Returns the progress; null unless the task is running. Thread-safe. */
    public @Nullable Progress current() {
        return current;
    }
}
