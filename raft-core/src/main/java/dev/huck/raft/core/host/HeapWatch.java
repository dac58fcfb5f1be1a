package dev.huck.raft.core.host;

import dev.huck.raft.core.env.Heap;
import dev.huck.raft.core.env.Stage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects when the heap is too full for the state machine to grow. The heap is checked on demand, as memory can fill up
 * within moments. Only a garbage collection shows how much data is live, so one is triggered when usage is high. The
 * next collection waits long enough to keep the cost small, unless usage is too high to wait. While writes are refused,
 * further collections check whether memory is free again.
 *
 * <p>The rest of the heap is left for a node's other needs: commands and replies in progress, entries being sent to
 * peers, and startup, which reads a snapshot and the log after it.
 */
public final class HeapWatch {
    private static final Logger LOG = LoggerFactory.getLogger("dev.huck.raft");

    private static final long SELDOM_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long OFTEN_NANOS = TimeUnit.SECONDS.toNanos(1);
    /**
     * The next garbage collection waits this many times as long as the last one took, which makes the cost negligible.
     */
    private static final int RESTS = 20;

    private final Heap heap;
    private final Stage stage;
    private final LongSupplier clock;

    private volatile boolean full;
    private volatile boolean collecting;
    /** When the last garbage collection ended, and how long it took. */
    private volatile long collectedAt;

    private volatile long took;
    /** The applied index at the time of the last garbage collection. */
    private long collectedIndex;

    /**
     * Creates a monitor that assumes at first that the heap is not full.
     *
     * @param stage a thread that only runs garbage collections, which may take long
     * @param clock monotonic nanoseconds
     */
    public HeapWatch(Heap heap, Stage stage, LongSupplier clock) {
        this.heap = heap;
        this.stage = stage;
        this.clock = clock;
        this.collectedAt = clock.getAsLong();
    }

    /** Whether the heap was full after the last garbage collection. Thread-safe. */
    public boolean wasFull() {
        return full;
    }

    /**
     * Whether the heap is too full for more state; starts a garbage collection if one is due. Thread-safe.
     *
     * @param applied the last applied index; memory is only freed by applying entries
     */
    public synchronized boolean isFull(long applied) {
        if (collecting) {
            return full;
        }
        long since = clock.getAsLong() - collectedAt;
        boolean due = full
                ? since > Math.max(applied > collectedIndex ? OFTEN_NANOS : SELDOM_NANOS, RESTS * took)
                : heap.used() > heap.most() / 100 * (since >= RESTS * took ? 75 : 80);
        if (due) {
            collecting = true;
            collectedIndex = applied;
            stage.execute(this::collect);
        }
        return full;
    }

    private void collect() {
        long began = clock.getAsLong();
        heap.collect();
        long lives = heap.used();
        long most = heap.most();
        boolean now = lives > most / 100 * (full ? 65 : 68);
        if (now != full) {
            if (now) {
                LOG.warn(
                        "the heap is nearly full: {} MiB of {} are in use. Commands that need more memory are refused"
                                + " until there is room: delete data, or restart all nodes with a larger heap (-Xmx)",
                        lives >> 20,
                        most >> 20);
            } else {
                LOG.info("the heap has room again: {} MiB of {} are in use", lives >> 20, most >> 20);
            }
        }
        full = now;
        collectedAt = clock.getAsLong();
        took = collectedAt - began;
        collecting = false;
    }

    public void stop() {
        stage.close();
    }
}
