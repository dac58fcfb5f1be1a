package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.btree.CapturedTree;
import dev.huck.btree.CopyOnWriteBTree;
import dev.huck.btree.ReadableTree;
import dev.huck.btree.UndoLog;
import dev.huck.btree.WritableTree;
import dev.huck.btree.stored.StoredTrees;
import dev.huck.raft.api.spi.Providers;
import dev.huck.raft.api.spi.TableStore;
import dev.huck.raft.api.spi.TableStoreProvider;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs random operations on a tree on disk, beside a tree in the heap. Replicas may mix the two, so they must agree in everything. */
class StoredTreesTest {
    private static final byte[] FIRST = {};

    @TempDir
    Path folder;

    private final TableStore.Factory stores = Providers.choose(TableStoreProvider.class, TableStoreProvider::name, "")
            .newFactory(32 << 20);
    private final UndoLog undoLog = new UndoLog();
    private final CopyOnWriteBTree model = new CopyOnWriteBTree(undoLog);
    private final Deque<Map.Entry<CapturedTree, CapturedTree>> captures = new ArrayDeque<>();
    private List<ReadableTree.Entry> committed = List.of();
    private Random random = new Random(0);
    private long maxChangedBytes = Long.MAX_VALUE;
    private long scannedEntries;
    private TableStore store;
    private StoredTrees trees;
    private WritableTree tree;

    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("huck.tree.seeds", 2));
    }

    private void open() throws IOException {
        store = stores.open(folder);
        trees = StoredTrees.open(countingScans(TableStore.class, store), () -> maxChangedBytes);
        attach();
    }

    private <T> T countingScans(Class<T> type, Object real) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, given) -> {
                    try {
                        Object result = method.invoke(real, given);
                        scannedEntries += result instanceof List<?> entries ? entries.size() : 0;
                        return result instanceof TableStore.View
                                ? countingScans(TableStore.View.class, result)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    private void attach() throws IOException {
        tree = trees.create(undoLog);
        if (trees.committedState().length > 0) {
            tree.readReference(new DataInputStream(new ByteArrayInputStream(trees.committedState())));
        }
        model.clear();
        committed.forEach(entry -> model.getAndPut(entry.key(), entry.value()));
    }

    private void commit() throws IOException {
        trees.saveReferences(() -> {
            CapturedTree captured = tree.capture();
            trees.commit(ServiceDriver.bytesOf(captured::writeReference));
            captured.release();
        });
        committed = model.stream(FIRST, null).toList();
    }

    @AfterEach
    void close() throws IOException {
        try (stores) {
            trees.close();
        }
    }

    private byte[] anyKey() {
        byte[] key = new byte[random.nextInt(4)];
        for (int i = 0; i < key.length; i++) {
            key[i] = (byte) random.nextInt(-3, 4);
        }
        return key;
    }

    private void change() {
        byte[] key = anyKey();
        if (random.nextInt(5) < 2) {
            assertArrayEquals(model.remove(key), tree.remove(key));
            return;
        }
        byte[] value = new byte[random.nextInt(200) == 0 ? 100_000 : random.nextInt(3)];
        random.nextBytes(value);
        byte[] old = model.getAndPut(key, value);
        if (old == null && random.nextBoolean()) {
            tree.add(key, value);
        } else {
            assertArrayEquals(old, tree.getAndPut(key, value));
        }
    }

    /** Compares a part of a range, and does something after each entry. */
    private void scan(ReadableTree expected, ReadableTree actual, BiConsumer<Integer, byte[]> between) {
        byte[] from = anyKey();
        byte[] to = random.nextInt(3) == 0 ? null : anyKey();
        boolean isDescending = random.nextBoolean();
        Iterator<ReadableTree.Entry> these = expected.iterator(from, to, isDescending);
        Iterator<ReadableTree.Entry> those = actual.iterator(from, to, isDescending);
        for (int left = random.nextInt(random.nextBoolean() ? 3 : 150); ; left--) {
            assertEquals(these.hasNext(), those.hasNext());
            if (left == 0 || !these.hasNext()) {
                break;
            }
            // An iterator may have looked ahead before the tree changes.
            between.accept(0, FIRST);
            if (random.nextBoolean()) {
                boolean hasNext = these.hasNext();
                assertEquals(hasNext, those.hasNext());
                if (!hasNext) {
                    continue;
                }
            }
            ReadableTree.Entry entry = these.next();
            assertEquals(text(entry), text(those.next()));
            between.accept(1, entry.key());
        }
        assertEquals(expected.count(from, to), actual.count(from, to));
        assertArrayEquals(expected.get(from), actual.get(from));
    }

    private static String text(ReadableTree.Entry entry) {
        return HexFormat.of().formatHex(entry.key()) + "="
                + ByteBuffer.wrap(entry.value()).hashCode();
    }

    private void write() {
        boolean isTransaction = random.nextInt(3) > 0;
        if (isTransaction) {
            undoLog.begin();
        }
        boolean removes = random.nextInt(4) == 0;
        for (int left = random.nextInt(12); left > 0; left--) {
            change();
        }
        scan(model, tree, (phase, key) -> {
            if (removes && phase == 1) {
                assertArrayEquals(model.remove(key), tree.remove(key));
            } else if (random.nextInt(4) == 0) {
                change();
            }
        });
        if (isTransaction && random.nextInt(3) == 0) {
            undoLog.rollBack();
        } else if (isTransaction) {
            undoLog.commit();
        }
    }

    private void reload() {
        List<ReadableTree.Entry> entries = model.stream(FIRST, null).toList();
        tree.clear();
        WritableTree.Loader loader = tree.loader();
        entries.forEach(entry -> assertTrue(loader.append(entry.key(), entry.value())));
        assertTrue(entries.isEmpty() || !loader.append(FIRST, FIRST));
        loader.finish();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void treeOnDiskEqualsTreeInTheHeap(long seed) throws IOException {
        random = new Random(seed);
        maxChangedBytes = seed % 2 == 0 ? 300 : 1 << 20;
        open();
        for (int step = 0; step < 800; step++) {
            switch (random.nextInt(200)) {
                case 0 -> reload();
                case 1, 2 -> {
                    trees.rollback();
                    attach();
                }
                case 3 -> {
                    captures.clear();
                    trees.close();
                    open();
                }
                case 4, 5, 6, 7, 8, 9 -> commit();
                case 10, 11, 12, 13 -> captures.add(Map.entry(model.capture(), tree.capture()));
                default -> write();
            }
            scan(model, tree, (phase, key) -> {});
            assertEquals(List.of(model.size(), model.estimatedBytes()), List.of(tree.size(), tree.estimatedBytes()));
            captures.forEach(both -> scan(both.getKey(), both.getValue(), (phase, key) -> {}));
            if (captures.size() > 2) {
                captures.remove().getValue().release();
            }
        }
        commit();
        assertEquals(model.size() + 1, entriesInStore(), "the store has only the entries and the commit");
    }

    private int entriesInStore() throws IOException {
        try (TableStore.View view = store.view()) {
            return view.scan(new byte[1], new byte[] {-1}, false, Integer.MAX_VALUE, Integer.MAX_VALUE)
                    .size();
        }
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    @Test
    void takingFromAQueueSkipsNoTakenEntryAgain() throws IOException {
        int count = 2_000;
        open();
        for (int i = 0; i < count; i++) {
            tree.add(key(i), FIRST);
        }
        commit();
        List<Integer> taken = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            byte[] first = tree.iterator(FIRST, null, i % 2 == 0).next().key();
            taken.add(ByteBuffer.wrap(first).getInt());
            tree.remove(first);
        }
        assertEquals(List.of(count - 1, 0, count - 2, 1), taken.subList(0, 4));
        assertFalse(tree.iterator(FIRST, null, false).hasNext());
        assertTrue(scannedEntries < 5L * count, scannedEntries + " entries were read");
    }

    @Test
    void changesBeyondTheirShareLeaveTheHeapBeforeTheCommit() throws IOException {
        maxChangedBytes = 10_000;
        open();
        commit();
        for (int i = 0; i < 5_000; i++) {
            tree.add(key(i), FIRST);
            assertTrue(trees.changedBytes() < 10_100);
        }
        assertTrue(trees.isCommitDue());
        trees.close();
        open();
        assertEquals(1, entriesInStore(), "a crash has undone them");
    }
}
