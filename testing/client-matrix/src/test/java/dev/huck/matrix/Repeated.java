package dev.huck.matrix;

import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A step that a thread repeats until it is told to stop, or the step fails. */
final class Repeated {
    /** The progress once it has ended: nobody waits for more, so that {@link #stop} can tell why. */
    static final long ENDED = Integer.MAX_VALUE;

    /** One step; they are numbered from 0. */
    interface Step {
        void run(long number) throws Exception;
    }

    private final AtomicLong count = new AtomicLong();
    private final FutureTask<Void> task;
    private volatile boolean isStopped;

    Repeated(Step step) {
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

    /** Lets the current step end, and returns how many there were. Throws what a step has thrown. */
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
