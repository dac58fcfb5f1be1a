package dev.huck.raft.testkit.storm.reload;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Gives the results of {@code Set.of} and {@code Map.of} another iteration order, as another JVM would.
 * {@link CallRewriter} makes reloaded classes call these methods. The order 0 is that of this JVM.
 */
public final class ReorderedCollections {
    private ReorderedCollections() {}

    public static <E> Set<E> reorder(Set<E> set, int order) {
        return set.size() < 2 ? set : new ImmutableSet<>(set, order);
    }

    public static <K, V> Map<K, V> reorder(Map<K, V> map, int order) {
        return map.size() < 2 ? map : new ImmutableMap<>(map, order);
    }

    /** Unlike a {@code LinkedHashSet}, this set does not claim to have a defined order. */
    private static final class ImmutableSet<E> extends AbstractSet<E> {
        private final Set<E> set;
        private final List<E> elements;

        ImmutableSet(Set<E> set, int order) {
            List<E> reordered = new ArrayList<>(set);
            Collections.rotate(reordered, order / 2);
            if (order % 2 == 1) {
                Collections.reverse(reordered);
            }
            this.set = set;
            this.elements = List.copyOf(reordered);
        }

        @Override
        public Iterator<E> iterator() {
            return elements.iterator();
        }

        @Override
        public int size() {
            return set.size();
        }

        @Override
        public boolean contains(Object element) {
            return set.contains(element);
        }
    }

    private static final class ImmutableMap<K, V> extends AbstractMap<K, V> {
        private final Map<K, V> map;
        private final Set<Entry<K, V>> entries;

        ImmutableMap(Map<K, V> map, int order) {
            this.map = map;
            this.entries = new ImmutableSet<>(map.entrySet(), order);
        }

        @Override
        public Set<Entry<K, V>> entrySet() {
            return entries;
        }

        @Override
        public @Nullable V get(Object key) {
            return map.get(key);
        }

        @Override
        public boolean containsKey(Object key) {
            return map.containsKey(key);
        }
    }
}
