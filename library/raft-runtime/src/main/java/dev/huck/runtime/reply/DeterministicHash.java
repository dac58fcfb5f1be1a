package dev.huck.runtime.reply;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Hashes values into 64 bits, with the same result in every process: it does not depend on identity hash codes, the
 * order of hash tables or names of generated classes. Not secure against deliberate collisions.
 */
public final class DeterministicHash {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int MAX_DEPTH = 16;

    private DeterministicHash() {}

    /** Mixes a number into the hash. */
    public static long mix(long hash, long value) {
        long mixed = (hash ^ value) * 0x9e3779b97f4a7c15L;
        mixed = (mixed ^ (mixed >>> 32)) * 0xd6e8feb86659fd93L;
        return mixed ^ (mixed >>> 29);
    }

    /** Mixes a range of bytes and its length into the hash. */
    public static long mix(long hash, byte[] bytes, int offset, int length) {
        long mixed = mix(hash, length);
        int at = offset;
        int end = offset + length;
        for (; at + 8 <= end; at += 8) {
            mixed = mix(mixed, (long) LONGS.get(bytes, at));
        }
        for (; at < end; at++) {
            mixed = mix(mixed, bytes[at]);
        }
        return mixed;
    }

    /** Mixes a text into the hash. */
    public static long mix(long hash, CharSequence text) {
        long mixed = mix(hash, text.length());
        for (int i = 0; i < text.length(); i++) {
            mixed = mix(mixed, text.charAt(i));
        }
        return mixed;
    }

    /**
     * Mixes a command's result into the hash, as far as the result is a value: numbers, text, bytes, enum constants,
     * and lists, arrays, sets and maps of these. Of any other object, only its presence counts.
     */
    static long value(long hash, @Nullable Object value) {
        return value(hash, value, 0);
    }

    private static long value(long hash, @Nullable Object value, int depth) {
        if (value == null) {
            return mix(hash, 1);
        }
        if (value instanceof byte[] bytes) {
            return mix(mix(hash, 2), bytes, 0, bytes.length);
        }
        if (value instanceof String text) {
            return mix(mix(hash, 3), text);
        }
        if (value instanceof Double || value instanceof Float) {
            return mix(mix(hash, 4), Double.doubleToLongBits(((Number) value).doubleValue()));
        }
        if (value instanceof Long || value instanceof Integer || value instanceof Short || value instanceof Byte) {
            return mix(mix(hash, 5), ((Number) value).longValue());
        }
        if (value instanceof Boolean bool) {
            return mix(mix(hash, 6), bool ? 1 : 0);
        }
        if (value instanceof Enum<?> constant) {
            return mix(mix(hash, 7), constant.name());
        }
        return depth < MAX_DEPTH ? mixCollection(hash, value, depth + 1) : mix(hash, 8);
    }

    private static long mixCollection(long hash, Object value, int depth) {
        if (value instanceof List<?> list) {
            long mixed = mix(mix(hash, 9), list.size());
            for (Object element : list) {
                mixed = value(mixed, element, depth);
            }
            return mixed;
        }
        if (value instanceof Object[] array) {
            long mixed = mix(mix(hash, 10), array.length);
            for (Object element : array) {
                mixed = value(mixed, element, depth);
            }
            return mixed;
        }
        if (value instanceof Set<?> set) {
            // The order of the elements must not affect the hash: in a hash table it depends on how the table grew.
            long sum = 0;
            for (Object element : set) {
                sum += value(0, element, depth);
            }
            return mix(mix(mix(hash, 11), set.size()), sum);
        }
        if (value instanceof Map<?, ?> map) {
            long sum = 0;
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                sum += value(value(0, entry.getKey(), depth), entry.getValue(), depth);
            }
            return mix(mix(mix(hash, 12), map.size()), sum);
        }
        return mix(hash, 8);
    }

    /**
     * Mixes in the hash of the reply that directly represents a result, as {@link ExactlyOneReplyGuard} computes it when a
     * command table's handler writes that reply: numbers, text, bytes, and lists of these; {@code OK} for null.
     */
    static long reply(long hash, @Nullable Object value) {
        if (value == null) {
            return mix(mix(hash, ResultHash.SIMPLE), "OK");
        }
        if (value instanceof byte[] bytes) {
            return mix(mix(hash, ResultHash.BULK), bytes, 0, bytes.length);
        }
        if (value instanceof String text) {
            return reply(hash, text.getBytes(StandardCharsets.UTF_8));
        }
        if (value instanceof Double || value instanceof Float) {
            return mix(mix(hash, ResultHash.DECIMAL), Double.doubleToLongBits(((Number) value).doubleValue()));
        }
        if (value instanceof Number number) {
            return mix(mix(hash, ResultHash.INTEGER), number.longValue());
        }
        if (value instanceof Boolean bool) {
            return mix(mix(hash, ResultHash.BOOL), bool ? 1 : 0);
        }
        long mixed = hash;
        if (value instanceof List<?> list) {
            mixed = mix(mix(hash, ResultHash.ARRAY), list.size());
            for (Object element : list) {
                mixed = element instanceof List<?> ? mixed : reply(mixed, element);
            }
        }
        return mixed;
    }
}
