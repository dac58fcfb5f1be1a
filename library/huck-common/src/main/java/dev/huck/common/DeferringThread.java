package dev.huck.common;

/**
 * Implemented by a thread that can run an event loop's batch between its own tasks. That is cheaper and faster than
 * waking the event loop's thread.
 */
public interface DeferringThread {
    /**
     * Runs a short task that never blocks, after this thread's current work. Called only on this thread.
     *
     * @param task the task, which must not throw
     * @return false if this thread does not take the task
     */
    boolean defer(Runnable task);
}
