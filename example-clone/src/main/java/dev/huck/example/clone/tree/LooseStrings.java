package dev.huck.example.clone.tree;

import java.util.Arrays;

/** A list of byte strings of any length, each in its own array. The arrays are never modified. */
final class LooseStrings implements ByteStrings {
    private byte[][] all;

    LooseStrings(byte[][] all) {
        this.all = all;
    }

    /** Converts a packed list by copying each string into its own array. */
    static LooseStrings of(PackedStrings strings) {
        byte[][] all = new byte[strings.count()][];
        Arrays.setAll(all, strings::get);
        return new LooseStrings(all);
    }

    @Override
    public byte[] get(int at) {
        return all[at];
    }

    @Override
    public int length(int at) {
        return all[at].length;
    }

    @Override
    public boolean show(int at, byte[] key, boolean marked, KeyTree.Visitor visitor) {
        return visitor.entry(key, marked, all[at], 0, all[at].length);
    }

    @Override
    public int compare(int at, byte[] other) {
        return Arrays.compareUnsigned(all[at], other);
    }

    @Override
    public int compareStart(int at, int length, byte[] other) {
        return Arrays.compareUnsigned(all[at], 0, length, other, 0, Math.min(length, other.length));
    }

    @Override
    public ByteStrings set(int at, byte[] string) {
        all[at] = string;
        return this;
    }

    @Override
    public ByteStrings insert(int at, byte[] string) {
        all = ArrayCopies.inserted(all, at, string);
        return this;
    }

    @Override
    public ByteStrings remove(int at) {
        all = ArrayCopies.removed(all, at);
        return this;
    }

    @Override
    public ByteStrings part(int from, int to) {
        return new LooseStrings(Arrays.copyOfRange(all, from, to));
    }

    @Override
    public ByteStrings copy(Captures captures) {
        return new LooseStrings(all.clone());
    }

    @Override
    public ByteStrings and(ByteStrings right) {
        LooseStrings others = right instanceof PackedStrings packed ? of(packed) : (LooseStrings) right;
        return new LooseStrings(ArrayCopies.joined(all, others.all));
    }
}
