package dev.huck.btree;

import java.util.Iterator;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** A sorted map of byte strings, live or captured, in the heap or on disk. Keys are compared as unsigned bytes. */
public interface ReadableTree {
    /** An entry, whose arrays must not be modified. */
    record Entry(byte[] key, byte[] value) {}

    /** Returns the number of entries. */
    long size();

    /** Returns the value of a key, or null if the key does not exist. The caller must not modify the array. */
    byte @Nullable [] get(byte[] key);

    /**
     * Visits entries in ascending order of their keys.
     *
     * @param from the key to start from; need not exist
     * @param visitor receives the entries until it returns false; must not modify the tree
     */
    void visit(byte[] from, CopyOnWriteBTree.EntryVisitor visitor);

    /**
     * Iterates over a range. The tree may change meanwhile: each step continues behind the key that was returned last.
     *
     * @param from the lowest key
     * @param to the end of the range, exclusive; null for none
     */
    Iterator<Entry> iterator(byte[] from, byte @Nullable [] to, boolean isDescending);

    /** Returns the number of entries in a range as {@link #iterator} takes it. On disk, this reads them, unless the range is the whole tree. */
    long count(byte[] from, byte @Nullable [] to);

    /** Like {@link #iterator}, in ascending order. */
    default Stream<Entry> stream(byte[] from, byte @Nullable [] to) {
        return StreamSupport.stream(
                Spliterators.spliteratorUnknownSize(iterator(from, to, false), Spliterator.ORDERED), false);
    }
}
