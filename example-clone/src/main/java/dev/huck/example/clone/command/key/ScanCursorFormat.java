package dev.huck.example.clone.command.key;

import dev.huck.example.clone.store.KeyHash;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Derives a scan cursor from the key at which the scan resumes, and finds that key again. A cursor has at most 53 bits,
 * because some clients store it as a floating-point number. The upper 16 bits are the key's relative position among
 * all keys, and the others are the key's hash.
 *
 * <p>Before command version 4, a cursor is only a hash of 48 bits. Cursors with a position are always larger.
 */
final class ScanCursorFormat {
    private static final int HASH_ONLY_BITS = 48;
    private static final int HASH_BITS = 37;
    private static final long FIRST_POSITION = 1L << (HASH_ONLY_BITS - HASH_BITS);
    private static final long POSITIONS = (1L << 16) - FIRST_POSITION;

    /** How far a key may have moved from its position. The limit bounds the time of a search and its false matches. */
    private static final int MAX_SEARCH_RADIUS = 16_384;

    private ScanCursorFormat() {}

    static long withPosition(byte[] key, ScannedKeys keys) {
        long position = FIRST_POSITION + keys.rank(key) * POSITIONS / keys.size();
        return position << HASH_BITS | (hash(key) & ~keys.reservedCursorBits());
    }

    static long hashOnly(byte[] key) {
        return Math.max(1, KeyHash.of(key, HASH_ONLY_BITS));
    }

    /** Returns the key of a cursor in either format, or null if the key is not found. */
    static byte @Nullable [] find(long cursor, ScannedKeys keys) {
        long position = (cursor >>> HASH_BITS) - FIRST_POSITION;
        if (position < 0) {
            return findHashOnly(cursor, keys);
        }
        long size = keys.size();
        if (position >= POSITIONS || size == 0) {
            return null;
        }
        long rank = position * size / POSITIONS;
        long hash = cursor & ((1L << HASH_BITS) - 1);
        byte[] found = null;
        for (int radius = 16; found == null && radius <= MAX_SEARCH_RADIUS; radius *= 4) {
            found = first(
                    keys,
                    keys.nth(Math.max(0, rank - radius)),
                    2L * radius,
                    key -> (hash(key) & ~keys.reservedCursorBits()) == hash);
        }
        return found;
    }

    /** Returns the key of a cursor without a position, or null if no key has that hash. Takes linear time. */
    static byte @Nullable [] findHashOnly(long cursor, ScannedKeys keys) {
        return first(keys, new byte[0], Long.MAX_VALUE, key -> hashOnly(key) == cursor);
    }

    private static byte @Nullable [] first(ScannedKeys keys, byte[] from, long limit, Predicate<byte[]> matches) {
        List<byte[]> found = new ArrayList<>();
        long[] left = {limit};
        keys.visit(from, key -> {
            if (matches.test(key)) {
                found.add(key);
                return false;
            }
            return --left[0] > 0;
        });
        return found.isEmpty() ? null : found.get(0);
    }

    /** Pads the key to whole words, because {@link KeyHash} often collides on keys that differ only in a last part. */
    private static long hash(byte[] key) {
        byte[] padded = Arrays.copyOf(key, (key.length / Long.BYTES + 1) * Long.BYTES);
        padded[key.length] = 1;
        return KeyHash.of(padded, HASH_BITS);
    }
}
