package dev.huck.json;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that this program computes the indexes of a snapshot as they were saved, while the snapshot is read. The hashes of the entries that it
 * computes from the rows must have the same sum as those of the saved entries.
 */
final class IndexCheck {
    private final Map<IndexStore<?>, long[]> differences = new HashMap<>();

    /** Returns the consumer of all entries of a table or an index. The indexes must already know which rows they cover. */
    TableSnapshotReader.EntryConsumer consumerFor(TreeStore store) {
        if (store instanceof RowStore<?, ?> table) {
            return table.indexes().isEmpty() ? (key, row) -> {} : (key, row) -> addRow(table, key, row);
        }
        long[] difference = differenceOf((IndexStore<?>) store);
        return (key, value) -> difference[0] -= hash(key);
    }

    private long[] differenceOf(IndexStore<?> index) {
        return differences.computeIfAbsent(index, any -> new long[1]);
    }

    private <V> void addRow(RowStore<?, V> table, byte[] rowKey, byte[] bytes) throws IOException {
        try {
            V row = table.decodeRow(bytes);
            for (IndexStore<V> index : table.indexes()) {
                for (byte[] key : index.keysOf(rowKey, row)) {
                    differenceOf(index)[0] += hash(IndexStore.entryKey(key, rowKey));
                }
            }
        } catch (RuntimeException e) {
            throw new IOException("this program can't index a row of the table " + table.name() + ": " + e, e);
        }
    }

    private static long hash(byte[] key) {
        return Hashes.of(key, 0, key.length);
    }

    /** Returns an index that this program computes differently, once all entries have been passed in. */
    Optional<IndexStore<?>> changedIndex() {
        return differences.entrySet().stream()
                .filter(each -> each.getValue()[0] != 0)
                .<IndexStore<?>>map(Map.Entry::getKey)
                .min(Comparator.comparing(IndexStore::name));
    }
}
