package dev.huck.raft.core.group.routing;

import java.util.ArrayDeque;

/** Holds a connection's commands back while an earlier command decides how they are routed. Guarded by the {@link RouterLock}. */
final class CommandGate {
    private final RouterLock lock;
    private final ArrayDeque<Runnable> delayed = new ArrayDeque<>();
    private boolean isClosed;

    CommandGate(RouterLock lock) {
        this.lock = lock;
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Runs a task at once, or after the earlier tasks when the gate opens. */
    void run(Runnable task) {
        if (isClosed) {
            delayed.add(task);
        } else {
            task.run();
        }
    }

    void close() {
        isClosed = true;
    }

    /** Opens the gate after the current event. Thread-safe. */
    void open() {
        open(() -> {});
    }

    /** Like {@link #open()}, with a task that runs before the delayed tasks and may close the gate again. */
    void open(Runnable first) {
        lock.post(() -> {
            isClosed = false;
            first.run();
            while (!isClosed && !delayed.isEmpty()) {
                delayed.remove().run();
            }
        });
    }

    /** Runs all delayed tasks, because the client has left. */
    void flush() {
        while (!delayed.isEmpty()) {
            delayed.remove().run();
        }
    }
}
