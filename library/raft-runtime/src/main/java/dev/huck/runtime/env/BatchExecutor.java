package dev.huck.runtime.env;

import java.util.concurrent.Executor;

/**
 * Runs tasks in the batches of an event thread, so that the work which ends a batch follows them. Thread-safe.
 *
 * @param inbox adds a task to the thread's {@link BatchingQueue}
 */
public record BatchExecutor(EventThread thread, Executor inbox) implements Executor {
    @Override
    public void execute(Runnable task) {
        inbox.execute(task);
    }

    public EventThread.Timer schedule(long delayNanos, Runnable task) {
        return thread.schedule(delayNanos, () -> inbox.execute(task));
    }
}
