package dev.huck.json;

import java.util.Collection;
import java.util.Optional;

/**
 * The rows of a {@link Table} in the order of another key, or a range of those rows. Rows with the same key are in the table's order.
 *
 * <pre>{@code
 * List<Order> newest = byCustomer.get("anna").reversed().stream().limit(50).toList();
 * int overdue = byDeadline.to(now, false).size();
 * }</pre>
 *
 * <p>An index is a live view that can't be changed itself. The {@link #size} of a range takes logarithmic time in the heap. On disk it
 * reads the whole range, so prefer {@link #isEmpty} where that is enough. The size of a whole index takes constant time.
 *
 * @param <I> the keys
 * @param <V> the rows
 */
public sealed interface Index<I, V> extends Collection<V> permits IndexView {
    /**
     * Returns the rows that have a key.
     *
     * @param key the key
     * @return a range, which may be empty
     */
    Index<I, V> get(I key);

    /**
     * Returns the rows without those that have smaller keys.
     *
     * @param key the lower bound, also in a {@linkplain #reversed reversed} index
     * @param inclusive whether the rows with that very key belong to the range
     * @return a range
     */
    Index<I, V> from(I key, boolean inclusive);

    /**
     * Returns the rows without those that have greater keys.
     *
     * @param key the upper bound, also in a {@linkplain #reversed reversed} index
     * @param inclusive whether the rows with that very key belong to the range
     * @return a range
     */
    Index<I, V> to(I key, boolean inclusive);

    /**
     * Returns the same rows in the opposite order.
     *
     * @return a view
     */
    Index<I, V> reversed();

    /**
     * Returns the first row.
     *
     * @return empty if there is none
     */
    Optional<V> first();

    /**
     * Returns some of the rows, as {@link Table#page} does.
     *
     * @param cursor empty for the first page, and otherwise the {@link Page#next} of the previous page
     * @param size the greatest number of rows, at least 1
     * @return the page
     */
    Page<V> page(Optional<String> cursor, int size);
}
