package dev.huck.example.clone.data;

import dev.huck.example.clone.tree.KeyTree;
import dev.huck.example.clone.tree.Region;
import dev.huck.example.clone.tree.SortedEntries;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Where collections have what does not fit into their keys: in one tree, each entry at the collection's number and its own key. So
 * a collection of any size is captured for a snapshot as cheaply as a string, and dropped or copied without knowing what it is.
 *
 * <p>The numbers say nothing about the data: after a restart they may be others.
 */
public final class Elements {
    private final KeyTree tree = new KeyTree();
    private final Room room;
    private long collections;

    /** Elements that belong to no database. */
    public Elements() {
        this(Room.UNLIMITED);
    }

    Elements(Room room) {
        this.room = room;
    }

    /** Counts elements that are taken out of here. */
    public Room.Tally tally() {
        return room.tally();
    }

    /** Returns the number of a new collection. */
    public long create() {
        return ++collections;
    }

    /**
     * A part of a collection, which sees no others.
     *
     * @param part from 0 to 254; most collections need only one
     */
    public Region region(long collection, int part) {
        return new Region(tree, prefix(collection, part));
    }

    /** All parts of a collection. Each key begins with the part. */
    public Region collection(long collection) {
        return new Region(tree, prefix(collection));
    }

    /**
     * Copies a collection.
     *
     * @param others where the copy will be; may be these
     * @return its number there
     */
    long copy(long collection, Elements others) {
        long copy = others.create();
        Region target = others.collection(copy);
        KeyTree.View view = tree.capture();
        visit(view, collection, (key, marked, bytes, offset, length) -> {
            target.put(key, Arrays.copyOfRange(bytes, offset, offset + length));
            return true;
        });
        view.release();
        return copy;
    }

    /** All collections at one moment. */
    public KeyTree.View capture() {
        return tree.capture();
    }

    /** All collections as they are. */
    public SortedEntries entries() {
        return tree;
    }

    /** Visits a collection, also as it was captured. */
    public static void visit(SortedEntries view, long collection, KeyTree.Visitor visitor) {
        Region.visit(view, prefix(collection), new byte[0], visitor);
    }

    /** The number of entries of a collection, also as it was captured. */
    public static long size(SortedEntries view, long collection) {
        return Region.size(view, prefix(collection));
    }

    long weight() {
        return tree.weight();
    }

    void clear() {
        tree.clear();
    }

    /** All but the first byte of the number, which is 0. */
    private static byte[] prefix(long collection) {
        return Arrays.copyOfRange(
                ByteBuffer.allocate(Long.BYTES).putLong(collection).array(), 1, Long.BYTES);
    }

    private static byte[] prefix(long collection, int part) {
        return ByteBuffer.allocate(Long.BYTES).putLong(collection << 8 | part).array();
    }
}
