package dev.huck.example.clone.store;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * A hash function for keys that gives the same result on every node and in every version. It does not resist deliberate
 * collisions.
 */
public final class KeyHash {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private KeyHash() {}

    /** Returns the highest {@code bits} bits of the key's hash, as a non-negative number. */
    public static long of(byte[] key, int bits) {
        long hash = key.length;
        int at = 0;
        for (; at + Long.BYTES <= key.length; at += Long.BYTES) {
            hash = mix(hash ^ (long) LONG.get(key, at));
        }
        for (; at < key.length; at++) {
            hash = hash * 31 + key[at];
        }
        return mix(hash) >>> (Long.SIZE - bits);
    }

    /** Returns a hash of a key and its database. Unlike with {@link #of}, keys that differ in their last bytes do not collide. */
    static long fingerprint(int database, byte[] key) {
        long hash = mix((long) database << Integer.SIZE | key.length);
        int at = 0;
        for (; at + Long.BYTES <= key.length; at += Long.BYTES) {
            hash = mix(mix(hash) ^ (long) LONG.get(key, at));
        }
        long rest = 0;
        for (; at < key.length; at++) {
            rest = rest << Byte.SIZE | Byte.toUnsignedInt(key[at]);
        }
        return mix(hash) ^ rest;
    }

    private static long mix(long hash) {
        return (hash ^ (hash >>> 32)) * 0x9e3779b97f4a7c15L;
    }
}
