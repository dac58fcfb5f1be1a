package dev.huck.json;

import com.fasterxml.jackson.core.ObjectCodec;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializerProvider;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArraySet;
import org.jspecify.annotations.Nullable;

/**
 * Makes the iteration order of sets and maps deterministic. A hash table's order depends on how large the table once
 * was, and for enum keys on the JVM, so a restored node could not reproduce it.
 */
final class DeterministicIterationOrder {
    private static final List<Class<?>> HASHED = List.of(
            HashMap.class,
            HashSet.class,
            Hashtable.class,
            ConcurrentMap.class,
            ConcurrentHashMap.KeySetView.class,
            IdentityHashMap.class,
            WeakHashMap.class);

    private static final List<Class<?>> ORDERED =
            List.of(LinkedHashMap.class, LinkedHashSet.class, SortedMap.class, SortedSet.class);

    /** Objects of different classes, such as records without components, may have the same text. */
    private static final Comparator<KeyedElement> BY_TEXT = Comparator.comparing(KeyedElement::text)
            .thenComparing(keyed ->
                    className(keyed.element() instanceof Map.Entry<?, ?> entry ? entry.getKey() : keyed.element()));

    private record KeyedElement(String text, Object element) {}

    private record SortedCopies(IdentityHashMap<Object, Object> byOriginal) {}

    private DeterministicIterationOrder() {}

    private static String className(@Nullable Object value) {
        return value == null ? "" : StoredNames.binaryName(value.getClass());
    }

    /** Whether the iteration order of a collection class depends on hash codes. */
    static boolean isHashed(Class<?> type) {
        return HASHED.stream().anyMatch(hashed -> hashed.isAssignableFrom(type))
                && ORDERED.stream().noneMatch(kept -> kept.isAssignableFrom(type));
    }

    /** Whether a collection or map has a defined iteration order. Also works for views and unmodifiable wrappers. */
    static boolean isOrdered(Object container) {
        if (container instanceof Map<?, ?> map) {
            return map instanceof EnumMap || isOrdered(map.keySet());
        }
        return !(container instanceof Set<?> set)
                || set instanceof EnumSet
                || set instanceof CopyOnWriteArraySet
                || set.spliterator().hasCharacteristics(Spliterator.ORDERED)
                || isFromKotlinBuilder(set);
    }

    /** Kotlin's buildSet and buildMap keep the order of insertion, but their spliterators do not say so. */
    private static boolean isFromKotlinBuilder(Object container) {
        Object set = container instanceof Map<?, ?> map ? map.keySet() : container;
        return set.getClass().getName().startsWith("kotlin.collections.builders.");
    }

    /**
     * Returns a copy of an unordered set or map, sorted by the JSON text of its elements or keys. Returns ordered
     * containers unchanged.
     *
     * @param isState false for arguments and results. There, released builds sort the collections of Kotlin's builders,
     *     and their logs must replay to the same results and timers
     */
    static Object sorted(ObjectCodec codec, SerializerProvider provider, Object container, boolean isState)
            throws IOException {
        if (isOrdered(container) && (isState || !isFromKotlinBuilder(container))) {
            return container;
        }
        // Sorting writes the elements. Without the copies, each level of nested sets would double the time.
        SortedCopies copies = (SortedCopies) provider.getAttribute(SortedCopies.class);
        if (copies == null) {
            copies = new SortedCopies(new IdentityHashMap<>());
            provider.setAttribute(SortedCopies.class, copies);
        }
        Object copy = copies.byOriginal().get(container);
        if (copy == null) {
            copy = sort(((ObjectMapper) codec).writer().withAttribute(SortedCopies.class, copies), container);
            copies.byOriginal().put(container, copy);
        }
        return copy;
    }

    private static Object sort(ObjectWriter json, Object container) throws IOException {
        List<KeyedElement> all = new ArrayList<>();
        if (container instanceof Map<?, ?> map) {
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                all.add(new KeyedElement(json.writeValueAsString(Collections.singletonMap(entry.getKey(), 0)), entry));
            }
            all.sort(BY_TEXT);
            Map<Object, Object> sorted = new LinkedHashMap<>();
            for (KeyedElement keyed : all) {
                Map.Entry<?, ?> entry = (Map.Entry<?, ?>) keyed.element();
                sorted.put(entry.getKey(), entry.getValue());
            }
            return sorted;
        }
        for (Object element : (Collection<?>) container) {
            all.add(new KeyedElement(json.writeValueAsString(element), element));
        }
        all.sort(BY_TEXT);
        Set<Object> sorted = new LinkedHashSet<>();
        all.forEach(keyed -> sorted.add(keyed.element()));
        return sorted;
    }
}
