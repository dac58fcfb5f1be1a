package dev.huck.json;

import dev.huck.btree.ReadableTree;
import java.util.AbstractCollection;
import java.util.Iterator;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;

/** A range of an index. */
final class IndexView<I, V> extends AbstractCollection<V> implements Index<I, V> {
    private final IndexStore<V> store;
    private final KeyRange range;

    IndexView(IndexStore<V> store, KeyRange range) {
        this.store = store;
        this.range = range;
    }

    IndexStore<V> store() {
        return store;
    }

    KeyRange range() {
        return range;
    }

    @Override
    public Index<I, V> get(I key) {
        byte[] encoded = store.encodeKey(key);
        return new IndexView<>(store, range.above(encoded, true).below(encoded, true));
    }

    @Override
    public Index<I, V> from(I key, boolean inclusive) {
        return new IndexView<>(store, range.above(store.encodeKey(key), inclusive));
    }

    @Override
    public Index<I, V> to(I key, boolean inclusive) {
        return new IndexView<>(store, range.below(store.encodeKey(key), inclusive));
    }

    @Override
    public Index<I, V> reversed() {
        return new IndexView<>(store, range.reversed());
    }

    @Override
    public Optional<V> first() {
        Iterator<V> rows = iterator();
        return rows.hasNext() ? Optional.of(rows.next()) : Optional.empty();
    }

    @Override
    public Page<V> page(Optional<String> cursor, int size) {
        return range.page(store.read(range), cursor, size, store::rowOf);
    }

    @Override
    public int size() {
        return range.sizeIn(store.read(range));
    }

    @Override
    public boolean isEmpty() {
        return !iterator().hasNext();
    }

    @Override
    public Iterator<V> iterator() {
        Iterator<ReadableTree.Entry> entries = range.iterator(store.read(range));
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return entries.hasNext();
            }

            @Override
            public V next() {
                return store.rowOf(entries.next());
            }
        };
    }

    /** It has no size, because a stream may change the table. */
    @Override
    public Spliterator<V> spliterator() {
        return Spliterators.spliteratorUnknownSize(iterator(), Spliterator.ORDERED | Spliterator.NONNULL);
    }
}
