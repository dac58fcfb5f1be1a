package dev.huck.runtime.process;

import dev.huck.common.DeferringThread;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.logging.EngineLogger;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * An event thread backed by its own daemon thread. Submitting a task takes no lock and wakes the thread only if it
 * sleeps. Without tasks or due timers, the thread sleeps.
 *
 * <p>While the thread sleeps, a caller of {@link #runOrExecute} takes its place for one task. Two tasks never run at
 * the same time.
 *
 * <p>Huck never interrupts the thread, and the thread ignores other interrupts, as they would close the file channels
 * that it uses. The thread ends only when it is closed, whatever a task throws. Neither closing nor surviving a failure
 * allocates memory.
 */
public final class TaskQueueThread implements EventThread {
    private static final Logger LOG = EngineLogger.of(TaskQueueThread.class);

    /** How many tasks may run before timers are checked again. */
    private static final int MAX_TASKS_PER_BATCH = 64;
    /**
     * The delay between attempts to report a failure while out of memory. Each attempt costs a full garbage collection.
     */
    private static final long RETRY_NANOS = 500_000_000L;

    private final Thread thread;
    private final Consumer<Throwable> failed;
    private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /** The thread that may run tasks and use the timers: this thread or a caller in its place; null if there is none. */
    private final AtomicReference<@Nullable Thread> owner = new AtomicReference<>();

    /** Whether this thread has woken, and waits for a caller to give back its place. */
    private volatile boolean isWaitingForCaller;

    /** The timer that ends this thread's sleep; null if no timer does. Owner only. */
    private @Nullable ScheduledTask awaitedTimer;

    /** What a task has thrown on a caller's thread, until this thread has reported it. Owner only. */
    private @Nullable Throwable callerFailure;

    /** The tasks that follow this thread's current task. Used only on this thread. */
    private final ArrayDeque<Runnable> deferred = new ArrayDeque<>();

    private volatile boolean isDeferring;
    private final PriorityQueue<ScheduledTask> timers = new PriorityQueue<>();
    private volatile boolean closed;
    private long timersScheduled;

    /**
     * Starts the thread.
     *
     * @param failed called with anything a task throws, on this thread and before the next task; must stop the node. If
     *     the handler runs out of memory, it is called again until it succeeds or this thread is closed
     */
    public TaskQueueThread(String name, Consumer<Throwable> failed) {
        this.failed = failed;
        this.thread = new Worker(name);
        owner.set(thread);
        thread.setDaemon(true);
        thread.start();
    }

    /** {@inheritDoc} Tasks submitted after closing are dropped. */
    @Override
    public void execute(Runnable task) {
        if (closed) {
            return;
        }
        tasks.add(task);
        wake();
    }

    @Override
    public void executeAll(List<Runnable> batch) {
        if (!closed) {
            tasks.addAll(batch);
            wake();
        }
    }

    private void wake() {
        // If several threads submit while this one sleeps, only one wakes it.
        if (owner.get() == null && owner.compareAndSet(null, thread)) {
            LockSupport.unpark(thread);
        }
    }

    @Override
    public void runOrExecute(Runnable task) {
        if (closed || !tasks.isEmpty() || !owner.compareAndSet(null, Thread.currentThread())) {
            execute(task);
            return;
        }
        try {
            task.run();
        } catch (Throwable thrown) {
            callerFailure = thrown;
        }
        Thread.interrupted(); // An application's callback may have interrupted the caller, and would close its files.
        ScheduledTask first = timers.peek();
        boolean isEarlier = first != null && (awaitedTimer == null || first.until - awaitedTimer.until < 0);
        if (isEarlier || callerFailure != null) {
            owner.set(thread);
            LockSupport.unpark(thread);
            return;
        }
        owner.set(null);
        if (isWaitingForCaller || !tasks.isEmpty()) {
            wake();
        }
    }

    @Override
    public void enableDeferring() {
        isDeferring = true;
    }

    /** {@inheritDoc} Thread-safe. Timers no longer fire after closing. */
    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        ScheduledTask wait = new ScheduledTask(System.nanoTime() + delayNanos, task);
        onThread(() -> {
            wait.order = timersScheduled++;
            timers.add(wait);
        });
        return () -> {
            wait.cancelled = true;
            onThread(() -> timers.remove(wait));
        };
    }

    @Override
    public boolean isCurrent() {
        return Thread.currentThread() == thread || Thread.currentThread() == owner.get();
    }

    private void onThread(Runnable change) {
        if (isCurrent()) {
            change.run();
        } else {
            execute(change);
        }
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }

    /**
     * Waits until the thread has ended.
     *
     * @return whether it has ended; also true if called on this thread
     * @throws InterruptedException if the waiting thread is interrupted
     */
    public boolean awaitEnd(Duration timeout) throws InterruptedException {
        if (isCurrent()) {
            return true;
        }
        thread.join(timeout.toMillis());
        return !thread.isAlive();
    }

    private void work() {
        while (true) {
            try {
                // Read the flag first, so that all tasks submitted before closing are run.
                boolean last = closed;
                runDeferred(); // A task may have failed after it had deferred another.
                runDueTimers();
                if (!runTasks()) {
                    if (last) {
                        return;
                    }
                    sleep();
                }
            } catch (Throwable thrown) {
                reportFailure(thrown);
            }
        }
    }

    private void runDueTimers() {
        if (timers.isEmpty()) {
            return;
        }
        long now = System.nanoTime();
        for (ScheduledTask first = timers.peek(); first != null && first.until - now <= 0; first = timers.peek()) {
            timers.poll();
            if (!first.cancelled && !closed) {
                first.task.run();
                runDeferred();
            }
        }
    }

    /** Runs a batch of tasks, and returns whether more tasks may be queued. */
    private boolean runTasks() {
        for (int i = 0; i < MAX_TASKS_PER_BATCH; i++) {
            Runnable task = tasks.poll();
            if (task == null) {
                return i > 0;
            }
            task.run();
            runDeferred();
        }
        return true;
    }

    private void runDeferred() {
        for (Runnable task = deferred.poll(); task != null; task = deferred.poll()) {
            task.run();
        }
    }

    private void sleep() {
        ScheduledTask first = timers.peek();
        awaitedTimer = first;
        owner.set(null);
        // A thread that submits a task now either sees that there is no owner and wakes this thread, or its task is
        // seen here.
        while (owner.get() != thread) {
            long nanos = first == null ? Long.MAX_VALUE : first.until - System.nanoTime();
            if (nanos <= 0 || !tasks.isEmpty() || closed) {
                takeOwnership();
            } else if (first == null) {
                LockSupport.park(this);
            } else {
                LockSupport.parkNanos(this, nanos);
            }
            Thread.interrupted(); // A pending interrupt would make every park return at once.
        }
        isWaitingForCaller = false;
        Throwable thrown = callerFailure;
        if (thrown != null) {
            callerFailure = null;
            reportFailure(thrown);
        }
    }

    private void takeOwnership() {
        isWaitingForCaller = true;
        if (!owner.compareAndSet(null, thread) && owner.get() != thread) {
            LockSupport.park(this);
        }
    }

    private void reportFailure(Throwable thrown) {
        do {
            try {
                failed.accept(thrown);
                return;
            } catch (OutOfMemoryError again) {
                Thread.interrupted();
                LockSupport.parkNanos(this, RETRY_NANOS);
            } catch (Throwable again) {
                log(thrown, again);
                return;
            }
        } while (!closed);
    }

    private void log(Throwable thrown, Throwable again) {
        try {
            LOG.error("{}: a task failed", thread.getName(), thrown);
            LOG.error("{}: the handler for failures failed itself", thread.getName(), again);
        } catch (Throwable unlogged) {
            // Even logging failed. Carry on, because the node needs this thread to shut down.
        }
    }

    private final class Worker extends Thread implements DeferringThread {
        Worker(String name) {
            super(name);
        }

        @Override
        public void run() {
            work();
        }

        @Override
        public boolean defer(Runnable task) {
            return isDeferring && deferred.add(task);
        }
    }

    /** A task and its due time. Ordered by time, then by submission. */
    private static final class ScheduledTask implements Comparable<ScheduledTask> {
        private final long until;
        private final Runnable task;
        private long order;
        private volatile boolean cancelled;

        ScheduledTask(long until, Runnable task) {
            this.until = until;
            this.task = task;
        }

        @Override
        public int compareTo(ScheduledTask other) {
            // The clock's origin is arbitrary, so compare differences.
            int byTime = Long.signum(until - other.until);
            return byTime != 0 ? byTime : Long.compare(order, other.order);
        }
    }
}
