package dev.huck.runtime.group.routing;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serializes the work for one client: the calls of the connection's thread, and the events of the groups' threads. Only the
 * connection's thread ever waits for the lock. Other threads leave their event to the thread that holds it.
 */
public final class RouterLock {
    private final ReentrantLock lock = new ReentrantLock();
    private final Queue<Runnable> events = new ConcurrentLinkedQueue<>();
    private final Supplier<@Nullable Runnable> afterEvents;

    /**
     * @param afterEvents called with the lock after each batch of events. It may return a task to run without the lock, such as
     *     writing to the client, whose callbacks may send further commands
     */
    RouterLock(Supplier<@Nullable Runnable> afterEvents) {
        this.afterEvents = afterEvents;
    }

    /** Runs a task of the connection's thread. */
    public void run(Runnable task) {
        lock.lock();
        try {
            task.run();
        } finally {
            unlock();
        }
    }

    /** Answers a question of the connection's thread. */
    public <T extends @Nullable Object> T call(Supplier<T> question) {
        lock.lock();
        try {
            return question.get();
        } finally {
            unlock();
        }
    }

    private void unlock() {
        lock.unlock();
        runEvents();
    }

    /** Runs an event with the lock, at once if the lock is free. Thread-safe; never waits. */
    public void post(Runnable event) {
        events.add(event);
        runEvents();
    }

    /** Like {@link #post}, for the task that runs without the lock: the event runs when that task has returned. */
    void postFromTask(Runnable event) {
        events.add(event);
    }

    private void runEvents() {
        while (!events.isEmpty() && !lock.isHeldByCurrentThread() && lock.tryLock()) {
            Runnable unlocked;
            try {
                for (Runnable event = events.poll(); event != null; event = events.poll()) {
                    event.run();
                }
                unlocked = afterEvents.get();
            } finally {
                lock.unlock();
            }
            if (unlocked != null) {
                unlocked.run();
            }
        }
    }
}
