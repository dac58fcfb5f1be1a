package dev.huck.runtime.group.routing;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Runs each task after one to two periods. All tasks of a period share one real timer, because setting a real timer wakes a
 * thread. No timer is set while there is no task. Thread-safe.
 */
public final class CoarseTimer {
    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final BiConsumer<Long, Runnable> scheduler;
    private List<Runnable> ofThisPeriod = new ArrayList<>();
    private List<Runnable> ofLastPeriod = List.of();

    /** @param scheduler runs a task after a delay in nanoseconds */
    public CoarseTimer(BiConsumer<Long, Runnable> scheduler) {
        this.scheduler = scheduler;
    }

    void schedule(Runnable task) {
        boolean wasIdle;
        synchronized (this) {
            wasIdle = ofThisPeriod.isEmpty() && ofLastPeriod.isEmpty();
            ofThisPeriod.add(task);
        }
        if (wasIdle) {
            scheduler.accept(PERIOD_NANOS, this::endPeriod);
        }
    }

    private void endPeriod() {
        List<Runnable> due;
        boolean hasMore;
        synchronized (this) {
            due = ofLastPeriod;
            ofLastPeriod = ofThisPeriod;
            ofThisPeriod = new ArrayList<>();
            hasMore = !ofLastPeriod.isEmpty();
        }
        if (hasMore) {
            scheduler.accept(PERIOD_NANOS, this::endPeriod);
        }
        due.forEach(Runnable::run);
    }
}
