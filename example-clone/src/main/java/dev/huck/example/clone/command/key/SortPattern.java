package dev.huck.example.clone.command.key;

import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.HashValue;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.ReadContext;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A {@code BY} or {@code GET} pattern of {@code SORT}. The element replaces the first {@code *} to form a key name,
 * optionally followed by a hash field ({@code user:*->name}). The pattern {@code #} stands for the element itself.
 */
final class SortPattern {
    private final byte[] pattern;
    /** The index of the {@code *} that the element replaces; -1 if the pattern has no star. */
    private final int star;
    /** The index at which the key name ends in the pattern. */
    private final int end;

    SortPattern(byte[] pattern) {
        this.pattern = pattern;
        star = find('*', 0);
        int arrow = star < 0 ? -1 : find('-', star + 1);
        while (arrow >= 0 && !(arrow + 2 < pattern.length && pattern[arrow + 1] == '>')) {
            arrow = find('-', arrow + 1);
        }
        end = arrow < 0 ? pattern.length : arrow;
    }

    private int find(char wanted, int from) {
        for (int i = from; i < pattern.length; i++) {
            if (pattern[i] == wanted) {
                return i;
            }
        }
        return -1;
    }

    /** Whether the pattern contains a star, and so names a different key for each element. */
    boolean hasWildcard() {
        return star >= 0;
    }

    /** Whether the pattern has a zero byte, at which Redis stops looking for the star and the arrow. */
    boolean hasZeroByte() {
        return find('\0', 0) >= 0;
    }

    /** Looks up the value that the pattern names for an element. Returns null if the key or field does not exist. */
    byte @Nullable [] find(Database database, ReadContext context, byte[] element) {
        if (pattern.length == 1 && pattern[0] == '#') {
            return element;
        }
        if (star < 0) {
            return null;
        }
        byte[] key = ByteBuffer.allocate(end - 1 + element.length)
                .put(pattern, 0, star)
                .put(element)
                .put(pattern, star + 1, end - star - 1)
                .array();
        StoredValue value = database.find(context, key);
        if (value == null) {
            return null;
        }
        if (end < pattern.length) {
            byte[] field = Arrays.copyOfRange(pattern, end + 2, pattern.length);
            if (value.kind() != StoredValue.DataType.HASH) {
                return null;
            }
            HashValue hash = database.hash(context, value);
            if (database.effects().isRecordingRedis8(context) && hash.isExpired(field)) {
                database.effects().add("HDEL", key, field); // A follower that repeats the command would find the field.
            }
            return hash.get(field);
        }
        return value.kind() == StoredValue.DataType.STRING ? value.content() : null;
    }
}
