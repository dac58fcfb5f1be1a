package dev.huck.btree;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("ci")
class CopyOnWriteBTreeTest {

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void treeMatchesASortedMapUnderRandomOperations(long seed) {
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
        int keys = 1 << random.nextInt(2, 15);
        CopyOnWriteBTree tree = new CopyOnWriteBTree();
        NavigableMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
        for (int step = 0; step < 40_000; step++) {
            // The tree first grows and then shrinks, so that nodes are split and merged.
            boolean put = random.nextInt(100) < (step < 20_000 ? 70 : 30);
            byte[] key = key(random.nextInt(keys));
            if (put) {
                byte[] value = {(byte) step, (byte) (step >> 8)};
                tree.put(key, value);
                model.put(key, value);
            } else {
                assertArrayEquals(model.remove(key), tree.remove(key), "seed " + seed + ", step " + step);
            }
            if (random.nextInt(2_000) == 0) {
                tree.capture();
            }
        }
        assertEquals(model.size(), tree.size(), "seed " + seed);
        assertSame(model, entries(tree.capture()), "seed " + seed);
        for (int i = 0; i < keys; i++) {
            assertArrayEquals(model.get(key(i)), tree.get(key(i)), "seed " + seed + ", key " + i);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {11, 12, 13})
    void prefetchedKeysAreReadCorrectlyWhateverHappensInBetween(long seed) {
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
        CopyOnWriteBTree tree = new CopyOnWriteBTree();
        NavigableMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
        for (int step = 0; step < 10_000; step++) {
            byte[][] keys = new byte[random.nextInt(5)][];
            Arrays.setAll(keys, any -> key(random.nextInt(300)));
            tree.prefetch(keys);
            for (byte[] key : keys) {
                byte[] other = random.nextBoolean() ? key : key(random.nextInt(300));
                byte[] value = {(byte) step, (byte) (step >> 8)};
                int action = random.nextInt(1_000);
                if (action < 100) {
                    tree.put(other, value);
                    model.put(other, value);
                } else if (action < 200) {
                    tree.putMarked(other, value);
                    model.put(other, value);
                } else if (action < 300) {
                    assertArrayEquals(model.remove(other), tree.remove(other));
                } else if (action < 350) {
                    assertArrayEquals(model.get(other), tree.get(other));
                } else if (action == 350) {
                    tree.clear();
                    model.clear();
                } else if (action < 355) {
                    tree.capture();
                }
                assertArrayEquals(model.get(key), tree.get(key), "seed " + seed + ", step " + step);
            }
        }
    }

    /** Some keys are prefixes of other keys, differ only in zero bytes or after a long common prefix, or are empty. */
    @ParameterizedTest
    @ValueSource(longs = {21, 22, 23, 24, 25, 26})
    void keysWithArbitraryBytesAreKeptInOrder(long seed) {
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
        byte[] bytes = {0, 0, 1, 'a', -1, Byte.MIN_VALUE, Byte.MAX_VALUE};
        int longest = PackedByteStrings.MAX_STRING_BYTES;
        int[] prefixLengths = seed % 2 == 0 ? new int[] {0, 6, 12} : new int[] {15, 22, 30, longest - 10, longest + 5};
        CopyOnWriteBTree tree = new CopyOnWriteBTree();
        NavigableMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
        for (int step = 0; step < 30_000; step++) {
            int prefix = prefixLengths[random.nextInt(prefixLengths.length)];
            byte[] key = new byte[prefix + random.nextInt(12)];
            Arrays.fill(key, 0, prefix, (byte) 'p');
            for (int i = prefix; i < key.length; i++) {
                key[i] = bytes[random.nextInt(bytes.length)];
            }
            if (random.nextInt(3) > 0) {
                byte[] value = {(byte) step};
                tree.put(key, value);
                model.put(key, value);
            } else {
                byte[] there = random.nextBoolean() ? key : model.ceilingKey(key);
                if (there != null) {
                    assertArrayEquals(model.remove(there), tree.remove(there), "seed " + seed + ", step " + step);
                }
            }
        }
        assertSame(model, entries(tree.capture()), "seed " + seed);
    }

    /**
     * Short values are packed side by side and move when a neighbour changes its length. Long values have their own
     * arrays.
     */
    @ParameterizedTest
    @ValueSource(longs = {41, 42, 43, 44, 45, 46})
    void valuesOfAnyLengthAreStoredCorrectly(long seed) {
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
        CopyOnWriteBTree tree = new CopyOnWriteBTree();
        NavigableMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
        for (int step = 0; step < 30_000; step++) {
            byte[] key = key(random.nextInt(1_000));
            if (random.nextInt(step < 20_000 ? 10 : 2) > 0) {
                int longest = random.nextInt(500) == 0 ? 2 * PackedByteStrings.MAX_STRING_BYTES : 20;
                byte[] value = new byte[random.nextBoolean() ? 10 : random.nextInt(longest)];
                random.nextBytes(value);
                tree.put(key, value.clone());
                model.put(key, value);
            } else {
                assertArrayEquals(model.remove(key), tree.remove(key), "seed " + seed + ", step " + step);
            }
        }
        assertSame(model, entries(tree.capture()), "seed " + seed);
    }

    @ParameterizedTest
    @ValueSource(longs = {11, 12, 13, 14})
    void iterationStartsAtTheFirstKeyNotBelowTheStartKey(long seed) {
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
        CopyOnWriteBTree tree = new CopyOnWriteBTree();
        NavigableMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
        for (int i = 0; i < 3_000; i++) {
            byte[] key = key(random.nextInt(10_000));
            tree.put(key, key);
            model.put(key, key);
        }
        for (int i = 0; i < 2_000; i++) {
            byte[] removed = key(random.nextInt(10_000));
            tree.remove(removed);
            model.remove(removed);
        }
        for (int i = 0; i < 500; i++) {
            byte[] from = key(random.nextInt(10_000));
            List<byte[]> seen = new ArrayList<>();
            tree.visit(from, (key, marked, bytes, offset, length) -> {
                seen.add(key);
                return seen.size() < 5;
            });
            List<byte[]> expected =
                    model.tailMap(from, true).keySet().stream().limit(5).toList();
            assertArrayEquals(expected.toArray(), seen.toArray(), "seed " + seed);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2, 3})
    void valuesWrittenDuringAndBetweenCapturesAreKept(long seed) {
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
        CopyOnWriteBTree tree = new CopyOnWriteBTree();
        NavigableMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
        for (int round = 0; round < 80; round++) {
            NavigableMap<byte[], byte[]> before = new TreeMap<>(model);
            CopyOnWriteBTree.CapturedView view = tree.capture();
            int writes = 1 + random.nextInt(300);
            for (int step = 0; step < 2 * writes; step++) {
                if (step == writes) {
                    assertSame(before, entries(view), "seed " + seed + ", round " + round);
                    view.release();
                }
                byte[] key = key(random.nextInt(500));
                // With seed 0 all values have one length and no key is removed, so leaves are overwritten in place.
                byte[] value = new byte[random.nextInt(30) < seed ? random.nextInt(600) : 8];
                random.nextBytes(value);
                if (random.nextInt(10) < seed) {
                    tree.remove(key);
                    model.remove(key);
                } else {
                    tree.put(key, value);
                    model.put(key, value);
                }
            }
        }
    }

    @Test
    void writeDuringACaptureDoesNotCopyTheOtherValuesOfItsLeaf() {
        CopyOnWriteBTree tree = new CopyOnWriteBTree();
        tree.put(key(1), new byte[100]);
        tree.put(key(2), new byte[100]);
        CopyOnWriteBTree.CapturedView view = tree.capture();
        tree.put(key(1), new byte[100]);
        List<byte[]> arrays = new ArrayList<>();
        view.visit(key(2), (key, marked, bytes, offset, length) -> !arrays.add(bytes));
        tree.visit(key(2), (key, marked, bytes, offset, length) -> !arrays.add(bytes));
        org.junit.jupiter.api.Assertions.assertSame(arrays.get(0), arrays.get(1));
    }

    @ParameterizedTest
    @ValueSource(longs = {21, 22, 23, 24, 25, 26})
    void capturedViewIsUnaffectedByLaterWrites(long seed) {
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
        CopyOnWriteBTree tree = new CopyOnWriteBTree();
        NavigableMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
        List<CopyOnWriteBTree.CapturedView> views = new ArrayList<>();
        List<NavigableMap<byte[], byte[]>> states = new ArrayList<>();
        for (int step = 0; step < 20_000; step++) {
            byte[] key = key(random.nextInt(3_000));
            switch (random.nextInt(100)) {
                case 0 -> {
                    views.add(tree.capture());
                    states.add(new TreeMap<>(model));
                    if (views.size() > 1 + seed % 3) {
                        int released = random.nextInt(views.size());
                        assertSame(
                                states.remove(released),
                                entries(views.get(released)),
                                "seed " + seed + ", step " + step);
                        views.remove(released).release();
                    }
                }
                case 1 -> {
                    if (random.nextInt(20) == 0) {
                        tree.clear();
                        model.clear();
                    }
                }
                default -> {
                    if (random.nextInt(5) < 3) {
                        byte[] value = ByteBuffer.allocate(4).putInt(step).array();
                        tree.put(key, value);
                        model.put(key, value);
                    } else {
                        tree.remove(key);
                        model.remove(key);
                    }
                }
            }
        }
        for (int i = 0; i < views.size(); i++) {
            assertEquals(states.get(i).size(), views.get(i).size(), "seed " + seed + ", capture " + i);
            assertSame(states.get(i), entries(views.get(i)), "seed " + seed + ", capture " + i);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {51, 52, 53, 54, 55, 56, 57, 58})
    void rangeRemovalDeletesExactlyTheKeysInTheRange(long seed) {
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
        CopyOnWriteBTree tree = new CopyOnWriteBTree();
        NavigableMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
        CopyOnWriteBTree.CapturedView view = tree.capture();
        NavigableMap<byte[], byte[]> captured = new TreeMap<>(model);
        for (int step = 0; step < 300; step++) {
            for (int i = random.nextInt(3_000); i >= 0; i--) {
                byte[] key = key(random.nextInt(100_000));
                tree.put(key, key);
                model.put(key, key);
            }
            byte[] one = key(random.nextInt(100_000));
            byte[] other = random.nextInt(4) == 0 ? new byte[] {-1} : key(random.nextInt(100_000));
            boolean isOrdered = Arrays.compareUnsigned(one, other) <= 0;
            tree.remove(isOrdered ? one : other, isOrdered ? other : one);
            model.subMap(isOrdered ? one : other, isOrdered ? other : one).clear();
            assertEquals(model.size(), tree.size(), "seed " + seed + ", step " + step);
            if (random.nextInt(10) == 0) {
                assertSame(captured, entries(view), "seed " + seed + ", step " + step);
                view.release();
                view = tree.capture();
                captured = new TreeMap<>(model);
            }
        }
        assertSame(model, entries(tree.capture()), "seed " + seed);
        tree.remove(new byte[0], new byte[] {-1});
        assertEquals(0, tree.size());
        tree.put(key(1), key(2));
        assertArrayEquals(key(2), tree.get(key(1)));
    }

    /** Marks must also survive buffered writes, and the splitting, merging and copying of nodes. */
    @ParameterizedTest
    @ValueSource(longs = {61, 62, 63, 64, 65, 66})
    void markBitsStayWithTheirValues(long seed) {
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
        Map<String, String> overwritten = new TreeMap<>();
        CopyOnWriteBTree tree =
                new CopyOnWriteBTree(new UndoLog(), (key, value) -> overwritten.put(text(key), text(value)));
        Map<String, String> marked = new TreeMap<>();
        Map<String, String> expected = new TreeMap<>();
        int keys = 1 << random.nextInt(2, 13);
        for (int step = 0; step < 40_000; step++) {
            byte[] key = key(random.nextInt(keys));
            byte[] value = key(step);
            switch (random.nextInt(step < 20_000 ? 5 : 9)) {
                case 0, 1 -> {
                    tree.putMarked(key, value);
                    marked.put(text(key), text(value));
                }
                case 2, 3 -> {
                    tree.put(key, value);
                    String old = marked.remove(text(key));
                    if (old != null) {
                        expected.put(text(key), old);
                    }
                }
                case 4 -> tree.capture().release();
                default -> {
                    boolean isThere = tree.remove(key) != null;
                    assertEquals(marked.remove(text(key)) != null, isThere && tree.isMarked(), "seed " + seed);
                }
            }
        }
        Map<String, String> found = new TreeMap<>();
        tree.visit(new byte[0], (key, isMarked, bytes, offset, length) -> {
            if (isMarked) {
                found.put(text(key), new String(bytes, offset, length, StandardCharsets.UTF_8));
            }
            return true;
        });
        assertEquals(marked, found, "seed " + seed);
        assertEquals(expected, overwritten, "seed " + seed);
    }

    /** Ranks must also be correct in captured views, and after nodes are split, merged, copied or dropped. */
    @ParameterizedTest
    @ValueSource(longs = {81, 82, 83, 84, 85, 86, 87, 88})
    void keyRanksStayCorrectUnderRandomOperations(long seed) {
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
        CopyOnWriteBTree tree = new CopyOnWriteBTree();
        NavigableMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
        CopyOnWriteBTree.CapturedView view = tree.capture();
        byte[][] captured = {};
        int keys = 1 << random.nextInt(6, 16);
        for (int step = 0; step < 60; step++) {
            for (int i = random.nextInt(2_000); i >= 0; i--) {
                byte[] key = key(random.nextInt(keys));
                if (random.nextInt(step < 40 ? 4 : 2) > 0) {
                    tree.put(key, key);
                    model.put(key, key);
                } else {
                    tree.remove(key);
                    model.remove(key);
                }
            }
            if (random.nextInt(10) == 0) {
                byte[] from = key(random.nextInt(keys));
                byte[] to = Arrays.copyOf(from, from.length - 1);
                to[to.length - 1]++;
                tree.remove(from, to);
                model.subMap(from, to).clear();
            }
            byte[][] sorted = model.keySet().toArray(new byte[0][]);
            assertPositions(sorted, tree, random.nextInt(keys));
            for (int i = 0; i < sorted.length; i++) {
                assertArrayEquals(sorted[i], tree.nth(i), "seed " + seed + ", step " + step);
            }
            if (random.nextInt(5) == 0) {
                assertPositions(captured, view, random.nextInt(keys));
                view.release();
                view = tree.capture();
                captured = sorted;
            }
        }
        assertPositions(captured, view, 0);
    }

    private static void assertPositions(byte[][] sorted, ReadableBTree entries, int any) {
        for (int i = 0; i < sorted.length; i++) {
            assertEquals(i, entries.rank(sorted[i]));
        }
        int place = Arrays.binarySearch(sorted, key(any), Arrays::compareUnsigned);
        assertEquals(place < 0 ? -place - 1 : place, entries.rank(key(any)));
        assertEquals(sorted.length, entries.rank(new byte[] {-1}));
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    @Test
    void randomKeysAreEquallyLikely() {
        CopyOnWriteBTree tree = new CopyOnWriteBTree();
        int count = 5_000;
        for (int i = 0; i < count; i++) {
            tree.put(key(i * i), key(i));
        }
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(71);
        Map<String, Integer> drawn = new TreeMap<>();
        int each = 100;
        for (int i = 0; i < each * count; i++) {
            drawn.merge(text(tree.nth(random.nextLong(count))), 1, Integer::sum);
        }
        double chiSquare = drawn.values().stream()
                .mapToDouble(times -> (double) (times - each) * (times - each) / each)
                .sum();
        assertEquals(count, drawn.size());
        // The mean of the chi-square statistic is the number of keys; ten standard deviations are sqrt(2 * 5000) * 10.
        assertTrue(Math.abs(chiSquare - count) < 1_000, "chi-square " + chiSquare);
        assertArrayEquals(entries(tree.capture()).firstKey(), tree.nth(0));
        assertArrayEquals(entries(tree.capture()).lastKey(), tree.nth(count - 1));
    }

    @Test
    void noNodeIsCopiedForAReleasedCapture() {
        CopyOnWriteBTree tree = new CopyOnWriteBTree();
        tree.put(key(1), key(1));
        CopyOnWriteBTree.CapturedView view = tree.capture();
        Object root = view.root();
        view.release();
        tree.put(key(1), key(2));
        view = tree.capture();
        assertEquals(root, view.root());
        tree.put(key(1), key(3));
        assertNotEquals(root, tree.capture().root());
        assertArrayEquals(key(2), entries(view).get(key(1)));
    }

    @Test
    void capturedViewCanBeReadByAnotherThreadWhileTheTreeChanges() throws Exception {
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(31);
        CopyOnWriteBTree tree = new CopyOnWriteBTree();
        for (int i = 0; i < 20_000; i++) {
            tree.put(key(i), key(i));
        }
        ExecutorService reader = Executors.newSingleThreadExecutor();
        try {
            // Each view is released after it has been read, so that later writes may reuse its arrays.
            for (int capture = 0; capture < 10; capture++) {
                CopyOnWriteBTree.CapturedView before = tree.capture();
                NavigableMap<byte[], byte[]> state = entries(before);
                before.release();
                CopyOnWriteBTree.CapturedView view = tree.capture();
                Future<?> read = reader.submit(() -> {
                    for (int i = 0; i < 5; i++) {
                        assertSame(state, entries(view), "pass " + i);
                    }
                    view.release();
                });
                while (!read.isDone()) {
                    byte[] key = key(random.nextInt(40_000));
                    if (random.nextBoolean()) {
                        tree.put(key, key(random.nextInt()));
                    } else {
                        tree.remove(key);
                    }
                }
                read.get();
            }
        } finally {
            reader.shutdownNow();
        }
    }

    @Test
    void treeRefusesAllAccessAfterAWriteFailedHalfway() {
        CopyOnWriteBTree tree = new CopyOnWriteBTree();
        tree.put(null, key(1)); // The buffered write fails when it is executed, as any write may when memory runs out.
        assertThrows(NullPointerException.class, tree::size);
        assertThrows(InternalError.class, tree::size);
        assertThrows(InternalError.class, () -> tree.put(key(1), key(1)));
    }

    @Test
    void iterationIncludesBufferedWrites() {
        CopyOnWriteBTree tree = new CopyOnWriteBTree();
        tree.put(key(1), new byte[] {5});
        List<byte[]> listed = new ArrayList<>();
        tree.visit(new byte[0], (key, marked, bytes, offset, length) -> listed.add(key));
        assertEquals(1, listed.size());
        assertArrayEquals(key(1), listed.get(0));
    }

    /** The removed range empties one branch and leaves only a small part of the next branch. */
    @Test
    void keysAfterALargeRemovedRangeAreStillFound() {
        CopyOnWriteBTree tree = new CopyOnWriteBTree();
        for (int i = 10_000; i < 20_000; i++) {
            tree.put(key(i), key(i));
        }
        tree.remove(key(10_000), key(17_000));
        assertEquals(3_000, tree.size());
        for (int i = 17_000; i < 20_000; i++) {
            assertArrayEquals(key(i), tree.get(key(i)), "key " + i);
        }
    }

    @Test
    void ascendingInsertsLeaveFullNodes() {
        CopyOnWriteBTree tree = new CopyOnWriteBTree();
        int count = CopyOnWriteBTree.CAPACITY * CopyOnWriteBTree.CAPACITY;
        for (int i = 0; i < count; i++) {
            tree.put(ByteBuffer.allocate(4).putInt(i).array(), key(i));
        }
        // Each split leaves all but one entry in the left node, so the tree has no more leaves than necessary.
        assertTrue(leaves(tree) <= count / (CopyOnWriteBTree.CAPACITY - 1) + 1, leaves(tree) + " leaves");
    }

    @Test
    void leavesAreMergedWhenMostKeysAreRemoved() {
        CopyOnWriteBTree tree = new CopyOnWriteBTree();
        for (int i = 0; i < 100_000; i++) {
            tree.put(key(i), key(i));
        }
        for (int i = 0; i < 100_000; i++) {
            if (i % 50 != 0) {
                tree.remove(key(i));
            }
        }
        assertEquals(2_000, tree.size());
        assertTrue(leaves(tree) <= 2_000 / (CopyOnWriteBTree.CAPACITY / 4) + 1, leaves(tree) + " leaves");
    }

    @Test
    void treeEmptiedKeyByKeyShrinksToOneUsableLeaf() {
        CopyOnWriteBTree tree = new CopyOnWriteBTree();
        for (int i = 0; i < 10_000; i++) {
            tree.put(key(i), key(i));
        }
        for (int i = 0; i < 10_000; i++) {
            assertArrayEquals(key(i), tree.remove(key(i)));
        }
        assertEquals(0, tree.size());
        assertEquals(1, leaves(tree));
        tree.put(key(5), key(6));
        assertArrayEquals(key(6), tree.get(key(5)));
    }

    @Test
    void removingAMissingKeyCopiesNoNode() {
        CopyOnWriteBTree tree = new CopyOnWriteBTree();
        tree.put(key(1), key(1));
        CopyOnWriteBTree.CapturedView view = tree.capture();
        assertNull(tree.remove(key(2)));
        assertEquals(view.root(), tree.capture().root());
    }

    private static byte[] key(int i) {
        return ("key:" + i).getBytes(StandardCharsets.UTF_8);
    }

    private static NavigableMap<byte[], byte[]> entries(CopyOnWriteBTree.CapturedView view) {
        NavigableMap<byte[], byte[]> entries = new TreeMap<>(Arrays::compareUnsigned);
        byte[][] last = {null};
        view.visit(new byte[0], (key, marked, bytes, offset, length) -> {
            assertTrue(last[0] == null || Arrays.compareUnsigned(last[0], key) < 0, "out of order");
            last[0] = key;
            entries.put(key, Arrays.copyOfRange(bytes, offset, offset + length));
            return true;
        });
        return entries;
    }

    private static void assertSame(
            NavigableMap<byte[], byte[]> expected, NavigableMap<byte[], byte[]> actual, String message) {
        assertEquals(expected.size(), actual.size(), message);
        var other = actual.entrySet().iterator();
        for (Map.Entry<byte[], byte[]> entry : expected.entrySet()) {
            Map.Entry<byte[], byte[]> its = other.next();
            assertArrayEquals(entry.getKey(), its.getKey(), message);
            assertArrayEquals(entry.getValue(), its.getValue(), message);
        }
    }

    private static int leaves(CopyOnWriteBTree tree) {
        CopyOnWriteBTree.CapturedView view = tree.capture();
        try {
            return leaves(view.root());
        } finally {
            view.release();
        }
    }

    private static int leaves(BTreeNode node) {
        return node instanceof BTreeBranchNode branch
                ? Arrays.stream(branch.children)
                        .mapToInt(CopyOnWriteBTreeTest::leaves)
                        .sum()
                : 1;
    }
}
