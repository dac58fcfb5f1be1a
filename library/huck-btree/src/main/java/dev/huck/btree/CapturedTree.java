package dev.huck.btree;

import java.io.DataOutput;
import java.io.IOException;

/** The entries that a tree had at one moment. Thread-safe. */
public interface CapturedTree extends ReadableTree {
    /** The length of a reference. */
    int REFERENCE_BYTES = Integer.BYTES + 2 * Long.BYTES;

    /** Ends the use of this capture. Further calls do nothing. */
    void release();

    /** Whether this capture is for a commit of the tree's store. A snapshot must then have a reference in place of the entries. */
    default boolean isReference() {
        return false;
    }

    /** Writes what {@link WritableTree#readReference} reads. */
    default void writeReference(DataOutput out) throws IOException {
        throw new IllegalStateException("a tree in the heap has no reference");
    }
}
