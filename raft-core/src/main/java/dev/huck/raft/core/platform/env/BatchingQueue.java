package dev.huck.raft.core.platform.env;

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

    /** @param batchHandler called with the items of each batch */
    public BatchingQueue(EventThread thread, int maxBatchSize, Consumer<List<T>> batchHandler) {
        this.thread = thread;
        this.maxBatchSize = maxBatchSize;
        this.batchHandler = batchHandler;
    }

    /** Adds an item and wakes the consumer thread. May be called by any thread; never blocks. */
    public void post(T item) {
        add(item);
        wake();
    }

    /** Adds an item without waking the consumer thread. May be called by any thread. */
    public void add(T item) {
        queue.add(item);
    }

    /** Wakes the consumer thread if there are items. May be called by any thread. */
    public void wake() {
        if (!queue.isEmpty() && !scheduled.get() && scheduled.compareAndSet(false, true)) {
            thread.execute(this::run);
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

    /** Removes and returns the next item, if any. Only for the consumer thread. */
    @Nullable
    public T poll() {
        return queue.poll();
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
