package dev.huck.btree.stored;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** How a key differs from the store. An encoded change is the key's new value, and then its kind in one byte. */
enum Change {
    /** The store lacks the key, so the store never hears of it if it is removed again. */
    ADDED,
    REPLACED,
    REMOVED;

    private static final Change[] ALL = values();

    @SuppressWarnings("EnumOrdinal") // Encoded changes never leave the heap.
    byte[] encode(byte[] value) {
        byte[] encoded = Arrays.copyOf(value, value.length + 1);
        encoded[value.length] = (byte) ordinal();
        return encoded;
    }

    static Change of(byte[] encoded) {
        return ALL[encoded[encoded.length - 1]];
    }

    /** Returns null for a removed key. */
    static byte @Nullable [] newValue(byte[] encoded) {
        return of(encoded) == REMOVED ? null : Arrays.copyOf(encoded, encoded.length - 1);
    }
}
