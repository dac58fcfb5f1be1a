package dev.huck.example.clone.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.btree.CopyOnWriteBTree;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests lists that span many chunks. */
class ListValueTest {
    private final CollectionElementStore elements = new CollectionElementStore();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void listMatchesAnArrayListUnderRandomOperations(long seed) {
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
        ListValue neighbour = pushed(ListValue.create(elements), 500);
        ListValue list = ListValue.create(elements);
        List<byte[]> model = new ArrayList<>();
        for (int step = 0; step < 4_000; step++) {
            boolean atLeft = random.nextBoolean();
            switch (random.nextInt(step < 2_500 ? 14 : 5)) {
                case 0 -> {
                    int count = random.nextInt(model.size() / 2 + 1) / (random.nextInt(50) + 1);
                    list.removeFromEnd(count, atLeft);
                    model = new ArrayList<>(
                            atLeft ? model.subList(count, model.size()) : model.subList(0, model.size() - count));
                }
                case 1 -> {
                    byte[] element = element(random);
                    long limit = random.nextInt(4);
                    assertEquals(
                            remove(model, element, limit, atLeft), list.remove(element, limit, atLeft), "seed " + seed);
                }
                case 2 -> {
                    IndexRange range =
                            IndexRange.of(random.nextInt(-20, 2_000), random.nextInt(-20, 2_000), model.size());
                    List<byte[]> expected = model.subList((int) range.from(), (int) (range.from() + range.count()));
                    assertArrayEquals(expected.toArray(), list.elements(range).toArray(), "seed " + seed);
                }
                case 3 -> {
                    int at = random.nextInt(model.size() + 1);
                    byte[] element = element(random);
                    if (at == model.size()) {
                        list.push(element, false);
                    } else {
                        list.insert(at, element);
                    }
                    model.add(at, element);
                }
                case 4 -> {
                    if (!model.isEmpty()) {
                        int at = random.nextInt(model.size());
                        byte[] element = element(random);
                        list.set(at, element);
                        model.set(at, element);
                    }
                }
                default -> {
                    for (int i = random.nextInt(10); i >= 0; i--) {
                        byte[] element = element(random);
                        list.push(element, atLeft);
                        model.add(atLeft ? 0 : model.size(), element);
                    }
                }
            }
            assertEquals(model.size(), list.size());
        }
        assertArrayEquals(model.toArray(), list.elements(IndexRange.ALL).toArray(), "seed " + seed);
        assertEquals(500, neighbour.elements(IndexRange.ALL).size());
    }

    private static long remove(List<byte[]> from, byte[] element, long limit, boolean fromLeft) {
        long removed = 0;
        for (int i = 0; i < from.size() && (limit == 0 || removed < limit); ) {
            int at = fromLeft ? i : from.size() - 1 - i;
            if (Arrays.equals(from.get(at), element)) {
                from.remove(at);
                removed++;
            } else {
                i++;
            }
        }
        return removed;
    }

    /** Returns one of a few distinct elements, some of which are large enough to fill a chunk. */
    private static byte[] element(RandomGenerator random) {
        byte[] element = new byte[random.nextInt(20) == 0 ? random.nextInt(3) * 600 : random.nextInt(3) * 20];
        Arrays.fill(element, (byte) random.nextInt(3));
        return element;
    }

    private static ListValue pushed(ListValue list, int count) {
        for (int i = 0; i < count; i++) {
            list.push(new byte[200], false);
        }
        return list;
    }

    @Test
    void deletingAListLeavesOtherListsIntact() {
        List<ListValue> lists = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            lists.add(pushed(ListValue.create(elements), 2_000));
        }
        elements.collection(ListHeader.of(lists.get(2).content()).id()).clear();
        elements.collection(ListHeader.of(lists.get(4).content()).id()).clear();
        elements.collection(17).clear();
        for (int i = 0; i < 5; i++) {
            int expected = i == 2 || i == 4 ? 0 : 2_000;
            assertEquals(expected, count(elements.capture(), lists.get(i)), "list " + i);
        }
        assertEquals(3 * 2_000 / 5, elements.capture().size(), "chunks");
    }

    private static int count(CopyOnWriteBTree.CapturedView chunks, ListValue list) {
        int[] count = {0};
        CollectionElementStore.visit(
                chunks, ListHeader.of(list.content()).id(), (chunkKey, marked, bytes, offset, length) -> {
                    count[0] += ListChunk.size(bytes[offset]);
                    return true;
                });
        return count[0];
    }
}
