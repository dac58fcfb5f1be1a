package dev.huck.example.clone.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests field maps in both their packed and their unpacked representation. */
class CollectionFieldMapTest {
    private final CollectionElementStore elements = new CollectionElementStore();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void fieldMapMatchesATreeMapUnderRandomOperations(long seed) {
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
        CollectionFieldMap neighbour = filled(300);
        CollectionFieldMap fields = CollectionFieldMap.create(elements);
        NavigableMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
        int longest = seed % 2 == 0 ? PackedFields.MAX_FIELD_BYTES : PackedFields.MAX_FIELD_BYTES + 1;
        int different = 1 << random.nextInt(1, 10);
        for (int step = 0; step < 5_000; step++) {
            byte[] field = string(random.nextInt(different), random.nextInt(500) == 0 ? longest : 5);
            byte[] value = string(step, random.nextInt(500) == 0 ? longest : random.nextInt(4, 20));
            if (random.nextInt(step < 3_000 ? 3 : 2) > 0) {
                assertArrayEquals(model.put(field, value), fields.put(field, value));
            } else {
                assertArrayEquals(model.remove(field), fields.remove(field));
            }
            assertArrayEquals(model.get(field), fields.get(field));
            assertEquals(model.headMap(field, false).size(), fields.rank(field));
            assertEquals(model.size(), fields.size());
            if (!model.isEmpty()) {
                int place = random.nextInt(model.size());
                assertArrayEquals(model.keySet().toArray(new byte[0][])[place], fields.nth(place));
                fields = CollectionFieldMap.of(elements, fields.content());
            }
        }
        byte[] from = string(random.nextInt(different), 5);
        assertSame(model.tailMap(from), fields, from);
        assertSame(model, fields, new byte[0]);
        assertEquals(300, neighbour.size());
    }

    private static void assertSame(Map<byte[], byte[]> expected, CollectionFieldMap fields, byte[] from) {
        List<byte[]> all = new ArrayList<>();
        expected.forEach((field, value) -> all.addAll(List.of(field, value)));
        List<byte[]> found = new ArrayList<>();
        fields.visit(from, (field, marked, bytes, offset, length) -> {
            found.add(field);
            return found.add(Arrays.copyOfRange(bytes, offset, offset + length));
        });
        assertArrayEquals(all.toArray(), found.toArray());
    }

    private static byte[] string(int number, int length) {
        return Arrays.copyOf(("" + number).getBytes(StandardCharsets.US_ASCII), length);
    }

    private CollectionFieldMap filled(int count) {
        CollectionFieldMap fields = CollectionFieldMap.create(elements);
        for (int i = 0; i < count; i++) {
            fields.put(string(i, 8), string(i, 8));
        }
        return fields;
    }

    @Test
    void smallFieldMapUsesNoEntriesInTheCollectionStore() {
        assertEquals(StoredValue.NO_COLLECTION, filled(PackedFields.MAX_FIELDS).collection());
        assertEquals(0, elements.capture().size());
        assertNotEquals(
                StoredValue.NO_COLLECTION, filled(PackedFields.MAX_FIELDS + 1).collection());
        assertEquals(PackedFields.MAX_FIELDS + 1, elements.capture().size());
    }

    @Test
    void iterationStopsWhenTheVisitorReturnsFalse() {
        for (int count : new int[] {10, 1_000}) {
            int[] seen = {0};
            filled(count).visit(new byte[0], (field, marked, bytes, offset, length) -> ++seen[0] < 5);
            assertEquals(5, seen[0]);
        }
    }

    @Test
    void copiedFieldMapIsIndependentOfTheOriginal() {
        CollectionFieldMap fields = filled(1_000);
        long copy = elements.copy(fields.collection(), elements);
        elements.collection(fields.collection()).clear();
        assertEquals(0, fields.size());
        assertEquals(1_000, elements.region(copy, 0).size());
    }
}
