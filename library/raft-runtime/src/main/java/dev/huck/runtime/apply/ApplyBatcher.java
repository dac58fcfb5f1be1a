package dev.huck.runtime.apply;

import dev.huck.runtime.env.BatchingQueue;
import dev.huck.runtime.env.EventThread;
import java.util.concurrent.TimeUnit;

/**
 * Lets a busy follower apply its entries in batches while none of its clients waits for them, because waking the state
 * machine thread costs more than applying a small entry. The entries keep their place in the thread's queue, so any other
 * task, such as a read, applies them first. After a quiet period, an entry is applied at once.
 */
final class ApplyBatcher {
    static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** This many bytes are worth a wake-up, and far fewer than an engine passes on before it waits for them to be applied. */
    static final long MAX_DELAYED_BYTES = 256 << 10;

    private final EventThread thread;
    private final BatchingQueue<Runnable> tasks;

    /** Whether a timer will wake the thread, and no client waits. Written by the state machine thread. */
    private volatile boolean isDelaying;

    /** Whether the latest entries had no waiting client. Written by the engine's thread. */
    private volatile boolean mayDelay;

    /** The bytes since the engine's thread last woke the state machine thread. Engine's thread only. */
    private long delayedBytes;

    /** State machine thread only. */
    private boolean isScheduled;

    ApplyBatcher(EventThread thread, BatchingQueue<Runnable> tasks) {
        this.thread = thread;
        this.tasks = tasks;
    }

    /**
     * Queues the task that applies some entries. Engine's thread only.
     *
     * @param isAwaited whether this node leads, or has a write in progress
     */
    void submit(Runnable apply, long bytes, boolean isAwaited) {
        if (mayDelay == isAwaited) {
            mayDelay = !isAwaited;
        }
        delayedBytes += bytes;
        // The task is queued before the flag is read, and the other thread clears the flag before it looks at the
        // queue.
        tasks.add(apply);
        if (isAwaited || !isDelaying || delayedBytes > MAX_DELAYED_BYTES) {
            delayedBytes = 0;
            tasks.wake();
        }
    }

    /**
     * Ends a batch of the state machine thread.
     *
     * @param hasWaitingClients whether a client waits for entries, such as a subscriber or a read
     */
    void endBatch(boolean hasApplied, boolean hasWaitingClients) {
        if (hasWaitingClients || !mayDelay) {
            stopDelaying();
        } else if (hasApplied && !isScheduled) {
            isScheduled = true;
            isDelaying = true;
            thread.schedule(INTERVAL_NANOS, () -> {
                isScheduled = false;
                stopDelaying();
            });
        }
    }

    private void stopDelaying() {
        if (isDelaying) {
            isDelaying = false;
            tasks.wake();
        }
    }
}
