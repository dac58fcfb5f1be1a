package dev.huck.btree;

import java.util.Iterator;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** The read operations that a live {@link CopyOnWriteBTree} and its captured views have in common. */
public interface ReadableBTree {
    /** An entry, whose arrays must not be modified. */
    record Entry(byte[] key, byte[] value) {}

    /** Returns the number of entries. */
    long size();

    /** Returns the value of a key, or null if the key does not exist. The caller must not modify the array. */
    byte @Nullable [] get(byte[] key);

    /**
     * Visits entries in ascending order of their keys, compared as unsigned bytes.
     *
     * @param from the key to start from; need not exist
     * @param visitor receives the entries until it returns false; must not modify the tree
     */
    void visit(byte[] from, CopyOnWriteBTree.EntryVisitor visitor);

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

    /**
     * Iterates over a range. The tree may change meanwhile: each step continues behind the key that was returned last.
     *
     * @param from the lowest key
     * @param to the end of the range, exclusive; null for none
     */
    default Iterator<Entry> iterator(byte[] from, byte @Nullable [] to, boolean isDescending) {
        return new BTreeIterator(this, from, to, isDescending);
    }

    /** Like {@link #iterator}, in ascending order. */
    default Stream<Entry> stream(byte[] from, byte @Nullable [] to) {
        return StreamSupport.stream(
                Spliterators.spliteratorUnknownSize(iterator(from, to, false), Spliterator.ORDERED), false);
    }
}
