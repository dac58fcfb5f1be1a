package dev.huck.runtime.process;

import dev.huck.runtime.env.EventThread;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** One percent of a thread's time, which tasks of all groups of a node share. Thread-safe. */
public final class TimeBudget {
    private static final int PERCENT = 100;
    /** Limits very quick tasks to a hundred runs a second in the long term. */
    private static final long MIN_COST_NANOS = TimeUnit.MICROSECONDS.toNanos(100);
    /** A slower task runs after its caller, whose replies would wait for it. */
    private static final long MAX_IMMEDIATE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final long MAX_SAVED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** The first runs load and compile classes, which must not delay the following ones by a hundred times as much. */
    private static final long INITIAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LongSupplier clock;
    private long availableNanos = INITIAL_NANOS;
    private long updatedAt;

    public TimeBudget(LongSupplier clock) {
        this.clock = clock;
        this.updatedAt = clock.getAsLong();
    }

    /** Returns a request for a task, which then runs as soon as this budget allows. Only {@code thread} may call it. */
    public Runnable limit(EventThread thread, Runnable task) {
        return new LimitedTask(thread, task)::request;
    }

    private synchronized long delayNanos() {
        long now = clock.getAsLong();
        long earned = (now - updatedAt) / PERCENT;
        availableNanos = Math.max(availableNanos, Math.min(availableNanos + earned, MAX_SAVED_NANOS));
        updatedAt = now;
        return Math.max(0, -availableNanos) * PERCENT;
    }

    private synchronized void spend(long nanos) {
        availableNanos -= Math.max(nanos, MIN_COST_NANOS);
    }

    private final class LimitedTask {
        private final EventThread thread;
        private final Runnable task;
        private long lastCostNanos;
        private boolean isScheduled;

        LimitedTask(EventThread thread, Runnable task) {
            this.thread = thread;
            this.task = task;
        }

        void request() {
            if (isScheduled) {
                return;
            }
            long delay = delayNanos();
            if (delay == 0 && lastCostNanos <= MAX_IMMEDIATE_NANOS) {
                run();
            } else if (delay == 0) {
                isScheduled = true;
                thread.execute(this::run); // Unlike a timer, this precedes the work that arrives later.
            } else {
                isScheduled = true;
                thread.schedule(delay, this::run);
            }
        }

        private void run() {
            isScheduled = false;
            long start = clock.getAsLong();
            task.run();
            lastCostNanos = clock.getAsLong() - start;
            spend(lastCostNanos);
        }
    }
}
