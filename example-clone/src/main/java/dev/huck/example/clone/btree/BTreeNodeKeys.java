package dev.huck.example.clone.btree;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * The sorted keys of a tree node, compared as unsigned bytes. {@link #with} and {@link #without} modify this object
 * unless it is shared ({@link #markShared}), so the caller must use only their result.
 *
 * <p>The head of a key is the eight bytes that follow the common prefix of all keys. The heads are stored in one array,
 * and most searches read only that array, because fetching keys from memory costs more than comparing them.
 */
final class BTreeNodeKeys {
    static final BTreeNodeKeys NONE = new BTreeNodeKeys(new PackedByteStrings(), 0, new long[0], 0, 0, 0).markShared();
    private static final int MIXED_LENGTHS = -1;
    /** The number of key heads in one CPU cache line. */
    private static final int HEADS_PER_CACHE_LINE = 8;

    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private ByteStringList all;
    private int count;
    /** The length of a prefix that all keys have in common. */
    private final int prefixLength;
    /** The head of each key. The array may have spare capacity at the end. */
    private long[] heads;
    /** The length that all keys have, or {@link #MIXED_LENGTHS} if their lengths differ. */
    private int length;
    /** The first sixteen bytes of the common prefix, padded with zeros. */
    private final long first;

    private final long second;
    private boolean isShared;

    private BTreeNodeKeys(ByteStringList all, int prefixLength, long[] heads, int length, long first, long second) {
        this.all = all;
        this.prefixLength = prefixLength;
        this.heads = heads;
        this.count = heads.length;
        this.length = length;
        this.first = first;
        this.second = second;
    }

    private static BTreeNodeKeys of(ByteStringList all, int count) {
        if (count == 0) {
            return NONE;
        }
        byte[] lowest = all.get(0);
        int differs = Arrays.mismatch(lowest, all.get(count - 1));
        int prefixLength = differs < 0 ? lowest.length : differs;
        long[] heads = new long[count];
        int length = lowest.length;
        for (int i = 0; i < count; i++) {
            byte[] key = all.get(i);
            heads[i] = head(key, prefixLength);
            length = key.length == length ? length : MIXED_LENGTHS;
        }
        long first = bytes(lowest, 0) & mask(prefixLength);
        return new BTreeNodeKeys(
                all, prefixLength, heads, length, first, bytes(lowest, Long.BYTES) & mask(prefixLength - Long.BYTES));
    }

    /** Returns eight bytes of a key as a signed number that sorts like the bytes. */
    private static long head(byte[] key, int from) {
        return bytes(key, from) ^ Long.MIN_VALUE;
    }

    /** Returns eight bytes of a key as a number, padded with zeros if the key is shorter. */
    private static long bytes(byte[] key, int from) {
        if (key.length - from >= Long.BYTES) {
            return (long) LONG.get(key, from);
        }
        long bytes = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            bytes = bytes << 8 | (from + i < key.length ? key[from + i] & 0xff : 0);
        }
        return bytes;
    }

    /** Returns a bit mask that selects the first {@code bytes} bytes of a {@code long}. */
    private static long mask(int bytes) {
        return bytes <= 0 ? 0 : -1L << Math.max(0, Long.SIZE - 8 * bytes);
    }

    int count() {
        return count;
    }

    /** Reads the array of key heads, so that it is in the CPU cache for the next search. */
    int touch() {
        return heads.length;
    }

    /** Marks these keys as shared with a copy of their tree node, so that any later change copies them first. */
    BTreeNodeKeys markShared() {
        isShared = true;
        return this;
    }

    byte[] get(int at) {
        return all.get(at);
    }

    int length(int at) {
        return all.length(at);
    }

    /**
     * Searches for a key.
     *
     * @return the index of the key, or {@code -1 - i} if the key is missing and would be inserted at {@code i}
     */
    int find(byte[] key) {
        if (count == 0) {
            return -1;
        }
        int side = compareWithPrefix(key);
        if (side != 0) {
            return side < 0 ? -1 : -count - 1;
        }
        long head = head(key, prefixLength);
        // First compare one head per cache line. These reads are independent and so overlap, unlike the reads of a
        // binary search.
        int low = 0;
        for (int i = HEADS_PER_CACHE_LINE - 1; i < count; i += HEADS_PER_CACHE_LINE) {
            low += heads[i] < head ? HEADS_PER_CACHE_LINE : 0;
        }
        int end = Math.min(low + HEADS_PER_CACHE_LINE - 1, count);
        int from = low;
        for (int i = from; i < end; i++) {
            low += heads[i] < head ? 1 : 0;
        }
        if (low < count && heads[low] == head) {
            if (key.length == length && length <= prefixLength + Long.BYTES) {
                return low;
            }
            for (; low < count && heads[low] == head; low++) {
                int order = all.compare(low, key);
                if (order >= 0) {
                    return order == 0 ? low : -low - 1;
                }
            }
        }
        return -low - 1;
    }

    /**
     * Compares a key with the common prefix. Returns 0 if the key has the prefix, a negative number if it sorts before
     * all keys with the prefix, and a positive number if it sorts after them.
     */
    private int compareWithPrefix(byte[] key) {
        if (prefixLength > 2 * Long.BYTES) {
            return -all.comparePrefix(0, prefixLength, key);
        }
        int order = Long.compareUnsigned(bytes(key, 0) & mask(prefixLength), first);
        if (order == 0 && prefixLength > Long.BYTES) {
            order = Long.compareUnsigned(bytes(key, Long.BYTES) & mask(prefixLength - Long.BYTES), second);
        }
        return order == 0 && key.length < prefixLength ? -1 : order;
    }

    /** Returns these keys with another key inserted at an index. */
    BTreeNodeKeys with(int at, byte[] key) {
        if (count == 0 || compareWithPrefix(key) != 0) {
            return of(all.slice(0, count).insert(at, key), count + 1);
        } else if (isShared) {
            return copy().with(at, key);
        }
        all = all.insert(at, key);
        if (count == heads.length) {
            heads = Arrays.copyOf(heads, (count / HEADS_PER_CACHE_LINE + 1) * HEADS_PER_CACHE_LINE);
        }
        System.arraycopy(heads, at, heads, at + 1, count - at);
        heads[at] = head(key, prefixLength);
        length = key.length == length ? length : MIXED_LENGTHS;
        count++;
        return this;
    }

    BTreeNodeKeys without(int at) {
        if (count == 1) {
            return NONE;
        } else if (isShared) {
            return copy().without(at);
        }
        // The remaining keys may have a longer common prefix, which is recomputed at the next split or merge.
        all = all.remove(at);
        count--;
        System.arraycopy(heads, at + 1, heads, at, count - at);
        return this;
    }

    private BTreeNodeKeys copy() {
        return new BTreeNodeKeys(all.slice(0, count), prefixLength, Arrays.copyOf(heads, count), length, first, second);
    }

    /** Returns the keys from index {@code from} (inclusive) to index {@code to} (exclusive). */
    BTreeNodeKeys slice(int from, int to) {
        return of(all.slice(from, to), to - from);
    }

    /** Returns the concatenation of these keys and the given keys. */
    BTreeNodeKeys concat(BTreeNodeKeys right) {
        return of(all.concat(right.all), count + right.count);
    }
}
