package dev.huck.runtime.testing;

import dev.huck.runtime.env.EventThread;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;

/** An event thread whose tasks run, and whose clock advances, only when the test says so. */
public final class ManualEventThread implements EventThread {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final PriorityQueue<ScheduledTask> waits =
            new PriorityQueue<>(Comparator.comparingLong(ScheduledTask::until));
    private long now;
    private boolean closed;
    public int wakeUps;

    private record ScheduledTask(long until, Runnable task) {}

    @Override
    public synchronized void execute(Runnable task) {
        if (!closed) {
            wakeUps++;
            tasks.add(task);
        }
    }

    @Override
    public synchronized Timer schedule(long delayNanos, Runnable task) {
        ScheduledTask wait = new ScheduledTask(now + delayNanos, task);
        waits.add(wait);
        return () -> waits.remove(wait);
    }

    @Override
    public synchronized void close() {
        closed = true;
    }

    /** Runs all queued tasks, including the tasks that they submit. */
    public void run() {
        for (Runnable task = next(); task != null; task = next()) {
            task.run();
        }
    }

    /** Runs only the oldest queued task. */
    public void runNext() {
        next().run();
    }

    private synchronized Runnable next() {
        return tasks.poll();
    }

    /** Advances the clock, and runs the timers that become due. */
    public void advanceTime(long nanos) {
        run();
        now += nanos;
        while (!waits.isEmpty() && waits.peek().until <= now) {
            waits.poll().task.run();
            run();
        }
    }

    public long now() {
        return now;
    }
}
