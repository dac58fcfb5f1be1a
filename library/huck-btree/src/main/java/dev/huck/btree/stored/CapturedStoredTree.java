package dev.huck.btree.stored;

import dev.huck.btree.CapturedTree;
import dev.huck.btree.CopyOnWriteBTree;
import dev.huck.btree.ReadableBTree;
import java.io.DataOutput;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;

/** A capture of a {@link StoredTree}. */
final class CapturedStoredTree extends MergedTree implements CapturedTree {
    private final int id;
    private final long size;
    private final long estimatedBytes;
    private final CopyOnWriteBTree.CapturedView changes;
    private final CopyOnWriteBTree.CapturedView ranges;
    private final EmptyRanges emptyRanges;
    private final StoreView view;
    private final boolean isReference;
    private final AtomicBoolean isReleased = new AtomicBoolean();

    CapturedStoredTree(StoredTree live, boolean isReference) {
        this.isReference = isReference;
        id = live.id();
        size = live.size();
        estimatedBytes = live.estimatedBytes();
        changes = live.changes().capture();
        ranges = live.emptyRanges().capture();
        emptyRanges = new EmptyRanges(ranges);
        view = live.view().retain();
    }

    @Override
    int id() {
        return id;
    }

    @Override
    ReadableBTree changes() {
        return changes;
    }

    @Override
    StoreView view() {
        return view;
    }

    @Override
    EmptyRanges emptyRanges() {
        return emptyRanges;
    }

    @Override
    long changeCount() {
        return 0;
    }

    @Override
    public long size() {
        return size;
    }

    @Override
    public void release() {
        if (!isReleased.getAndSet(true)) {
            changes.release();
            ranges.release();
            view.release();
        }
    }

    @Override
    public boolean isReference() {
        return isReference;
    }

    @Override
    public void writeReference(DataOutput out) throws IOException {
        out.writeInt(id);
        out.writeLong(size);
        out.writeLong(estimatedBytes);
    }
}
