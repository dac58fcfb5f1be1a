package dev.huck.btree;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Passes the array that one tree node has outgrown on to the next node that needs this size. A node outgrows its array
 * every few inserts, so without reuse each insert would leave a kilobyte of garbage in the old generation.
 *
 * <p>Each thread has its own pool. Arrays have one of eight sizes between two powers of two.
 */
final class ByteArrayPool {
    private static final int SIZE_CLASS_BITS = 3;
    /** Sizes are multiples of this number. */
    private static final int MIN_STEP = 32;

    private static final int MAX_ARRAYS_PER_SIZE = 32;
    private static final ThreadLocal<ByteArrayPool> OF_THREAD = ThreadLocal.withInitial(ByteArrayPool::new);

    /** The unused arrays, indexed by their length divided by {@link #MIN_STEP}. */
    private final List<ArrayDeque<byte[]>> unused = new ArrayList<>();

    private ByteArrayPool() {}

    /** Returns an array with arbitrary content, which is at least as long as requested. */
    static byte[] take(int minLength) {
        int length = roundUp(minLength);
        byte[] array = OF_THREAD.get().ofLength(length).poll();
        return array == null ? new byte[length] : array;
    }

    /** Offers an array for reuse. Nothing may read or write the array afterwards. */
    static void recycle(byte[] array) {
        if (array.length == roundUp(array.length)) {
            ArrayDeque<byte[]> arrays = OF_THREAD.get().ofLength(array.length);
            if (arrays.size() < MAX_ARRAYS_PER_SIZE) {
                arrays.push(array);
            }
        }
    }

    /** Returns the length of the array that {@link #take} returns. */
    static int roundUp(int length) {
        int step = Math.max(MIN_STEP, Integer.highestOneBit(length) >> SIZE_CLASS_BITS);
        return (length + step - 1) & -step;
    }

    private ArrayDeque<byte[]> ofLength(int length) {
        while (unused.size() <= length / MIN_STEP) {
            unused.add(new ArrayDeque<>(0));
        }
        return unused.get(length / MIN_STEP);
    }
}
