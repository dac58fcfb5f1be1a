package dev.huck.btree;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares a tree that was loaded in bulk with a tree that got the same entries one by one, in random order. */
class BTreeBulkLoaderTest {
    private static final byte[] KEY_BYTES = {0, 1, 'a', 'b', -1, Byte.MIN_VALUE, Byte.MAX_VALUE};
    private static final int[] PREFIX_LENGTHS = {0, 0, 6, 30, PackedByteStrings.MAX_STRING_BYTES - 4};
    private static final long SMALL_HEAP_BYTES = 100 << 20;

    private record Entry(ByteBuffer key, boolean marked, ByteBuffer value) {}

    private final CopyOnWriteBTree loaded = new CopyOnWriteBTree();
    private final CopyOnWriteBTree written = new CopyOnWriteBTree();

    /** The sizes at which a leaf or a branch ends, and their neighbours. Each size is also its test's seed. */
    static IntStream sizes() {
        int branch = BTreeBulkLoader.BRANCH_SIZE;
        return IntStream.of(1, entriesIn(1), entriesIn(2), 1_000, entriesIn(branch), entriesIn(2 * branch))
                .flatMap(size -> IntStream.of(size - 1, size, size + 1));
    }

    private static int entriesIn(int leaves) {
        return IntStream.range(0, leaves).map(BTreeBulkLoader::leafSize).sum();
    }

    @ParameterizedTest
    @MethodSource("sizes")
    void loadedTreeEqualsTheWrittenTreeAlsoAfterChanges(int size) {
        RandomGenerator random = new SplittableRandom(size);
        while (written.size() < size) {
            put(random, written);
        }
        load();
        assertSameTrees();

        CopyOnWriteBTree.CapturedView view = loaded.capture();
        List<Entry> captured = entries(view);
        change(random, size / 4 + 100);
        assertEquals(captured, entries(view));
        view.release();
        change(random, size / 2 + 100);
        assertSameTrees();
    }

    @ParameterizedTest
    @MethodSource("sizes")
    void loadedTreeCanBeEmptiedFromItsEnd(int size) {
        RandomGenerator random = new SplittableRandom(size);
        while (written.size() < size) {
            put(random, written);
        }
        load();
        for (int rank = size - 1; rank >= 0; rank--) {
            byte[] key = written.nth(rank);
            assertArrayEquals(written.remove(key), loaded.remove(key));
        }
        put(random, written, loaded);
        assertSameTrees();
    }

    @Test
    void treeWithFourLevelsFindsEachKey() {
        int size = entriesIn(BTreeBulkLoader.BRANCH_SIZE * BTreeBulkLoader.BRANCH_SIZE) + 1;
        BTreeBulkLoader loader = new BTreeBulkLoader(loaded);
        for (int i = 0; i < size; i++) {
            assertTrue(loader.append(number(i), number(-i), false));
        }
        loader.finish();
        for (int i = 0; i < size; i++) {
            assertArrayEquals(number(-i), loaded.get(number(i)));
            assertEquals(i, loaded.rank(number(i)));
        }
    }

    @Test
    void wasteOfLongValuesIsCounted() {
        written.put(number(1), new byte[600_000]);
        load();
        assertTrue(loaded.wastedBytes(SMALL_HEAP_BYTES, true) > 0);
        assertSameTrees();
    }

    @Test
    void keyThatIsNotGreaterThanThePreviousKeyIsRefusedAlsoInANewLeaf() {
        BTreeBulkLoader loader = new BTreeBulkLoader(loaded);
        int size = entriesIn(2);
        for (int i = 1; i <= size; i++) {
            assertTrue(loader.append(number(i), number(i), false));
            assertFalse(loader.append(number(i), number(0), true));
            assertFalse(loader.append(number(i - 1), number(0), true));
            written.put(number(i), number(i));
        }
        loader.finish();
        assertSameTrees();
    }

    @Test
    void treeWithEntriesIsNotReplaced() {
        loaded.put(number(1), number(1));
        BTreeBulkLoader loader = new BTreeBulkLoader(loaded);
        assertTrue(loader.append(number(2), number(2), false));
        assertThrows(IllegalStateException.class, loader::finish);
        assertArrayEquals(number(1), loaded.get(number(1)));
    }

    private void load() {
        BTreeBulkLoader loader = new BTreeBulkLoader(loaded);
        for (Entry entry : entries(written)) {
            assertTrue(loader.append(entry.key().array(), entry.value().array(), entry.marked()));
        }
        loader.finish();
    }

    private void change(RandomGenerator random, int steps) {
        for (int step = 0; step < steps; step++) {
            byte[] key = written.size() == 0 ? key(random) : written.nth(random.nextLong(written.size()));
            int action = random.nextInt(100);
            if (action < 50) {
                put(random, written, loaded);
            } else if (action < 70) {
                put(random, key, written, loaded);
            } else if (action < 99) {
                assertArrayEquals(written.remove(key), loaded.remove(key));
            } else if (written.size() > 0) {
                byte[] end = written.nth(Math.min(written.size() - 1, written.rank(key) + random.nextInt(150)));
                written.remove(key, end);
                loaded.remove(key, end);
            }
        }
    }

    private static void put(RandomGenerator random, CopyOnWriteBTree... trees) {
        put(random, key(random), trees);
    }

    private static void put(RandomGenerator random, byte[] key, CopyOnWriteBTree... trees) {
        int longest = random.nextInt(200) == 0 ? 2 * PackedByteStrings.MAX_STRING_BYTES : 20;
        // The values of a part of the leaves have one length.
        byte[] value = new byte[key.length > 0 && key[0] == 'p' ? 10 : random.nextInt(longest)];
        random.nextBytes(value);
        boolean marked = random.nextInt(4) == 0;
        for (CopyOnWriteBTree tree : trees) {
            if (marked) {
                tree.putMarked(key, value);
            } else {
                tree.put(key, value);
            }
        }
    }

    /** Keys may be empty, be prefixes of each other, or be too long to be packed. */
    private static byte[] key(RandomGenerator random) {
        int prefix = PREFIX_LENGTHS[random.nextInt(PREFIX_LENGTHS.length)];
        byte[] key = new byte[prefix + random.nextInt(12)];
        Arrays.fill(key, 0, prefix, (byte) 'p');
        for (int i = prefix; i < key.length; i++) {
            key[i] = KEY_BYTES[random.nextInt(KEY_BYTES.length)];
        }
        return key;
    }

    private static byte[] number(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private void assertSameTrees() {
        List<Entry> expected = entries(written);
        assertEquals(expected, entries(loaded));
        assertEquals(written.size(), loaded.size());
        assertEquals(written.estimatedBytes(), loaded.estimatedBytes());
        assertEquals(written.wastedBytes(SMALL_HEAP_BYTES, true), loaded.wastedBytes(SMALL_HEAP_BYTES, true));
        for (int rank = 0; rank < expected.size(); rank++) {
            byte[] key = expected.get(rank).key().array();
            assertArrayEquals(key, loaded.nth(rank));
            assertEquals(rank, loaded.rank(key));
            assertArrayEquals(expected.get(rank).value().array(), loaded.get(key));
            assertEquals(expected.get(rank).marked(), loaded.isMarked());
        }
    }

    private static List<Entry> entries(ReadableBTree tree) {
        List<Entry> entries = new ArrayList<>();
        tree.visit(new byte[0], (key, marked, bytes, offset, length) -> {
            byte[] value = Arrays.copyOfRange(bytes, offset, offset + length);
            return entries.add(new Entry(ByteBuffer.wrap(key), marked, ByteBuffer.wrap(value)));
        });
        return entries;
    }
}
