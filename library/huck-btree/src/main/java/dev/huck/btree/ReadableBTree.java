package dev.huck.btree;

import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** The read operations that a live {@link CopyOnWriteBTree} and its captured views have in common. */
public interface ReadableBTree extends ReadableTree {
    /**
     * Like {@link #visit}, in descending order.
     *
     * @param before only smaller keys are visited; null for all keys
     */
    void visitDescending(byte @Nullable [] before, CopyOnWriteBTree.EntryVisitor visitor);

    /** Returns the number of keys that sort before the given key, which need not exist. */
    long rank(byte[] key);

    /** Returns a number that rises whenever the entries may have changed. */
    long changeCount();

    @Override
    default Iterator<Entry> iterator(byte[] from, byte @Nullable [] to, boolean isDescending) {
        return new BTreeIterator(this, from, to, isDescending);
    }

    @Override
    default long count(byte[] from, byte @Nullable [] to) {
        return Math.max(0, (to == null ? size() : rank(to)) - (from.length == 0 ? 0 : rank(from)));
    }
}
