package dev.huck.json;

import com.fasterxml.jackson.databind.JavaType;
import dev.huck.btree.CapturedTree;
import dev.huck.btree.ReadableTree;
import dev.huck.btree.WritableTree;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The rows of a table, as bytes in a tree. Keeps the table's indexes up to date. */
final class RowStore<K, V> extends TreeStore implements Rows<K, V> {
    private final List<IndexStore<V>> indexes = new ArrayList<>();

    /** Null unless the table was a map in an earlier program. */
    private final @Nullable Map<K, V> formerMap;

    private Rows<K, V> rows = this;
    private boolean isDropped;
    private BinaryCodec rowCodec = referencesCodec();

    /** The newest version that has added a part of the rows. */
    private int newestVersion = 1;

    /** What the constructor of the service has put in. */
    private List<Map.Entry<K, V>> initialRows = List.of();

    RowStore(@Nullable Map<K, V> formerMap) {
        // A state in JSON replaces a hash map too, so that all nodes iterate in the same order.
        this.formerMap = formerMap instanceof HashMap ? new LinkedHashMap<>(formerMap) : formerMap;
        useFormerMap(formerMap != null);
    }

    private RowStore(RowStore<K, V> live, List<CapturedTree> views, Map<TreeStore, TreeStore> copies) {
        super(live, views);
        formerMap = null;
        rowCodec = live.rowCodec;
        copies.put(live, this);
        live.indexes.forEach(index -> copies.put(index, new IndexStore<>(index, this, views)));
    }

    /** Captures this table and its indexes. Adds the views that must be released, and the capture of each store. */
    void capture(List<CapturedTree> views, Map<TreeStore, TreeStore> copies) {
        var unused = new RowStore<>(this, views, copies);
    }

    /** Stands in for the codec while the type of the rows is unknown. */
    private static BinaryCodec referencesCodec() {
        List<Object> all = new ArrayList<>();
        return BinaryCodec.of(
                Object.class,
                (row, out) -> {
                    out.writeLong(all.size());
                    all.add(row);
                },
                in -> all.get(in.readInt()));
    }

    /** Gives this table its field's name and types. It is empty until {@link #reset}. */
    void bind(String name, JavaType keyType, JavaType rowType, Transaction transaction) {
        List<Map.Entry<K, V>> initial = new ArrayList<>();
        iterator(KeyRange.ALL).forEachRemaining(initial::add);
        initialRows = initial;
        bind(name, keyType, transaction);
        rowCodec = BinaryCodecs.forRow(rowType);
        newestVersion = ServiceTypes.check(rowType);
    }

    /** Removes all rows, outside a transaction. */
    void clear() {
        liveTree().clear();
        indexes.forEach(index -> index.liveTree().clear());
    }

    /** Removes all rows for good. */
    void drop() {
        clear();
        isDropped = true;
    }

    /** Returns to the rows of a new service. */
    void reset() {
        clear();
        initialRows.forEach(entry -> store(encodeKey(entry.getKey(), version()), entry.getValue()));
    }

    Rows<K, V> rows() {
        return rows;
    }

    @Nullable
    Map<K, V> formerMap() {
        return formerMap;
    }

    void useFormerMap(boolean isUsed) {
        rows = isUsed ? new FormerMapRows<>(Objects.requireNonNull(formerMap), this::decodeKey) : this;
    }

    List<IndexStore<V>> indexes() {
        return indexes;
    }

    IndexStore<V> addIndex(Function<? super V, ? extends Collection<?>> keys, boolean isUnique) {
        if (transaction() != null || !(tree() instanceof WritableTree)) {
            throw new IllegalStateException("an index must be created with the service, in a final field");
        }
        IndexStore<V> index = new IndexStore<>(this, keys, isUnique);
        indexes.add(index);
        tree().stream(new byte[0], null).forEach(row -> index.add(row.key(), decodeRow(row.value())));
        return index;
    }

    int version() {
        Transaction transaction = transaction();
        return transaction == null ? Integer.MAX_VALUE : transaction.version();
    }

    @SuppressWarnings("unchecked") // The codec was built for the field's type.
    K decodeKey(byte[] key) {
        return (K) Objects.requireNonNull(keyCodec().read(new ByteReader(key)));
    }

    @SuppressWarnings("unchecked") // The codec was built for the field's type.
    V decodeRow(byte[] row) {
        return (V) Objects.requireNonNull(rowCodec.read(new ByteReader(row)));
    }

