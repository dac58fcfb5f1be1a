package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.testing.NavigableMapTestSuiteBuilder;
import com.google.common.collect.testing.TestStringSortedMapGenerator;
import com.google.common.collect.testing.features.CollectionFeature;
import com.google.common.collect.testing.features.CollectionSize;
import com.google.common.collect.testing.features.MapFeature;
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
    @Test
    @Tag("ci")
    void tableIsANavigableMap() {
        TestResult result = new TestResult();
        NavigableMapTestSuiteBuilder.using(new TestStringSortedMapGenerator() {
                    @Override
                    protected SortedMap<String, String> create(Map.Entry<String, String>[] entries) {
                        Table<String, String> table = Table.create();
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
