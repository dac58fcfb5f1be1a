package dev.huck.json;

import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A table, or a range of it. */
final class TableView<K, V> extends AbstractMap<K, V> implements Table<K, V> {
    private final RowStore<K, V> store;
    private final KeyRange range;

    TableView(RowStore<K, V> store) {
        this(store, KeyRange.ALL);
    }

    private TableView(RowStore<K, V> store, KeyRange range) {
        this.store = store;
        this.range = range;
    }

    RowStore<K, V> store() {
        return store;
    }

    KeyRange range() {
        return range;
    }

    @Override
    public <I> Index<I, V> index(Function<? super V, ? extends @Nullable I> key) {
        return addIndex(row -> listOf(key.apply(row)), false);
    }

    @Override
    public <I> Index<I, V> uniqueIndex(Function<? super V, ? extends @Nullable I> key) {
        return addIndex(row -> listOf(key.apply(row)), true);
    }

    @Override
    public <I> Index<I, V> multiIndex(Function<? super V, ? extends Collection<? extends I>> keys) {
        return addIndex(row -> Objects.<Collection<?>>requireNonNullElse(keys.apply(row), List.of()), false);
    }

    private static List<?> listOf(@Nullable Object key) {
        return key == null ? List.of() : List.of(key);
    }

    private <I> Index<I, V> addIndex(Function<V, Collection<?>> keys, boolean isUnique) {
        if (!range.equals(KeyRange.ALL)) {
            throw new IllegalStateException(
                    "only a whole table has indexes: let the function return null for other rows");
        }
        return new IndexView<>(store.addIndex(keys, isUnique), KeyRange.ALL);
    }

    @Override
    public Page<V> page(Optional<String> cursor, int size) {
        return store.page(range, cursor, size);
    }

    @Override
    public int size() {
        return store.rows().size(range);
    }

    /** On disk, the size of a range costs a scan. */
    @Override
    public boolean isEmpty() {
        return range.equals(KeyRange.ALL)
                ? size() == 0
                : !store.rows().iterator(range).hasNext();
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return store.rows().containsKey(range, key);
    }

    @Override
    public @Nullable V get(@Nullable Object key) {
        return store.rows().get(range, key);
    }

    @Override
    public V getOrDefault(@Nullable Object key, V absent) {
        if (store.rows() != store) {
            return super.getOrDefault(key, absent); // A map may have null values.
        }
        V row = get(key);
        return row == null ? absent : row;
    }

    @Override
    public @Nullable V put(K key, V row) {
        return store.rows().put(range, key, row);
    }

    @Override
    public @Nullable V remove(@Nullable Object key) {
        return store.rows().remove(range, key);
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<K, V>> iterator() {
                return store.rows().iterator(range);
            }

            @Override
            public int size() {
                return TableView.this.size();
            }

            @Override
            public boolean isEmpty() {
                return TableView.this.isEmpty();
            }

            @Override
            public Spliterator<Entry<K, V>> spliterator() {
                return Spliterators.spliteratorUnknownSize(iterator(), Spliterator.ORDERED | Spliterator.DISTINCT);
            }
        };
    }

    @Override
    public Collection<V> values() {
        Collection<V> rows = super.values();
        return new AbstractCollection<>() {
            @Override
            public Iterator<V> iterator() {
                return rows.iterator();
            }

            @Override
            public int size() {
                return rows.size();
            }

            @Override
            public boolean isEmpty() {
                return TableView.this.isEmpty();
            }

            @Override
            public Spliterator<V> spliterator() {
                return Spliterators.spliteratorUnknownSize(iterator(), Spliterator.ORDERED);
            }
        };
    }

    @Override
    public NavigableSet<K> keySet() {
        return navigableKeySet();
    }

    @Override
    public NavigableSet<K> navigableKeySet() {
        return new NavigableKeySet<>(this);
    }

    @Override
    public NavigableSet<K> descendingKeySet() {
        return descendingMap().navigableKeySet();
    }

    @Override
    public Comparator<? super K> comparator() {
        Comparator<K> ascending = Comparator.comparing(store::encodeKey, Arrays::compareUnsigned);
        return range.isDescending() ? ascending.reversed() : ascending;
    }

    @Override
    public Table<K, V> descendingMap() {
        return new TableView<>(store, range.reversed());
    }

    @Override
    public Table<K, V> subMap(K fromKey, boolean fromInclusive, K toKey, boolean toInclusive) {
        if (comparator().compare(fromKey, toKey) > 0) {
            throw new IllegalArgumentException("the range begins after its end");
        }
        return new TableView<>(
                store,
                range.tail(bound(fromKey, fromInclusive), fromInclusive).head(bound(toKey, toInclusive), toInclusive));
    }

    @Override
    public Table<K, V> headMap(K toKey, boolean inclusive) {
        return new TableView<>(store, range.head(bound(toKey, inclusive), inclusive));
    }

    @Override
    public Table<K, V> tailMap(K fromKey, boolean inclusive) {
        return new TableView<>(store, range.tail(bound(fromKey, inclusive), inclusive));
    }

    private byte[] bound(K key, boolean inclusive) {
        byte[] encoded = store.encodeKey(key);
        if (!range.contains(encoded, !inclusive)) {
            throw new IllegalArgumentException("the key is outside this range of the table");
        }
        return encoded;
    }

    private @Nullable Entry<K, V> first(KeyRange part, boolean removes) {
        Iterator<Entry<K, V>> entries = store.rows().iterator(part);
        if (!entries.hasNext()) {
            return null;
        }
        Entry<K, V> first = new SimpleImmutableEntry<>(entries.next());
        if (removes) {
            entries.remove();
        }
        return first;
    }

    static <K> @Nullable K keyOf(@Nullable Entry<K, ?> entry) {
        return entry == null ? null : entry.getKey();
    }

    private static <K> K requireKey(@Nullable Entry<K, ?> entry) {
        if (entry == null) {
            throw new NoSuchElementException();
        }
        return entry.getKey();
    }

    @Override
    public @Nullable Entry<K, V> firstEntry() {
        return first(range, false);
    }

    @Override
    public @Nullable Entry<K, V> lastEntry() {
        return first(range.reversed(), false);
    }

    @Override
    public @Nullable Entry<K, V> pollFirstEntry() {
        return first(range, true);
    }

    @Override
    public @Nullable Entry<K, V> pollLastEntry() {
        return first(range.reversed(), true);
    }

    @Override
    public @Nullable Entry<K, V> ceilingEntry(K key) {
        return first(range.tail(store.encodeKey(key), true), false);
    }

    @Override
    public @Nullable Entry<K, V> higherEntry(K key) {
        return first(range.tail(store.encodeKey(key), false), false);
    }

    @Override
    public @Nullable Entry<K, V> floorEntry(K key) {
        return first(range.reversed().tail(store.encodeKey(key), true), false);
    }

    @Override
    public @Nullable Entry<K, V> lowerEntry(K key) {
        return first(range.reversed().tail(store.encodeKey(key), false), false);
    }

    @Override
    public K firstKey() {
        return requireKey(firstEntry());
    }

    @Override
    public K lastKey() {
        return requireKey(lastEntry());
    }

    @Override
    public @Nullable K ceilingKey(K key) {
        return keyOf(ceilingEntry(key));
    }

    @Override
    public @Nullable K higherKey(K key) {
        return keyOf(higherEntry(key));
    }

    @Override
    public @Nullable K floorKey(K key) {
        return keyOf(floorEntry(key));
    }

    @Override
    public @Nullable K lowerKey(K key) {
        return keyOf(lowerEntry(key));
    }
}
