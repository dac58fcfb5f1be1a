package dev.huck.runtime.env;

import dev.huck.common.DeferringThread;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A queue in front of an event thread. All items that arrive while the thread is busy are passed to it together, as one
 * batch.
 */
public final class BatchingQueue<T> {
    private final EventThread thread;
    private final Consumer<List<T>> batchHandler;
    private final ConcurrentLinkedQueue<T> queue = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final int maxBatchSize;
    private final Runnable run = this::run;

    /** Null unless the batches may run on a {@link DeferringThread}. */
    private final @Nullable Runnable runOnCaller;

    /** The last thread that has deferred a batch, until that thread has come to the batch. */
    private volatile @Nullable Thread deferredOn;

    /** @param batchHandler called with the items of each batch */
    public BatchingQueue(EventThread thread, int maxBatchSize, Consumer<List<T>> batchHandler) {
        this(thread, maxBatchSize, batchHandler, false);
    }

    private BatchingQueue(EventThread thread, int maxBatchSize, Consumer<List<T>> batchHandler, boolean isNonBlocking) {
        this.runOnCaller = isNonBlocking ? this::runOnCaller : null;
        this.thread = thread;
        this.maxBatchSize = maxBatchSize;
        this.batchHandler = batchHandler;
    }

    /**
     * Creates a queue whose handler never blocks. A producer that is a {@link DeferringThread} then runs the batch
     * itself after its current work, unless the consumer thread is awake.
     */
    public static <T> BatchingQueue<T> nonBlocking(
            EventThread thread, int maxBatchSize, Consumer<List<T>> batchHandler) {
        return new BatchingQueue<>(thread, maxBatchSize, batchHandler, true);
    }

    /** Adds an item and wakes the consumer thread. May be called by any thread; never blocks. */
    public void post(T item) {
        add(item);
        wake();
    }

    /** Like {@link #post}, for a producer that may wait for the item's result, and so can't defer the batch. */
    public void postWithoutDeferring(T item) {
        add(item);
        schedule();
    }

    /** Adds an item without waking the consumer thread. May be called by any thread. */
    public void add(T item) {
        queue.add(item);
    }

    /** Whether no item waits for a batch. May be called by any thread. */
    public boolean isEmpty() {
        return queue.isEmpty();
    }

    /** Wakes the consumer thread if there are items. May be called by any thread. */
    public void wake() {
        if (!scheduled.get() && !queue.isEmpty() && !defer()) {
            schedule();
        }
    }

    private void schedule() {
        if (scheduled.compareAndSet(false, true)) {
            thread.execute(run);
        }
    }

    /** A deferred batch does not count as scheduled, so that a slow producer delays no other producer's items. */
    private boolean defer() {
        Thread current = Thread.currentThread();
        if (runOnCaller == null || !(current instanceof DeferringThread deferring)) {
            return false;
        }
        if (deferredOn == current) {
            return true;
        }
        boolean isDeferred = deferring.defer(runOnCaller);
        if (isDeferred) {
            deferredOn = current;
        }
        return isDeferred;
    }

    private void runOnCaller() {
        deferredOn = null;
        if (!queue.isEmpty() && scheduled.compareAndSet(false, true)) {
            thread.runOrExecute(run);
        }
    }

    /** Keeps all items in the queue until {@link #resume}. Only allowed before the first item is added. */
    public void suspend() {
        scheduled.set(true);
    }

    /** Ends {@link #suspend}. May be called by any thread. */
    public void resume() {
        scheduled.set(false);
        wake();
    }

    private void run() {
        // The flag is cleared first, so that items added later schedule another batch.
        scheduled.set(false);
        List<T> items = new ArrayList<>();
        T item;
        while (items.size() < maxBatchSize && (item = queue.poll()) != null) {
            items.add(item);
        }
        wake();
        if (!items.isEmpty()) {
            batchHandler.accept(items);
        }
    }
}
