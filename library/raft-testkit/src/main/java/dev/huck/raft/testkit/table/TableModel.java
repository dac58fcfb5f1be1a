package dev.huck.raft.testkit.table;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.spi.TableStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;

/** What a store must contain after a seeded series of batches. Keys are short and have few different bytes, so that they often meet. */
final class TableModel {
    static final byte[] FIRST = {0};
    static final byte[] END = {-1, -1, -1, -1, -1, -1};

    private static final byte[] KEY_BYTES = {0, 1, 127, -128, -1};

    private final NavigableMap<byte[], byte[]> entries = new TreeMap<>(Arrays::compareUnsigned);
    private final Random random;

    TableModel(long seed) {
        random = new Random(seed);
    }

    /** Returns a model with the same entries, whose reads do not affect this model's series. */
    TableModel copy() {
        TableModel copy = new TableModel(entries.size());
        copy.entries.putAll(entries);
        return copy;
    }

    /** Applies the next batch of the series to this model and to a store. */
    void writeNext(TableStore store, boolean isSynced) throws IOException {
        try (TableStore.Batch batch = store.newBatch()) {
            for (int changes = random.nextInt(60); changes > 0; changes--) {
                addChange(batch);
            }
            batch.write(isSynced);
        }
    }

    private void addChange(TableStore.Batch batch) throws IOException {
        byte[] key = randomKey();
        int kind = random.nextInt(200);
        if (kind == 0) {
            byte[] to = randomEnd(key);
            entries.subMap(key, to).clear();
            batch.deleteRange(key, to);
        } else if (kind < 70) {
            entries.remove(key);
            batch.delete(key);
        } else {
            byte[] value = new byte[random.nextInt(10) == 0 ? 0 : random.nextInt(200)];
            random.nextBytes(value);
            entries.put(key, value);
            batch.put(key.clone(), value.clone());
        }
    }

    private byte[] randomKey() {
        byte[] key = new byte[1 + random.nextInt(4)];
        for (int i = 0; i < key.length; i++) {
            key[i] = KEY_BYTES[random.nextInt(KEY_BYTES.length)];
        }
        return key;
    }

    private byte[] randomEnd(byte[] from) {
        byte[] to = randomKey();
        return Arrays.compareUnsigned(from, to) < 0 ? to : random.nextBoolean() ? END : Treap.successor(from);
    }

    void assertRandomReads(TableStore.View view, String context) throws IOException {
        for (int i = 0; i < 5; i++) {
            byte[] from = randomKey();
            assertArrayEquals(entries.get(from), view.get(from), context);
            byte[] to = randomEnd(from);
            boolean isDescending = random.nextBoolean();
            int maxEntries = 1 << random.nextInt(9);
            int maxBytes = random.nextBoolean() ? Integer.MAX_VALUE : 1 + random.nextInt(1000);
            NavigableMap<byte[], byte[]> range = entries.subMap(from, true, to, false);
            List<Map.Entry<byte[], byte[]>> expected = new ArrayList<>();
            int bytes = 0;
            for (Map.Entry<byte[], byte[]> entry : (isDescending ? range.descendingMap() : range).entrySet()) {
                expected.add(entry);
                bytes += entry.getKey().length + entry.getValue().length;
                if (expected.size() == maxEntries || bytes >= maxBytes) {
                    break;
                }
            }
            assertEquals(
                    describe(expected), describe(view.scan(from, to, isDescending, maxEntries, maxBytes)), context);
        }
    }

    List<String> contents() {
        return describe(entries.entrySet());
    }

    static List<String> contents(TableStore store) throws IOException {
        try (TableStore.View view = store.view()) {
            return describe(view.scan(FIRST, END, false, Integer.MAX_VALUE, Integer.MAX_VALUE));
        }
    }

    private static List<String> describe(Collection<Map.Entry<byte[], byte[]>> entries) {
        return entries.stream()
                .map(entry -> HexFormat.of().formatHex(entry.getKey()) + "=" + Arrays.hashCode(entry.getValue()))
                .toList();
    }
}
