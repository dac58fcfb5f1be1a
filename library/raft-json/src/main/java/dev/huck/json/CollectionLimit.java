package dev.huck.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * Says that a collection is read-only or bounded. If a restore lost that, a write would succeed on one node and fail on the others. This
 * record is part of the snapshot format.
 *
 * @param type {@code List}, {@code Set} or {@code Map} for a read-only collection, or else the simple name of a queue's class
 * @param capacity null for a read-only collection
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record CollectionLimit(String type, @Nullable Integer capacity) {
    private static final List<Class<?>> READ_ONLY = List.of(List.class, Set.class, Map.class);
    private static final List<Class<?>> BOUNDED =
            List.of(ArrayBlockingQueue.class, LinkedBlockingQueue.class, LinkedBlockingDeque.class);

    /** Returns null if a collection has no such limit. */
    static @Nullable CollectionLimit of(Object collection) {
        Class<?> type = collection.getClass();
        if (collection instanceof BlockingQueue<?> queue && BOUNDED.contains(type)) {
            return new CollectionLimit(type.getSimpleName(), queue.size() + queue.remainingCapacity());
        } else if (!ObjectTraits.isReadOnly(type) || CollectionKind.isSorted(type)) {
            return null;
        }
        return new CollectionLimit(
                collection instanceof Map ? "Map" : collection instanceof Set ? "Set" : "List", null);
    }

    /** Whether a place of a declared class can hold such a collection. A later program may declare another class. */
    boolean fits(Class<?> declared) {
        return (capacity == null ? READ_ONLY : BOUNDED)
                .stream().anyMatch(each -> each.getSimpleName().equals(type) && declared.isAssignableFrom(each));
    }

    /** Returns a collection with this limit, and with the content of a map or a collection. */
    Object copy(Object content) {
        if (content instanceof Map<?, ?> entries) {
            return Collections.unmodifiableMap(new LinkedHashMap<>(entries));
        }
        Collection<?> elements = (Collection<?>) content;
        if (capacity == null) {
            return type.equals("Set")
                    ? Collections.unmodifiableSet(new LinkedHashSet<>(elements))
                    : elements.stream().toList();
        }
        Collection<Object> queue = switch (type) {
            case "ArrayBlockingQueue" -> new ArrayBlockingQueue<>(capacity);
            case "LinkedBlockingQueue" -> new LinkedBlockingQueue<>(capacity);
            default -> new LinkedBlockingDeque<>(capacity);
        };
        queue.addAll(elements);
        return queue;
    }
}
