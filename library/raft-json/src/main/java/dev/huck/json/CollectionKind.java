package dev.huck.json;

import com.fasterxml.jackson.databind.JavaType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.PriorityBlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * How a collection or map treats the elements that are added to it. Classes that behave alike, such as
 * {@code ArrayList} and {@code Vector}, are of one kind.
 *
 * @param name the simple name of a JDK type, or the full name of the application's own collection class
 * @param comparator the name of a comparator of the JDK, or else the comparator's class; null for the natural order
 */
record CollectionKind(String name, @Nullable String comparator) {
    static final String NO_LIFO_VIEW =
            "a queue of Collections.asLifoQueue would change its order: use a Deque, with push and pop";

    private static final String ACCESS_ORDERED = "AccessOrderedMap";

    private static final List<Class<?>> SORTED = List.of(
            ConcurrentSkipListMap.class,
            ConcurrentSkipListSet.class,
            SortedMap.class,
            SortedSet.class,
            PriorityBlockingQueue.class,
            PriorityQueue.class);

    private static final List<Class<?>> UNSORTED =
            List.of(EnumMap.class, EnumSet.class, Map.class, Set.class, ArrayDeque.class, Queue.class);

    private static final Map<String, Comparator<?>> NAMED_COMPARATORS = Map.of(
            "natural", Comparator.<String>naturalOrder(),
            "reverse", Comparator.<String>reverseOrder(),
            "caseInsensitive", String.CASE_INSENSITIVE_ORDER);

    private static final ClassValue<CollectionKind> BY_CLASS = new ClassValue<>() {
        @Override
        protected CollectionKind computeValue(Class<?> type) {
            return classify(type);
        }
    };

    /** Returns the kind of a new collection of a class. */
    static CollectionKind ofClass(Class<?> type) {
        return BY_CLASS.get(type);
    }

    private static CollectionKind classify(Class<?> type) {
        Class<?> named = ObjectTraits.classOf(type);
        if (!ObjectTraits.isFromJdk(named) && ObjectTraits.declaresMethods(named) && !ObjectTraits.isReadOnly(named)) {
            return new CollectionKind(named.getName(), null);
        }
        for (List<Class<?>> kinds : List.of(SORTED, UNSORTED)) {
            for (Class<?> kind : kinds) {
                if (kind.isAssignableFrom(type)) {
                    return new CollectionKind(kind.getSimpleName(), null);
                }
            }
        }
        return new CollectionKind("List", null);
    }

    static CollectionKind of(Object collection) {
        if (collection.getClass() == LinkedHashMap.class && isAccessOrdered((LinkedHashMap<?, ?>) collection)) {
            return new CollectionKind(ACCESS_ORDERED, null);
        }
        Comparator<?> comparator = comparatorOf(collection);
        return new CollectionKind(ofClass(collection.getClass()).name, comparator == null ? null : nameOf(comparator));
    }

    static boolean isLifoView(Object value) {
        return value.getClass().getName().equals("java.util.Collections$AsLIFOQueue");
    }

    static boolean isSorted(Class<?> type) {
        return SORTED.stream().anyMatch(sorted -> sorted.isAssignableFrom(type));
    }

    /** Tries an access, because {@code LinkedHashMap} does not reveal its mode. The map keeps its order. */
    @SuppressWarnings("ReferenceEquality")
    private static boolean isAccessOrdered(LinkedHashMap<?, ?> map) {
        if (map.size() < 2) {
            return isCloneAccessOrdered(map);
        }
        Object eldest = map.keySet().iterator().next();
        access(map, eldest);
        if (map.keySet().iterator().next() == eldest) {
            return false;
        }
        new ArrayList<>(map.keySet()).subList(0, map.size() - 1).forEach(key -> access(map, key));
        return true;
    }

    @SuppressWarnings("ReturnValueIgnored") // only the effect on the order is needed
    private static void access(LinkedHashMap<?, ?> map, @Nullable Object key) {
        map.get(key);
    }

