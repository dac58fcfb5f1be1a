package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JavaType;
import com.google.common.collect.testing.NavigableMapTestSuiteBuilder;
import com.google.common.collect.testing.TestStringSortedMapGenerator;
import com.google.common.collect.testing.features.CollectionFeature;
import com.google.common.collect.testing.features.CollectionSize;
import com.google.common.collect.testing.features.MapFeature;
import dev.huck.btree.CopyOnWriteBTree;
import dev.huck.btree.stored.StoredTrees;
import dev.huck.raft.testkit.table.MemoryTableStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;
import junit.framework.TestResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs Guava's test suite for {@code NavigableMap}. */
class TableContractTest {
    StoreKind stores = StoreKind.HEAP;

    private Table<String, String> newTable() {
        if (stores == StoreKind.HEAP) {
            return Table.create();
        }
        Transaction transaction = new Transaction();
        try {
            // The newest changes are in the heap, and the others in the store.
            transaction.useTrees(
                    StoredTrees.open(new MemoryTableStore(), () -> 2L * CopyOnWriteBTree.ENTRY_OVERHEAD_BYTES));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        JavaType text = ValueCodec.JSON.constructType(String.class);
        RowStore<String, String> rows = new RowStore<>(null);
        rows.bind("table", text, text, transaction);
        transaction.beginWithoutUndo();
        return new TableView<>(rows);
    }

    @Test
    @Tag("ci")
    void tableIsANavigableMap() {
        TestResult result = new TestResult();
        NavigableMapTestSuiteBuilder.using(new TestStringSortedMapGenerator() {
                    @Override
                    protected SortedMap<String, String> create(Map.Entry<String, String>[] entries) {
                        Table<String, String> table = newTable();
                        Arrays.stream(entries).forEach(entry -> table.put(entry.getKey(), entry.getValue()));
                        return table;
                    }
                })
                .named("table")
                .withFeatures(
                        MapFeature.GENERAL_PURPOSE,
                        CollectionFeature.SUPPORTS_ITERATOR_REMOVE,
                        CollectionFeature.KNOWN_ORDER,
                        CollectionSize.ANY)
                .createTestSuite()
                .run(result);
        assertTrue(result.runCount() > 10_000, result.runCount() + " tests");
        assertEquals(
                List.of(),
                Stream.of(result.failures(), result.errors())
                        .flatMap(each -> Collections.list(each).stream())
                        .limit(5)
                        .map(String::valueOf)
                        .toList());
    }
}
