package dev.huck.json;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The large collections of one snapshot whose elements are immutable, such as records of texts and numbers. Such elements need no
 * {@link RestoreHint}. So the trial restore gets only the first few, and the others are read back later, on another thread.
 */
final class LargeCollections {
    private static final int MIN_SIZE = 256;
    private static final int TRIED_AT_ONCE = 2;
    /** The JSON that is read back at once. A collection with more text is large, however few elements it has. */
    private static final int CHUNK_BYTES = 256 << 10;

    /** The content of a collection at the time of the snapshot; only a map has keys. */
    private static final class Content {
        final String pointer;
        final JavaType type;
        final @Nullable Object @Nullable [] keys;
        final @Nullable Object[] values;

        Content(String pointer, JavaType type, Object collection) {
            this.pointer = pointer;
            this.type = type;
            keys = collection instanceof Map<?, ?> map ? map.keySet().toArray() : null;
            values = (collection instanceof Map<?, ?> map ? map.values() : (Collection<?>) collection).toArray();
        }

        Object slice(int from, int length) {
            int to = Math.min(from + length, values.length);
            if (keys == null) {
                return new ArrayList<>(Arrays.asList(values).subList(from, to));
            }
            Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
            for (int i = from; i < to; i++) {
                map.put(keys[i], values[i]);
            }
            return map;
        }
    }

    private final IdentityHashMap<Object, Content> byCollection = new IdentityHashMap<>();
    private final List<Content> inOrder = new ArrayList<>();

    /** Whether a type is a collection or a map of immutable values. */
    static boolean hasImmutableElements(JavaType type) {
        return (type.isTypeOrSubTypeOf(Collection.class) || type.isTypeOrSubTypeOf(Map.class))
                && !type.isTypeOrSubTypeOf(EnumMap.class)
                && !type.isTypeOrSubTypeOf(EnumSet.class)
                && type.getContentType() != null
                && isImmutable(type.getContentType(), new HashSet<>())
                && (type.getKeyType() == null || isImmutable(type.getKeyType(), new HashSet<>()));
    }

    private static boolean isImmutable(JavaType type, Set<Class<?>> seen) {
        Class<?> raw = type.getRawClass();
        if (raw.isRecord()) {
            return !seen.add(raw)
                    || StoredNames.fields(raw).stream()
                            .allMatch(field -> isImmutable(ServiceTypes.typeOf(field, type), seen));
        }
        return raw == Optional.class ? isImmutable(type.containedTypeOrUnknown(0), seen) : ObjectGraph.isValue(raw);
    }

    /**
     * Returns what the trial gets in a collection's place.
     *
     * @param type null unless the collection is known to have immutable elements
     */
    Object shorten(Object collection, @Nullable JavaType type, Supplier<String> pointer) {
        Content content = byCollection.get(collection);
        if (content == null && type != null && ObjectTraits.isFromJdk(collection.getClass()) && isLarge(collection)) {
            content = new Content(pointer.get(), type, collection);
            byCollection.put(collection, content);
            inOrder.add(content);
        }
        return content == null ? collection : content.slice(0, TRIED_AT_ONCE);
    }

    private static boolean isLarge(Object collection) {
        Collection<?> values = collection instanceof Map<?, ?> map ? map.values() : (Collection<?>) collection;
        return values.size() >= MIN_SIZE
                || (values.size() > TRIED_AT_ONCE
                        && values.stream()
                                        .mapToLong(LargeCollections::textLength)
                                        .sum()
                                > CHUNK_BYTES);
    }

    private static long textLength(@Nullable Object value) {
        return value instanceof String || value instanceof Record
                ? value.toString().length()
                : 0;
    }

    boolean isEmpty() {
        return inOrder.isEmpty();
    }

    /**
     * Reads all elements back from their JSON. Any thread may call this, while the state changes.
     *
     * @throws IOException if an element would differ after a restore; the message names the field
     */
    void check(JsonMapper json, Class<?> stateClass) throws IOException {
        for (Content content : inOrder) {
            JavaType type = content.keys == null
                    ? json.getTypeFactory().constructCollectionType(ArrayList.class, content.type.getContentType())
                    : json.getTypeFactory()
                            .constructMapType(
                                    LinkedHashMap.class, content.type.getKeyType(), content.type.getContentType());
            ObjectWriter writer = json.writerFor(type);
            try {
                for (int from = 0, count = 1; from < content.values.length; ) {
                    byte[] written = writer.writeValueAsBytes(content.slice(from, count));
                    from += count;
                    count = written.length < CHUNK_BYTES ? Math.min(2 * count, MIN_SIZE) : Math.max(1, count / 2);
                    if (!Arrays.equals(written, writer.writeValueAsBytes(json.readValue(written, type)))) {
                        throw refusal(stateClass, content, "its content would change");
                    }
                }
            } catch (JsonProcessingException e) {
                throw refusal(stateClass, content, e.getOriginalMessage());
            }
        }
    }

    private static IOException refusal(Class<?> stateClass, Content content, String why) {
        return JsonRoundTripCheck.notReadable(
                stateClass.getSimpleName() + "." + content.pointer.split("/", 3)[1],
                why + " (in " + content.pointer + ")");
    }
}