    @SuppressWarnings("unchecked") // the clone is emptied first
    private static boolean isCloneAccessOrdered(LinkedHashMap<?, ?> map) {
        Map<Integer, Integer> probe = (Map<Integer, Integer>) map.clone();
        probe.clear();
        List.of(1, 2, 1).forEach(key -> probe.put(key, key));
        return probe.keySet().iterator().next() == 2;
    }

    private static String nameOf(Comparator<?> comparator) {
        for (Map.Entry<String, Comparator<?>> named : NAMED_COMPARATORS.entrySet()) {
            if (named.getValue().equals(comparator)) {
                return named.getKey();
            }
        }
        return comparator.getClass().getName();
    }

    static @Nullable Comparator<?> comparatorOf(Object collection) {
        if (collection instanceof SortedMap<?, ?> map) {
            return map.comparator();
        }
        if (collection instanceof SortedSet<?> set) {
            return set.comparator();
        }
        if (collection instanceof PriorityQueue<?> queue) {
            return queue.comparator();
        }
        return collection instanceof PriorityBlockingQueue<?> queue ? queue.comparator() : null;
    }

    /** Creates an empty collection of this kind. Returns null if that needs the application's code. */
    @Nullable
    Object create(JavaType declared) {
        if (comparator == null) {
            return create(declared, null);
        }
        return NAMED_COMPARATORS.containsKey(comparator) ? create(declared, NAMED_COMPARATORS.get(comparator)) : null;
    }

    /** Creates an empty collection of this kind with the given comparator. */
    // The element types are known only at run time, and only LinkedList can stand for every other queue.
    @SuppressWarnings({"unchecked", "rawtypes", "JdkObsolete"})
    @Nullable
    Object create(JavaType declared, @Nullable Comparator order) {
        Class key = (declared.isMapLikeType() ? declared.getKeyType() : declared.getContentType()).getRawClass();
        return switch (name) {
            case "ConcurrentSkipListMap" -> new ConcurrentSkipListMap<>(order);
            case "ConcurrentSkipListSet" -> new ConcurrentSkipListSet<>(order);
            case "SortedMap" -> new TreeMap<>(order);
            case "SortedSet" -> new TreeSet<>(order);
            case "PriorityBlockingQueue" -> new PriorityBlockingQueue<>(1, order);
            case "PriorityQueue" -> new PriorityQueue<>(order);
            case "EnumMap" -> key.isEnum() ? new EnumMap<>(key) : null;
            case "EnumSet" -> key.isEnum() ? EnumSet.noneOf(key) : null;
            case ACCESS_ORDERED -> new LinkedHashMap<>(16, 0.75f, true);
            case "Map" -> new LinkedHashMap<>();
            case "Set" -> new LinkedHashSet<>();
            case "ArrayDeque" -> new ArrayDeque<>();
            case "Queue" -> new LinkedList<>();
            case "List" -> new ArrayList<>();
            default -> null;
        };
    }

    /**
     * Replaces a collection's content. A priority queue that is filled in its own iteration order gets the same heap,
     * so equal elements leave it in the same order.
     *
     * @return false if the collection can't be changed
     * @throws IllegalArgumentException if the collection does not take all of the content
     */
    @SuppressWarnings("unchecked") // both collections belong to the same place in the state
    static boolean refill(Object collection, Object content) {
        try {
            if (collection instanceof Map<?, ?> map && content instanceof Map<?, ?> entries) {
                map.clear();
                ((Map<Object, Object>) map).putAll(entries);
                requireSize(map, entries.size());
                return true;
            }
            if (collection instanceof Collection<?> target && content instanceof Collection<?> elements) {
                target.clear();
                ((Collection<Object>) target).addAll(elements);
                requireSize(target, elements.size());
                return true;
            }
            return false;
        } catch (UnsupportedOperationException e) {
            return false;
        }
    }

    /** Throws {@link IllegalArgumentException} if a collection or map has lost some of the elements that were saved. */
    static void requireSize(Object collection, int saved) {
        int size = collection instanceof Map<?, ?> map ? map.size() : ((Collection<?>) collection).size();
        if (size < saved) {
            throw new IllegalArgumentException("only " + size + " of its " + saved + " elements would remain");
        }
    }
}
