package dev.huck.runtime.env;

import java.util.List;

/** Runs tasks one after the other: a real thread, or its equivalent in the simulator. */
public interface EventThread {

    /**
     * Runs a task after all tasks submitted earlier. May be called by any thread; never blocks.
     *
     * @param task the task; an exception stops the node
     */
    void execute(Runnable task);

    /** Like {@link #execute} for each task in turn, but a real thread is woken only once. */
    default void executeAll(List<Runnable> tasks) {
        tasks.forEach(this::execute);
    }

    /**
     * Like {@link #execute}, for a short task that never blocks. If a real thread sleeps, the caller runs the task at
     * once in that thread's place, so the caller must hold no lock.
     */
    default void runOrExecute(Runnable task) {
        execute(task);
    }

    /**
     * Makes a real thread run event loops' batches between its own tasks. A task that waits for an event loop must
     * then use {@link BatchingQueue#postWithoutDeferring}.
     */
    default void enableDeferring() {}

    /**
     * Runs a task on this thread after a delay.
     *
     * @return a handle that cancels the task, unless the task has started
     */
    Timer schedule(long delayNanos, Runnable task);

    /** Whether the caller runs on this thread or in its place. Always false in the simulator, where no caller blocks. */
    default boolean isCurrent() {
        return false;
    }

    /** Whether this thread shares a real thread, which is running a task of another group. May be called by any thread. */
    default boolean isUsedByAnother() {
        return false;
    }

    /** Stops accepting tasks; the thread ends after the pending tasks. Does not wait for the thread to end. */
    void close();

    /** A handle for cancelling a scheduled task. */
    @FunctionalInterface
    interface Timer {
        /** Cancels the task, unless it has started. */
        void cancel();
    }
}
