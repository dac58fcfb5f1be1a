package dev.huck.example.clone.btree;

import java.lang.ref.SoftReference;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which captures (point-in-time views) of a tree are in use, and so which tree nodes must be copied before they
 * are changed.
 *
 * <p>Every tree node records the epoch in which it was created, and each capture starts a new epoch. So a node from a
 * later epoch is not part of that capture.
 *
 * <p>While a large tree is captured, most leaves are written to and therefore copied. The copies reuse the arrays that
 * the previous capture has released. Otherwise each capture would leave half a heap of garbage and cause long pauses.
 */
final class CopyOnWriteTracker {
    /** The number of calls of {@link #refresh} between two checks of the heap usage. */
    private static final int HEAP_CHECK_INTERVAL = 4096;

    /** One point-in-time capture of the tree. */
    static final class TreeCapture {
        private final long epoch;
        /** The arrays that the live tree has replaced, and that only this capture still needs. */
        private final ByteArrayPool replaced = new ByteArrayPool();

        private volatile boolean released;

        private TreeCapture(long epoch) {
            this.epoch = epoch;
        }

        /** Releases this capture. Thread-safe. */
        void release() {
            released = true;
        }
    }

    /** A pool of reusable byte arrays, indexed by length. */
    private static final class ByteArrayPool {
        private final TreeMap<Integer, ArrayDeque<byte[]>> all = new TreeMap<>();

        void add(byte[] array) {
            all.computeIfAbsent(array.length, length -> new ArrayDeque<>()).push(array);
        }

        /** Removes and returns a pooled array that has at least the given length and is at most a quarter longer. */
        byte @Nullable [] take(int length) {
            Map.@Nullable Entry<Integer, ArrayDeque<byte[]>> fitting = all.ceilingEntry(length);
            if (fitting == null || fitting.getKey() > length + length / 4) {
                return null;
            }
            byte[] array = fitting.getValue().pop();
            if (fitting.getValue().isEmpty()) {
                all.remove(fitting.getKey());
            }
            return array;
        }
    }

    private long epoch;
    /** The latest epoch whose nodes may still be read through a capture. */
    private long captured = -1;

    private final ArrayDeque<TreeCapture> inUse = new ArrayDeque<>();
    /** Arrays that can be reused. The garbage collector may free them when memory is short. */
    private SoftReference<@Nullable ByteArrayPool> spare = new SoftReference<>(null);

    private int refreshCount;

    /** Returns the epoch to record in newly created tree nodes. */
    long epoch() {
        return epoch;
    }

    /** Whether a tree node of the given epoch is part of a capture, and so must be copied before it is changed. */
    boolean isCaptured(long nodeEpoch) {
        return nodeEpoch <= captured;
    }

    TreeCapture begin() {
        refresh();
        TreeCapture capture = new TreeCapture(epoch);
        inUse.add(capture);
        captured = epoch;
        epoch++;
        return capture;
    }

    /** Discards the captures that have been released, and keeps their arrays for reuse. */
    void refresh() {
        if (++refreshCount % HEAP_CHECK_INTERVAL == 0 && isHeapHalfFull()) {
            dropSpareArrays();
        }
        if (inUse.isEmpty()) {
            return;
        }
        for (Iterator<TreeCapture> all = inUse.iterator(); all.hasNext(); ) {
            TreeCapture capture = all.next();
            if (capture.released) {
                all.remove();
                spare = new SoftReference<>(isHeapHalfFull() ? null : capture.replaced);
            }
        }
        captured = inUse.isEmpty() ? -1 : inUse.getLast().epoch;
    }

    /**
     * Whether more than half of the heap is used. No spare arrays are kept then, because a server with a full heap
     * refuses writes.
     */
    private static boolean isHeapHalfFull() {
        Runtime jvm = Runtime.getRuntime();
        return jvm.totalMemory() - jvm.freeMemory() > jvm.maxMemory() / 2;
    }

    /** Drops the spare arrays, because most of the copies for which they were kept will not be made. */
    void dropSpareArrays() {
        spare.clear();
    }

    /**
     * Copies an array of a captured tree node. The live tree must not use the original afterwards.
     *
     * @param used the number of bytes to copy
     * @return an array that has at least {@code used} bytes and is at most a quarter longer
     */
    byte[] copy(byte[] array, int used) {
        ByteArrayPool pool = spare.get();
        byte[] found = pool == null ? null : pool.take(used);
        byte[] copy = found == null ? new byte[used] : found;
        System.arraycopy(array, 0, copy, 0, used);
        if (inUse.size() == 1) {
            inUse.getFirst().replaced.add(array);
        }
        return copy;
    }
}