    private @Nullable V decodeIfPresent(byte @Nullable [] row) {
        return row == null ? null : decodeRow(row);
    }

    private byte @Nullable [] find(KeyRange range, @Nullable Object key) {
        byte[] encoded = encodeKey(key);
        return range.contains(encoded, false) ? read(KeyRange.of(encoded)).get(encoded) : null;
    }

    @Override
    public @Nullable V get(KeyRange range, @Nullable Object key) {
        return decodeIfPresent(find(range, key));
    }

    @Override
    public boolean containsKey(KeyRange range, @Nullable Object key) {
        return find(range, key) != null;
    }

    @Override
    public @Nullable V put(KeyRange range, K key, V row) {
        requireWritable();
        byte[] encoded = encodeKey(key, version());
        if (!range.contains(encoded, false)) {
            throw new IllegalArgumentException("the key is outside this range of the table");
        }
        read(KeyRange.of(encoded));
        return store(encoded, Objects.requireNonNull(row, "a row can't be null"));
    }

    private void requireWritable() {
        liveTree();
        Transaction transaction = transaction();
        if (transaction != null && !transaction.isWriting()) {
            throw new IllegalStateException("only a @Write can change the table " + name());
        } else if (isDropped) {
            throw new IllegalStateException("the table " + name() + " is retired");
        } else if (transaction != null) {
            transaction.requireRoom();
        }
    }

    /** Changes nothing if it throws an exception, which the service may catch. */
    @Nullable
    V store(byte[] key, V row) {
        byte[] encoded = rowCodec.encode(row, version());
        if (indexes.isEmpty()) {
            onChange(key);
            count((long) key.length + encoded.length);
            return decodeIfPresent(liveTree().getAndPut(key, encoded));
        }
        V old = decodeIfPresent(tree().get(key));
        // The stored row lacks the components of later versions.
        change(key, old, version() < newestVersion ? decodeRow(encoded) : row);
        count((long) key.length + encoded.length);
        liveTree().getAndPut(key, encoded);
        return old;
    }

    private void change(byte[] key, @Nullable V old, @Nullable V row) {
        List<Runnable> changes = new ArrayList<>(indexes.size());
        for (IndexStore<V> index : indexes) {
            changes.add(index.prepareChange(key, old, row));
        }
        changes.forEach(Runnable::run);
        onChange(key);
    }

    @Override
    public @Nullable V remove(KeyRange range, @Nullable Object key) {
        requireWritable();
        byte[] encoded = encodeKey(key);
        return range.contains(encoded, false) ? delete(encoded) : null;
    }

    private @Nullable V delete(byte[] key) {
        V old = decodeIfPresent(read(KeyRange.of(key)).get(key));
        if (old != null) {
            change(key, old, null);
            count(key.length);
            liveTree().remove(key);
        }
        return old;
    }

    @Override
    public int size(KeyRange range) {
        return range.sizeIn(read(range));
    }

    @Override
    public Iterator<Map.Entry<K, V>> iterator(KeyRange range) {
        Iterator<ReadableTree.Entry> entries = range.iterator(read(range));
        return new Iterator<>() {
            private byte @Nullable [] last;

            @Override
            public boolean hasNext() {
                return entries.hasNext();
            }

            @Override
            public Map.Entry<K, V> next() {
                ReadableTree.Entry entry = entries.next();
                last = entry.key();
                return new Row(decodeKey(entry.key()), decodeRow(entry.value()));
            }

            @Override
            public void remove() {
                if (last == null) {
                    throw new IllegalStateException("there is no row to remove");
                }
                requireWritable();
                delete(last);
                last = null;
            }
        };
    }

    Page<V> page(KeyRange range, Optional<String> cursor, int size) {
        if (rows != this) {
            throw new IllegalStateException("a table that was a map has no pages until its version is in use");
        }
        return range.page(read(range), cursor, size, entry -> decodeRow(entry.value()));
    }

    /** An entry that writes through to the table. */
    @SuppressWarnings("serial") // never serialized
    private final class Row extends AbstractMap.SimpleEntry<K, V> {
        Row(K key, V row) {
            super(key, row);
        }

        @Override
        public V setValue(V row) {
            put(KeyRange.ALL, getKey(), row);
            return super.setValue(row);
        }
    }
}
