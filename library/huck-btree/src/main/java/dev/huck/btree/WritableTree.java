package dev.huck.btree;

import java.io.DataInput;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A live tree, which one thread uses. The caller must not modify an array that it has passed in. */
public interface WritableTree extends ReadableTree {
    /** Fills an empty tree with entries in ascending order of their keys. */
    interface Loader {
        /** Adds an entry. Returns false, and adds nothing, unless the key is greater than the previous key. */
        boolean append(byte[] key, byte[] value);

        /** Puts the entries into the tree. The loader must not be used afterwards. */
        void finish();
    }

    /** Sets the value of a key, and returns the previous value; null if there was none. */
    byte @Nullable [] getAndPut(byte[] key, byte[] value);

    /** Adds a key that is known not to exist, which spares a tree on disk the lookup. */
    default void add(byte[] key, byte[] value) {
        getAndPut(key, value);
    }

    /** Removes a key and returns its value, or null if the key did not exist. */
    byte @Nullable [] remove(byte[] key);

    /** Removes all entries in constant time, outside a transaction. */
    void clear();

    /** Estimates the memory that the entries take in the heap. The estimate depends only on the entries, so it is the same on every node. */
    long estimatedBytes();

    /** Captures the entries in constant time. The caller must release the result. */
    CapturedTree capture();

    /** Begins to fill this empty tree, outside a transaction. */
    Loader loader();

    /** Gives this empty tree the entries that {@link CapturedTree#writeReference} has named. */
    default void readReference(DataInput in) throws IOException {
        throw new IOException("the saved state refers to a store on disk, which this node lacks");
    }
}
