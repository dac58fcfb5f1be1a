package dev.huck.btree;

import java.util.Arrays;

/** A list of byte strings of any length, each in its own array. The arrays are never modified. */
final class UnpackedByteStrings implements ByteStringList {
    private byte[][] all;

    UnpackedByteStrings(byte[][] all) {
        this.all = all;
    }

    /** Converts a packed list by copying each string into its own array. */
    static UnpackedByteStrings of(PackedByteStrings strings) {
        byte[][] all = new byte[strings.count()][];
        Arrays.setAll(all, strings::get);
        return new UnpackedByteStrings(all);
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
    public boolean visitValue(int at, byte[] key, boolean marked, CopyOnWriteBTree.EntryVisitor visitor) {
        return visitor.entry(key, marked, all[at], 0, all[at].length);
    }

    @Override
    public int compare(int at, byte[] other, int from) {
        return Arrays.compareUnsigned(all[at], 0, all[at].length, other, from, other.length);
    }

    @Override
    public ByteStringList set(int at, byte[] string) {
        all[at] = string;
        return this;
    }

    @Override
    public ByteStringList insert(int at, byte[] string) {
        all = ArrayCopies.inserted(all, at, string);
        return this;
    }

    @Override
    public ByteStringList remove(int at) {
        all = ArrayCopies.removed(all, at);
        return this;
    }

    @Override
    public ByteStringList slice(int from, int to) {
        return new UnpackedByteStrings(Arrays.copyOfRange(all, from, to));
    }

    @Override
    public ByteStringList copy(CopyOnWriteTracker captures) {
        return new UnpackedByteStrings(all.clone());
    }

    @Override
    public ByteStringList concat(ByteStringList right) {
        UnpackedByteStrings others =
                right instanceof PackedByteStrings packed ? of(packed) : (UnpackedByteStrings) right;
        return new UnpackedByteStrings(ArrayCopies.joined(all, others.all));
    }
}
