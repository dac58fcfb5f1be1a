package dev.huck.json;

import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The rows of a table that is still the {@linkplain Table#from map} of the previous program. */
record FormerMapRows<K, V>(Map<K, V> map, Function<byte[], K> keyDecoder) implements Rows<K, V> {
    private Map<K, V> within(KeyRange range) {
        byte[] low = range.low();
        byte[] high = range.high();
        if (low == null && high == null && !range.isDescending()) {
            return map;
        }
        if (!(map instanceof NavigableMap<K, V> sorted)) {
            throw new IllegalStateException(
                    "a table that was an unsorted map has no order until its version is in use");
        }
        if (low != null && high != null && Arrays.compareUnsigned(low, high) > 0) {
            return Map.of();
        }
        NavigableMap<K, V> part = low == null ? sorted : sorted.tailMap(keyDecoder.apply(low), range.includesLow());
        if (high != null && Arrays.equals(low, high) && !range.includesLow()) {
            return Map.of();
        }
        part = high == null ? part : part.headMap(keyDecoder.apply(high), range.includesHigh());
        return range.isDescending() ? part.descendingMap() : part;
    }

    @Override
    public @Nullable V get(KeyRange range, @Nullable Object key) {
        return within(range).get(key);
    }

    @Override
    public boolean containsKey(KeyRange range, @Nullable Object key) {
        return within(range).containsKey(key);
    }

    @Override
    public @Nullable V put(KeyRange range, K key, V row) {
        return within(range).put(key, row);
    }

    @Override
    public @Nullable V remove(KeyRange range, @Nullable Object key) {
        return containsKey(range, key) ? map.remove(key) : null;
    }

    @Override
    public int size(KeyRange range) {
        return within(range).size();
    }

    @Override
    public Iterator<Map.Entry<K, V>> iterator(KeyRange range) {
        return within(range).entrySet().iterator();
    }
}
