package dev.huck.json;

import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Where a {@link TableView} finds its rows. The methods are those of a {@link Map}, limited to a range. */
interface Rows<K, V> {
    @Nullable
    V get(KeyRange range, @Nullable Object key);

    boolean containsKey(KeyRange range, @Nullable Object key);

    @Nullable
    V put(KeyRange range, K key, V row);

    @Nullable
    V remove(KeyRange range, @Nullable Object key);

    int size(KeyRange range);

    Iterator<Map.Entry<K, V>> iterator(KeyRange range);
}
