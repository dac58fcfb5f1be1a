package dev.huck.raft.api;

import java.lang.reflect.Array;
import java.math.BigInteger;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Writes Java objects as replies of the matching RESP type. */
final class ReplyValueWriter {
    private ReplyValueWriter() {}

    static void write(@Nullable Object value, Reply reply) {
        if (value == null) {
            reply.nil();
        } else if (value instanceof Boolean flag) {
            reply.bool(flag);
        } else if (value instanceof Double || value instanceof Float) {
            reply.decimal(((Number) value).doubleValue());
        } else if (isInteger(value)) {
            reply.integer(((Number) value).longValue());
        } else if (value instanceof byte[] bytes) {
            reply.bulk(bytes);
        } else if (value instanceof Optional<?> optional) {
            write(optional.orElse(null), reply);
        } else if (value instanceof Map<?, ?> map) {
            reply.map(map.size());
            map.forEach((key, element) -> {
                write(key, reply);
                write(element, reply);
            });
        } else if (value instanceof Collection<?> elements) {
            collection(elements, reply);
        } else if (value.getClass().isArray()) {
            List<@Nullable Object> elements = IntStream.range(0, Array.getLength(value))
                    .<@Nullable Object>mapToObj(index -> Array.get(value, index))
                    .toList();
            collection(elements, reply);
        } else {
            reply.text(value.toString());
        }
    }

    private static void collection(Collection<?> elements, Reply reply) {
        if (elements instanceof Set) {
            reply.set(elements.size());
        } else {
            reply.array(elements.size());
        }
        for (Object element : elements) {
            write(element, reply);
        }
    }

    private static boolean isInteger(Object value) {
        return value instanceof Long
                || value instanceof Integer
                || value instanceof Short
                || value instanceof Byte
                || (value instanceof BigInteger big && big.bitLength() < Long.SIZE);
    }
}
