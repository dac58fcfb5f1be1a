package dev.huck.btree;

import dev.huck.btree.ReadableTree.Entry;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/** Reads ahead in growing batches, so that neither the first entry nor a long range is slow. A change of the tree discards the batch. */
final class BTreeIterator implements Iterator<Entry> {
    private static final int MAX_BATCH_BYTES = 64 << 10;

    private final ReadableBTree tree;
    private final boolean isDescending;
    private final ArrayDeque<Entry> batch = new ArrayDeque<>();

    // The part of the range that has not been returned.
    private byte[] from;
    private byte @Nullable [] to;

    private long changeCount;
    private int batchSize = 1;
    private long batchBytes;
    private boolean isAnnounced;

    BTreeIterator(ReadableBTree tree, byte[] from, byte @Nullable [] to, boolean isDescending) {
        this.tree = tree;
        this.from = from;
        this.to = to;
        this.isDescending = isDescending;
        changeCount = tree.changeCount();
    }

    @Override
    public boolean hasNext() {
        if (changeCount != tree.changeCount()) {
            changeCount = tree.changeCount();
            batch.clear();
            batchSize = 1;
        }
        if (batch.isEmpty()) {
            batchBytes = 0;
            if (isDescending) {
                tree.visitDescending(to, this::add);
            } else {
                tree.visit(from, this::add);
            }
            batchSize = Math.min(4 * batchSize, CopyOnWriteBTree.CAPACITY);
        }
        isAnnounced = !batch.isEmpty();
        return isAnnounced;
    }

    private boolean add(byte[] key, boolean marked, byte[] bytes, int offset, int length) {
        if (isDescending ? Arrays.compareUnsigned(key, from) < 0 : to != null && Arrays.compareUnsigned(key, to) >= 0) {
            return false;
        }
        batch.add(new Entry(key, Arrays.copyOfRange(bytes, offset, offset + length)));
        batchBytes += length;
        return batch.size() < batchSize && batchBytes < MAX_BATCH_BYTES;
    }

    /** An entry that {@link #hasNext} has announced is returned even if the tree has changed since. */
    @Override
    public Entry next() {
        if (!isAnnounced && !hasNext()) {
            throw new NoSuchElementException();
        }
        isAnnounced = false;
        Entry next = batch.remove();
        if (isDescending) {
            to = next.key();
        } else {
            from = Arrays.copyOf(next.key(), next.key().length + 1);
        }
        return next;
    }
}
