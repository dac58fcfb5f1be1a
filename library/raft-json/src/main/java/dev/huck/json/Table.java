package dev.huck.json;

import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map in a {@linkplain Machines#of typed service}, in the heap or
 * {@linkplain dev.huck.raft.api.Options#tableStore on disk}:
 *
 * <pre>{@code
 * private final Table<Long, Order> orders = Table.create();
 * private final Index<String, Order> byCustomer = orders.index(Order::customer);
 * }</pre>
 *
 * <p>In a class with a table, each write is a transaction: if it throws an exception, nothing has happened. Reads run on other
 * threads, and each sees one version of all tables and fields. Snapshots make no call wait.
 *
 * <p>A table stores a copy of each key and row, and returns a new copy each time, whose collections are unmodifiable. So change a row by
 * {@link #put}. Neither keys nor rows may be null. Only a write or the constructor may change a table, also while it iterates over that
 * table. A write that changes more than 32 MiB of rows, index entries and timers is undone.
 *
 * <p>The size of a range takes logarithmic time in the heap. On disk it reads the whole range, so prefer {@link #isEmpty} where that is
 * enough. The size of a whole table takes constant time.
 *
 * @param <K> a number, {@code String}, {@code UUID}, enum or time, in its natural order; or a record of those, which is ordered by its
 *     components, with null first
 * @param <V> any type that a parameter may have
 */
public sealed interface Table<K, V> extends NavigableMap<K, V> permits TableView {
    /**
     * Creates an empty table, for a final field of a service's class.
     *
     * @param <K> the keys
     * @param <V> the rows
     * @return the table
     */
    static <K, V> Table<K, V> create() {
        return new TableView<>(new RowStore<>(null));
    }

    /**
     * Creates a table for a field that was a {@code Map} in the previous program. Mark the field {@link dev.huck.raft.api.Since}. Until
     * that version is in use, the table behaves and is saved as the map. Then the nodes move the entries into the table.
     *
     * @param map what the previous program has assigned to the field
     * @param <K> the keys
     * @param <V> the rows
     * @return the table
     */
    static <K, V> Table<K, V> from(Map<K, V> map) {
        return new TableView<>(new RowStore<>(map));
    }

    /**
     * Creates an index, for a final field of the service's class. The table keeps the index up to date.
     *
     * @param key computes a row's key from that row alone; null leaves the row out
     * @param <I> a type that a table's key may have
     * @return the index
     */
    <I> Index<I, V> index(Function<? super V, ? extends @Nullable I> key);

    /**
     * Like {@link #index}, but no two rows may have the same key. A {@link #put} that would break this rule changes nothing, and throws a
     * {@link dev.huck.raft.api.CommandException} with the code {@code DUPLICATE}.
     *
     * @param key computes a row's key from that row alone; null leaves the row out
     * @param <I> a type that a table's key may have
     * @return the index
     */
    <I> Index<I, V> uniqueIndex(Function<? super V, ? extends @Nullable I> key);

    /**
     * Like {@link #index}, for rows with any number of keys, such as tags.
     *
     * @param keys computes a row's keys from that row alone
     * @param <I> a type that a table's key may have
     * @return the index, which has a row once for each of its keys
     */
    <I> Index<I, V> multiIndex(Function<? super V, ? extends Collection<? extends I>> keys);

    /**
     * Returns some rows of this table or range, in its order.
     *
     * @param cursor empty for the first page, and otherwise the {@link Page#next} of the previous page, from any node
     * @param size the greatest number of rows, at least 1
     * @return the page
     * @throws dev.huck.raft.api.CommandException if the cursor or the size is invalid
     */
    Page<V> page(Optional<String> cursor, int size);

    @Override
    Table<K, V> descendingMap();

    @Override
    Table<K, V> subMap(K fromKey, boolean fromInclusive, K toKey, boolean toInclusive);

    @Override
    Table<K, V> headMap(K toKey, boolean inclusive);

    @Override
    Table<K, V> tailMap(K fromKey, boolean inclusive);

    @Override
    default Table<K, V> subMap(K fromKey, K toKey) {
        return subMap(fromKey, true, toKey, false);
    }

    @Override
    default Table<K, V> headMap(K toKey) {
        return headMap(toKey, false);
    }

    @Override
    default Table<K, V> tailMap(K fromKey) {
        return tailMap(fromKey, true);
    }
}
