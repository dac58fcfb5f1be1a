package dev.huck.json;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Recognises sublists, and the range views and descending views of sorted collections. The JDK reveals neither their
 * bounds nor what they are views of, so a view counts as shared with the state whenever its elements allow that.
 */
@SuppressWarnings("ReferenceEquality")
final class RangeViewDetector {
    private enum Kind {
        /** One of the wrappers in {@link Collections}. */
        WRAPPER("Collections\\$(Unmodifiable|Synchronized|Checked)"),
        SUBLIST("(?<!ImmutableCollections)\\$\\w*SubList$"),
        /** The values of a range of a {@code TreeMap} have this class, and so do those of {@code Map.of}. */
        ABSTRACT_MAP_VIEW("AbstractMap\\$\\d"),
        MAP_VIEW("KeySet|Values|EntrySet"),
        OTHER("");

        private final String className;

        Kind(String className) {
            this.className = className;
        }
    }

    private static final ClassValue<Kind> KINDS = new ClassValue<>() {
        @Override
        protected Kind computeValue(Class<?> type) {
            for (Kind kind : ObjectTraits.isFromJdk(type) ? Kind.values() : new Kind[0]) {
                if (Pattern.compile(kind.className).matcher(type.getName()).find()) {
                    return kind;
                }
            }
            return Kind.OTHER;
        }
    };

    /** The collections of the state, without their wrappers. */
    private final IdentityHashMap<Object, Object> unwrapped = new IdentityHashMap<>();

    private final Set<Object> sharedSubLists = Collections.newSetFromMap(new IdentityHashMap<>());

    /** Takes all objects of a state. */
    RangeViewDetector(Collection<Object> objects) {
        objects.stream().filter(ObjectTraits::isCollection).forEach(each -> unwrapped.put(each, unwrap(each)));
        findSharedSubLists();
    }

    private static Kind kind(Object object) {
        return KINDS.get(object.getClass());
    }

    private static Object unwrap(Object collection) {
        SerialForm form = kind(collection) == Kind.WRAPPER ? SerialForm.of(collection) : null;
        return form == null
                ? collection
                : form.references().stream()
                        .filter(backing -> backing != collection && ObjectTraits.isCollection(backing))
                        .findFirst()
                        .map(RangeViewDetector::unwrap)
                        .orElse(collection);
    }

    /** A sublist of a list that the state does not hold, as after {@code list = list.subList(1, n)}, is harmless. */
    boolean isSharedSubList(Object object) {
        return sharedSubLists.contains(unwrapped.get(object));
    }

    private void findSharedSubLists() {
        if (unwrapped.values().stream().noneMatch(each -> kind(each) == Kind.SUBLIST)) {
            return;
        }
        IdentityHashMap<Object, @Nullable Object[]> lists = new IdentityHashMap<>();
        for (Object each : unwrapped.values()) {
            if (each instanceof List<?> list && ObjectTraits.hasIdentity(list)) {
                lists.put(list, list.toArray());
            }
        }
        boolean hasWholeList = lists.keySet().stream().anyMatch(list -> kind(list) != Kind.SUBLIST);
        IdentityHashMap<@Nullable Object, List<Object>> byFirstElement = new IdentityHashMap<>();
        lists.forEach((list, elements) -> {
            if (kind(list) == Kind.SUBLIST && elements.length > 0) {
                byFirstElement
                        .computeIfAbsent(elements[0], first -> new ArrayList<>())
                        .add(list);
            } else if (kind(list) == Kind.SUBLIST && hasWholeList) {
                sharedSubLists.add(list);
            }
        });
        lists.forEach((list, elements) -> {
            for (int start = 0; start < elements.length; start++) {
                for (Object view : byFirstElement.getOrDefault(elements[start], List.of())) {
                    if (view != list && continuesAt(list, elements, start, (List<?>) view)) {
                        sharedSubLists.add(view);
                    }
                }
            }
        });
    }

    /** Whether a list has the very elements of a view, from a position on. Two sublists may also overlap in part. */
    private static boolean continuesAt(Object list, @Nullable Object[] elements, int start, List<?> view) {
        int position = start;
        for (Object element : view) {
            if (position == elements.length) {
                return kind(list) == Kind.SUBLIST;
            }
            if (elements[position++] != element) {
                return false;
            }
        }
        return true;
    }

    /** A range is never harmless, because it refuses elements outside its bounds, and a copy would accept them. */
    boolean isSortedView(Object object) {
        Object inner = unwrapped.get(object);
        if (inner == null || !ObjectTraits.isFromJdk(inner.getClass())) {
            return false;
        }
        if (kind(inner) == Kind.ABSTRACT_MAP_VIEW) {
            return supportsRemoval((Collection<?>) inner);
        }
        if (!(inner instanceof SortedSet || inner instanceof SortedMap || kind(inner) == Kind.MAP_VIEW)) {
            return false;
        }
        // A range of a TreeSet is a TreeSet too, so only its iterator tells.
        Collection<?> elements = inner instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) inner;
        if (!elements.iterator().getClass().getName().contains("SubMap")) {
            return false;
        }
        boolean isDescendingWithoutBounds =
                elements.spliterator().getClass().getName().endsWith("$DescendingKeySpliterator");
        if (isDescendingWithoutBounds && inner instanceof TreeSet<?> set) {
            return unwrapped.values().stream()
                    .anyMatch(other -> other instanceof TreeSet<?> ascending && isReverseOf(set, ascending));
        }
        // CollectionViewDetector knows whether the state holds the map behind a descending map.
        return !(isDescendingWithoutBounds && inner instanceof Map);
    }

    private static boolean isReverseOf(SortedSet<?> descending, SortedSet<?> ascending) {
        return descending.size() == ascending.size()
                && Collections.reverseOrder(ascending.comparator()).equals(descending.comparator())
                && (descending.isEmpty() || descending.first() == ascending.last());
    }

    /** Changes nothing, because an iterator has no element to remove before its first step. */
    private static boolean supportsRemoval(Collection<?> view) {
        try {
            view.iterator().remove();
            return true;
        } catch (IllegalStateException e) {
            return true;
        } catch (UnsupportedOperationException e) {
            return false;
        }
    }
}
