package dev.huck.raft.testkit.sim.world;

import java.util.Arrays;
import java.util.BitSet;

/** The content of a file of a {@link SimDisk}, independent of its name. */
final class Inode {
    private static final int BLOCK = SimDisk.BLOCK;

    byte[] bytes = new byte[0];
    int length;
    byte[] forced = new byte[0];
    private final BitSet dirty = new BitSet();
    /** Blocks whose sync failed. They stay visible, and the operating system considers them written. */
    private final BitSet lost = new BitSet();

    boolean rotten;

    void write(long position, byte[] from, int offset, int count) {
        int at = Math.toIntExact(position);
        resize(Math.max(length, at + count));
        System.arraycopy(from, offset, bytes, at, count);
        if (count > 0) {
            dirty(at / BLOCK, (at + count - 1) / BLOCK + 1);
        }
    }

    /** Marks blocks as dirty, even if their last sync failed. */
    private void dirty(int from, int to) {
        dirty.set(from, to);
        lost.clear(from, to);
    }

    void resize(int newLength) {
        if (newLength > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(newLength, 2 * bytes.length));
        }
        if (newLength < length) {
            Arrays.fill(bytes, newLength, length, (byte) 0);
        }
        if (newLength != length) {
            int from = Math.min(length, newLength);
            dirty(from / BLOCK, Math.max(length, newLength) / BLOCK + 1);
        }
        length = newLength;
    }

    void force() {
        if (forced.length != length) {
            forced = Arrays.copyOf(forced, length);
        }
        for (int block = dirty.nextSetBit(0); block >= 0; block = dirty.nextSetBit(block + 1)) {
            int from = Math.min(block * BLOCK, length);
            System.arraycopy(bytes, from, forced, from, Math.min(from + BLOCK, length) - from);
        }
        dirty.clear();
    }

    void failForce() {
        lost.or(dirty);
        dirty.clear();
    }

    /** Marks the whole visible content as being on disk. */
    void settle() {
        forced = Arrays.copyOf(bytes, length);
        dirty.clear();
        lost.clear();
    }

    void flip(int bit) {
        rotten = true;
        bytes[bit / 8] ^= (byte) (1 << bit % 8);
        if (bit / 8 < forced.length) {
            forced[bit / 8] ^= (byte) (1 << bit % 8);
        }
    }

    /** Reduces the content to the data that survives a power failure. Returns whether any data was lost. */
    boolean powerCut(SimRandom random) {
        if (dirty.isEmpty() && lost.isEmpty()) {
            return false;
        }
        int shorter = Math.min(length, forced.length);
        int left = random.nextBoolean() ? length : forced.length;
        if (left > shorter && random.nextInt(4) == 0) {
            left = shorter + random.nextInt(left - shorter);
        }
        byte[] after = Arrays.copyOf(forced, left);
        for (int block = dirty.nextSetBit(0); block >= 0; block = dirty.nextSetBit(block + 1)) {
            int from = block * BLOCK;
            int to = Math.min(Math.min(from + BLOCK, left), length);
            int fate = random.nextInt(8);
            if (fate == 0 && to > from) {
                to = from + random.nextInt(to - from);
            }
            if (fate < 4 && to > from) {
                System.arraycopy(bytes, from, after, from, to - from);
            }
        }
        boolean differs = !Arrays.equals(after, Arrays.copyOf(bytes, length));
        bytes = after;
        length = left;
        settle();
        return differs;
    }
}
