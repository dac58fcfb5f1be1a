package dev.huck.example.clone.tree;

import dev.huck.example.clone.tree.KeyTree.Overwritten;

/** A leaf of the B+ tree, which holds keys and their values. */
final class Leaf extends Node {
    ByteStrings values;
    /** One mark bit for each entry; see {@link Marks}. */
    private long marks;

    Leaf(long epoch, Keys keys, ByteStrings values, long marks) {
        super(epoch, keys);
        this.values = values;
        this.marks = marks;
    }

    @Override
    int size() {
        return keys.count();
    }

    @Override
    long entries() {
        return keys.count();
    }

    @Override
    long bytes() {
        long sum = 0;
        for (int at = 0; at < keys.count(); at++) {
            sum += bytes(at);
        }
        return sum;
    }

    long bytes(int at) {
        return (long) keys.length(at) + values.length(at);
    }

    @Override
    byte[] bound(int from) {
        return keys.get(from);
    }

    /** Returns the index of the first key that is greater than or equal to the given key. */
    int place(byte[] key) {
        int found = keys.find(key);
        return found < 0 ? -found - 1 : found;
    }

    boolean isMarked(int at) {
        return Marks.has(marks, at);
    }

    void insert(int at, byte[] key, byte[] value, boolean mark) {
        keys = keys.with(at, key);
        values = values.insert(at, value);
        marks = Marks.insert(marks, at, mark);
    }

    /** Replaces the value at an index with an unmarked value. */
    void set(int at, byte[] key, byte[] value, Overwritten overwritten) {
        if (isMarked(at)) {
            overwritten.marked(key, values.get(at));
            marks = Marks.set(marks, at, false);
        }
        values = values.set(at, value);
    }

    /** Replaces the value at an index with a marked value. */
    void mark(int at, byte[] value) {
        marks = Marks.set(marks, at, true);
        values = values.set(at, value);
    }

    void removeAt(int at) {
        keys = keys.without(at);
        values = values.remove(at);
        marks = Marks.remove(marks, at);
    }

    @Override
    Leaf copy(Captures captures) {
        return new Leaf(captures.epoch(), keys.lent(), values.copy(captures), marks);
    }

    @Override
    Leaf cut(int from) {
        int count = keys.count();
        Leaf rest = new Leaf(epoch, keys.part(from, count), values.part(from, count), marks >>> from);
        keys = keys.part(0, from);
        values = values.part(0, from);
        marks = Marks.first(marks, from);
        return rest;
    }

    @Override
    void append(Node right, byte[] bound) {
        marks |= ((Leaf) right).marks << keys.count();
        keys = keys.and(right.keys);
        values = values.and(((Leaf) right).values);
    }
}
