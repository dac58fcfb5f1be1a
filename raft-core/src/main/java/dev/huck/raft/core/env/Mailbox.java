package dev.huck.raft.core.env;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A queue in front of an event thread. All items that arrive while the thread is busy are passed to it together, as one
 * batch.
 *
 * @param <T> the items
 */
public final class Mailbox<T> {
    private final Stage stage;
    private final Consumer<List<T>> turn;
    private final ConcurrentLinkedQueue<T> queue = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final int most;

    /**
     * Creates a queue whose items are processed on the given thread.
     *
     * @param stage the thread that processes the items
     * @param most maximum number of items per batch
     * @param turn called with the items of each batch
     */
    public Mailbox(Stage stage, int most, Consumer<List<T>> turn) {
        this.stage = stage;
        this.most = most;
        this.turn = turn;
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
            stage.execute(this::run);
        }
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
        while (items.size() < most && (item = queue.poll()) != null) {
            items.add(item);
        }
        wake();
        if (!items.isEmpty()) {
            turn.accept(items);
        }
    }
}
