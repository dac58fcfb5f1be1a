package dev.huck.coordination.tree.state;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Records at which paths the changes were that have left the {@link TreeChangeHistory}, so that the watcher of another
 * path can skip them.
 *
 * <p>The index is a tree of paths with a limited size. Its largest directory replaces the older half of its children by
 * one number. So the index may report a later change than the true one, but never an earlier one.
 */
final class EvictedChangeIndex {
    static final int MAX_PATHS = 10_000;

    private final int maxPaths;

    /** The index knows nothing about the changes up to this number. */
    private final long start;

    private final Entry root;

    /** The upper bounds for the numbers of the evicted changes at and below one path. */
    private static final class Entry {
        final Map<String, Entry> children = new TreeMap<>();
        long lastAtPath;
        long lastInSubtree;
        long lastInUnlistedChildren;

        /** The number of entries in this subtree. */
        int size = 1;

        Entry(long last) {
            lastAtPath = last;
            lastInSubtree = last;
            lastInUnlistedChildren = last;
        }
    }

    EvictedChangeIndex(long start, int maxPaths) {
        this(start, maxPaths, new Entry(start));
    }

    private EvictedChangeIndex(long start, int maxPaths, Entry root) {
        this.start = start;
        this.maxPaths = maxPaths;
        this.root = root;
    }

    long start() {
        return start;
    }

    int size() {
        return root.size;
    }

    /** Returns a number that no evicted change at the path, or optionally below it, exceeds. */
    long lastChange(TreePath path, boolean isSubtree) {
        Entry entry = root;
        for (String name : path.names()) {
            Entry child = entry.children.get(name);
            if (child == null) {
                return entry.lastInUnlistedChildren;
            }
            entry = child;
        }
        return isSubtree ? entry.lastInSubtree : entry.lastAtPath;
    }

    /** Records an evicted change, whose number must exceed all earlier ones. */
    void add(TreePath path, long id) {
        add(root, path, 0, id);
        while (root.size > maxPaths) {
            shrink(root);
        }
    }

    /** Returns the number of new entries. */
    private static int add(Entry entry, TreePath path, int depth, long id) {
        entry.lastInSubtree = id;
        if (depth == path.depth()) {
            entry.lastAtPath = id;
            return 0;
        }
        String name = path.names().get(depth);
        Entry child = entry.children.get(name);
        int added = 0;
        if (child == null) {
            child = new Entry(entry.lastInUnlistedChildren);
            entry.children.put(name, child);
            added++;
        }
        added += add(child, path, depth + 1, id);
        entry.size += added;
        return added;
    }

    /** Shrinks the directory that takes the most room, which spares quiet paths. Returns the entries removed. */
    private int shrink(Entry entry) {
        List<Map.Entry<String, Entry>> children = new ArrayList<>();
        entry.children.forEach((name, child) -> children.add(Map.entry(name, child)));
        Entry largest = children.get(0).getValue();
        for (Entry child : entry.children.values()) {
            largest = child.size > largest.size ? child : largest;
        }
        int removed = 0;
        if (largest.size > Math.max(maxPaths / 100, children.size())) {
            removed = shrink(largest);
        } else {
            children.sort(Comparator.comparingLong(child -> child.getValue().lastInSubtree));
            for (Map.Entry<String, Entry> child : children.subList(0, (children.size() + 1) / 2)) {
                entry.lastInUnlistedChildren = Math.max(entry.lastInUnlistedChildren, child.getValue().lastInSubtree);
                removed += child.getValue().size;
                entry.children.remove(child.getKey());
            }
        }
        entry.size -= removed;
        return removed;
    }

    EvictedChangeIndex copy() {
        return new EvictedChangeIndex(start, maxPaths, copy(root));
    }

    private static Entry copy(Entry entry) {
        Entry copy = new Entry(entry.lastAtPath);
        copy.lastInSubtree = entry.lastInSubtree;
        copy.lastInUnlistedChildren = entry.lastInUnlistedChildren;
        copy.size = entry.size;
        entry.children.forEach((name, child) -> copy.children.put(name, copy(child)));
        return copy;
    }

    void write(DataOutput out) throws IOException {
        out.writeLong(start);
        write(root, out);
    }

    private static void write(Entry entry, DataOutput out) throws IOException {
        out.writeLong(entry.lastAtPath);
        out.writeLong(entry.lastInSubtree);
        out.writeLong(entry.lastInUnlistedChildren);
        out.writeInt(entry.children.size());
        for (Map.Entry<String, Entry> child : entry.children.entrySet()) {
            out.writeUTF(child.getKey());
            write(child.getValue(), out);
        }
    }

    static EvictedChangeIndex read(DataInput in) throws IOException {
        return new EvictedChangeIndex(in.readLong(), MAX_PATHS, readEntry(in));
    }

    private static Entry readEntry(DataInput in) throws IOException {
        Entry entry = new Entry(in.readLong());
        entry.lastInSubtree = in.readLong();
        entry.lastInUnlistedChildren = in.readLong();
        for (int left = in.readInt(); left > 0; left--) {
            String name = in.readUTF();
            Entry child = readEntry(in);
            entry.children.put(name, child);
            entry.size += child.size;
        }
        return entry;
    }
}
