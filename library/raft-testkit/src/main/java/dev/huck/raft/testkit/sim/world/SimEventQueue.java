package dev.huck.raft.testkit.sim.world;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A binary heap of future events, ordered by time. {@code PriorityQueue} is slower, because it has to call a
 * comparator.
 */
final class SimEventQueue {
    private @Nullable SimEvent[] heap = new SimEvent[1024];
    private int size;

    void add(SimEvent event) {
        if (size == heap.length) {
            heap = Arrays.copyOf(heap, 2 * size);
        }
        int place = size++;
        while (place > 0) {
            int parent = (place - 1) >>> 1;
            SimEvent above = at(parent);
            if (!event.isBefore(above)) {
                break;
            }
            heap[place] = above;
            place = parent;
        }
        heap[place] = event;
    }

    /** Removes and returns the next event; null if there is none. */
    @Nullable
    SimEvent poll() {
        if (size == 0) {
            return null;
        }
        SimEvent first = at(0);
        SimEvent moved = at(--size);
        heap[size] = null;
        if (size > 0) {
            siftDown(moved);
        }
        return first;
    }

    /** Replaces the root of the heap with an event, and sifts that event down. */
    private void siftDown(SimEvent event) {
        int place = 0;
        for (int child = 1; child < size; child = 2 * place + 1) {
            if (child + 1 < size && at(child + 1).isBefore(at(child))) {
                child++;
            }
            if (event.isBefore(at(child))) {
                break;
            }
            heap[place] = heap[child];
            place = child;
        }
        heap[place] = event;
    }

    @SuppressWarnings("NullAway") // all slots below the size are occupied
    private SimEvent at(int place) {
        return heap[place];
    }
}
