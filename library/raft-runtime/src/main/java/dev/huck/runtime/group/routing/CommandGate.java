package dev.huck.runtime.group.routing;

import java.util.ArrayDeque;

/** Holds a connection's commands back while an earlier command decides how they are routed. Guarded by the {@link RouterLock}. */
public final class CommandGate {
    private final RouterLock lock;
    private final ArrayDeque<Runnable> delayed = new ArrayDeque<>();
    private boolean isClosed;

    public CommandGate(RouterLock lock) {
        this.lock = lock;
    }

    public boolean isClosed() {
        return isClosed;
    }

    /** Runs a task at once, or after the earlier tasks when the gate opens. */
    public void run(Runnable task) {
        if (isClosed) {
            delayed.add(task);
        } else {
            task.run();
        }
    }

    public void close() {
        isClosed = true;
    }

    /** Opens the gate after the current event. Thread-safe. */
    public void open() {
        open(() -> {});
    }

    /** Like {@link #open()}, with a task that runs before the delayed tasks and may close the gate again. */
    public void open(Runnable first) {
        lock.post(() -> {
            isClosed = false;
            first.run();
            while (!isClosed && !delayed.isEmpty()) {
                delayed.remove().run();
            }
        });
    }

    /** Runs all delayed tasks, because the client has left. */
    public void flush() {
        while (!delayed.isEmpty()) {
            delayed.remove().run();
        }
    }
}
