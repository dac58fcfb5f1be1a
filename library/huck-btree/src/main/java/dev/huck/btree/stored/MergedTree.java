package dev.huck.btree.stored;

import dev.huck.btree.CopyOnWriteBTree;
import dev.huck.btree.ReadableBTree;
import dev.huck.btree.ReadableTree;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** Reads a tree from a view of its store, and from the changes that the view lacks. */
abstract class MergedTree implements ReadableTree {
    abstract int id();

    /** Returns the encoded {@link Change} of each changed key. The keys have the id in front. */
    abstract ReadableBTree changes();

    abstract StoreView view();

    abstract EmptyRanges emptyRanges();

    /** Returns a number that rises whenever any of the above may have changed. */
    abstract long changeCount();

    /** Reads a key that has no change. */
    byte @Nullable [] getStored(byte[] key) {
        return view().get(key);
    }

    @Override
    public final byte @Nullable [] get(byte[] key) {
        if (size() == 0) {
            return null;
        }
        byte[] stored = Keys.of(id(), key);
        byte[] change = changes().get(stored);
        return change == null ? getStored(stored) : Change.newValue(change);
    }

    @Override
    public final Iterator<Entry> iterator(byte[] from, byte @Nullable [] to, boolean isDescending) {
        return new MergingIterator(
                this,
                Keys.of(id(), from),
                to == null ? Keys.first(id() + 1) : Keys.of(id(), to),
                isDescending ? Direction.DESCENDING : Direction.ASCENDING);
    }

    @Override
    public final void visit(byte[] from, CopyOnWriteBTree.EntryVisitor visitor) {
        for (Iterator<Entry> each = iterator(from, null, false); each.hasNext(); ) {
            Entry entry = each.next();
            if (!visitor.entry(entry.key(), false, entry.value(), 0, entry.value().length)) {
                return;
            }
        }
    }

    @Override
    public final long count(byte[] from, byte @Nullable [] to) {
        return from.length == 0 && to == null ? size() : stream(from, to).count();
    }
}
