package dev.huck.matrix;

import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Repeats a step on a background thread until the task is stopped or the step fails. */
final class RepeatingTask {
    /**
     * The progress reported after the task has ended. It satisfies every wait for progress, so that the test reaches
     * {@link #stop}, which throws the failure.
     */
    static final long ENDED = Integer.MAX_VALUE;

    /** The repeated step, which receives its iteration number, starting at 0. */
    interface Step {
        void run(long number) throws Exception;
    }

    private final AtomicLong count = new AtomicLong();
    private final FutureTask<Void> task;
    private volatile boolean isStopped;

    RepeatingTask(Step step) {
        Callable<Void> loop = () -> {
            while (!isStopped) {
                step.run(count.get());
                count.incrementAndGet();
            }
            return null;
        };
        task = new FutureTask<>(loop);
        Thread thread = new Thread(task, "repeated");
        thread.setDaemon(true);
        thread.start();
    }

    /** How many steps are complete. */
    long progress() {
        return task.isDone() ? ENDED : count.get();
    }

    /**
     * Waits for the current step to finish, and returns the number of completed steps. Rethrows the failure of a step.
     */
    long stop() throws Exception {
        isStopped = true;
        task.get(1, TimeUnit.MINUTES);
        return count.get();
    }

    void cancel() {
        isStopped = true;
        task.cancel(true);
    }
}
