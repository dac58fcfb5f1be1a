package dev.huck.btree;

import java.util.Arrays;

/**
 * The values of a leaf that has changed while a capture still reads its packed array. The array stays shared and
 * unchanged, and only the new values are stored. Random writes reach nearly every leaf during a large snapshot, so
 * copying the arrays would double the memory that the data needs.
 *
 * <p>The list becomes a plain list again at the first change after the last capture was released, or when it has many
 * changes.
 */
final class OverlaidByteStrings implements ByteStringList {
    /** The number of changes after which a copy of all strings is cheaper than the overlay. */
    static final int MAX_CHANGES = CopyOnWriteBTree.CAPACITY / 2;

    private static final int GROWTH = 8;
    private static final byte[] REMOVED = {};

    private final CopyOnWriteTracker captures;
    private final PackedByteStrings shared;
    /** The strings that were set or inserted, oldest first. The array may have spare capacity at the end. */
    private byte[][] added;

    private int addedCount;
    private int changes;
    /** For each string its index in {@link #shared}, or the complement of its index in {@link #added}. */
    private byte[] sources;

    OverlaidByteStrings(CopyOnWriteTracker captures, PackedByteStrings shared) {
        this.captures = captures;
        this.shared = shared;
        this.added = new byte[GROWTH][];
        this.sources = new byte[shared.count()];
        for (int at = 0; at < sources.length; at++) {
            sources[at] = (byte) at;
        }
    }

    private OverlaidByteStrings(OverlaidByteStrings original) {
        this.captures = original.captures;
        this.shared = original.shared;
        this.added = original.added.clone();
        this.addedCount = original.addedCount;
        this.changes = original.changes;
        this.sources = original.sources.clone();
    }

    private boolean isShared(int at) {
        return sources[at] >= 0;
    }

    @Override
    public byte[] get(int at) {
        return isShared(at) ? shared.get(sources[at]) : added[~sources[at]];
    }

    @Override
    public int length(int at) {
        return isShared(at) ? shared.length(sources[at]) : get(at).length;
    }

    @Override
    public boolean visitValue(int at, byte[] key, boolean marked, CopyOnWriteBTree.EntryVisitor visitor) {
        return isShared(at)
                ? shared.visitValue(sources[at], key, marked, visitor)
                : visitor.entry(key, marked, get(at), 0, length(at));
    }

    @Override
    public int compare(int at, byte[] other, int from) {
        return Arrays.compareUnsigned(get(at), 0, length(at), other, from, other.length);
    }

    @Override
    public ByteStringList set(int at, byte[] string) {
        if (!keepsOverlay()) {
            return merged().set(at, string);
        }
        if (sources[at] < 0) {
            added[~sources[at]] = string;
        } else {
            sources[at] = add(string);
        }
        return this;
    }

    @Override
    public ByteStringList insert(int at, byte[] string) {
        if (!keepsOverlay()) {
            return merged().insert(at, string);
        }
        sources = Arrays.copyOf(sources, sources.length + 1);
        System.arraycopy(sources, at, sources, at + 1, sources.length - 1 - at);
        sources[at] = add(string);
        return this;
    }

    @Override
    public ByteStringList remove(int at) {
        if (!keepsOverlay()) {
            return merged().remove(at);
        }
        if (sources[at] < 0) {
            added[~sources[at]] = REMOVED; // Frees the memory, and keeps the later indexes.
        }
        System.arraycopy(sources, at + 1, sources, at, sources.length - 1 - at);
        sources = Arrays.copyOf(sources, sources.length - 1);
        changes++;
        return this;
    }

    private byte add(byte[] string) {
        if (addedCount == added.length) {
            added = Arrays.copyOf(added, addedCount + GROWTH);
        }
        added[addedCount] = string;
        changes++;
        return (byte) ~addedCount++;
    }

    private boolean keepsOverlay() {
        return changes < MAX_CHANGES && captures.hasCaptures();
    }

    /** Returns these strings as a plain list, in the shared array itself if no capture reads it and the strings fit. */
    private ByteStringList merged() {
        if (captures.hasCaptures()) {
            return plain();
        } else if (!fitsInPlace()) {
            ByteStringList copy = plain();
            shared.recycle();
            return copy;
        }
        ByteStringList list = shared;
        for (int at = 0; at < sources.length; at++) {
            if (sources[at] < 0) {
                list = list.set(at, get(at));
            }
        }
        return list;
    }

    private boolean fitsInPlace() {
        boolean fits = sources.length == shared.count();
        for (int at = 0; fits && at < sources.length; at++) {
            fits = sources[at] < 0 ? length(at) == shared.length(at) : sources[at] == at;
        }
        return fits;
    }

    @Override
    public ByteStringList slice(int from, int to) {
        byte[][] strings = new byte[to - from][];
        Arrays.setAll(strings, i -> get(from + i));
        return PackedByteStrings.packIfShort(strings);
    }

    @Override
    public ByteStringList copy(CopyOnWriteTracker captures) {
        return new OverlaidByteStrings(this);
    }

    @Override
    public ByteStringList concat(ByteStringList right) {
        return plain().concat(right);
    }

    @Override
    public ByteStringList plain() {
        return slice(0, sources.length);
    }
}
