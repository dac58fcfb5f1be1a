package dev.huck.btree.stored;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** The keys of a store: a tree's id in four bytes, and then the tree's own key. */
final class Keys {
    static final int ID_BYTES = Integer.BYTES;

    private Keys() {}

    /** Returns the lowest key of a tree, which is also the end of the previous tree. */
    static byte[] first(int id) {
        return ByteBuffer.allocate(ID_BYTES).putInt(id).array();
    }

    static byte[] of(int id, byte[] key) {
        return ByteBuffer.allocate(ID_BYTES + key.length).putInt(id).put(key).array();
    }

    static byte[] withoutId(byte[] key) {
        return Arrays.copyOfRange(key, ID_BYTES, key.length);
    }

    /** Returns the smallest key that is greater. */
    static byte[] after(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    static boolean isLess(byte[] key, byte[] other) {
        return Arrays.compareUnsigned(key, other) < 0;
    }
}
