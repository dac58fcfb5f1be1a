package dev.huck.raft.testkit.table;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.TableStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The part of {@link TableStoreContract} that does not look at files: a store is a sorted map with atomic batches and immutable views. */
@Timeout(120)
public abstract class TableStoreMapContract {
    private static final byte[] KEY = {1};

    /** For subclasses, which JUnit instantiates once for each test. */
    protected TableStoreMapContract() {}

    /**
     * Opens the store under test. The first call in a test creates it, and later calls open it again after it was closed.
     *
     * @return the open store, which the test closes
     * @throws IOException if the store can't be opened
     */
    protected abstract TableStore open() throws IOException;

    static byte[] number(int value) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(value).array();
    }

    static void put(TableStore store, byte[] key, byte[] value) throws IOException {
        try (TableStore.Batch batch = store.newBatch()) {
            batch.put(key, value);
            batch.write(true);
        }
    }

    @Test
    void viewsAgreeWithATreeMapWhateverIsWrittenLater() throws IOException {
        compareWithModel(1, 3, 40);
    }

    @Test
    @Tag("ci")
    void viewsAgreeWithATreeMapInALongRun() throws IOException {
        compareWithModel(2, 8, 200);
    }

    private void compareWithModel(long seed, int openings, int batches) throws IOException {
        TableModel model = new TableModel(seed);
        Random random = new Random(seed);
        for (int opening = 0; opening < openings; opening++) {
            try (TableStore store = open()) {
                assertEquals(model.contents(), TableModel.contents(store), "opening " + opening);
                List<Map.Entry<TableStore.View, TableModel>> views = new ArrayList<>();
                for (int batch = 1; batch <= batches; batch++) {
                    model.writeNext(store, batch % 20 == 0);
                    views.add(Map.entry(store.view(), model.copy()));
                    for (Map.Entry<TableStore.View, TableModel> view : views) {
                        view.getValue().assertRandomReads(view.getKey(), "opening " + opening + ", batch " + batch);
                    }
                    if (views.size() > 3) {
                        views.remove(random.nextInt(views.size())).getKey().close();
                    }
                }
                views.forEach(view -> view.getKey().close());
            }
        }
    }

    @Test
    void batchThatIsNotWrittenChangesNothing() throws IOException {
        try (TableStore store = open()) {
            try (TableStore.Batch batch = store.newBatch()) {
                batch.put(KEY, KEY);
            }
            assertEquals(List.of(), TableModel.contents(store));
        }
    }

    @Test
    void callerMayModifyTheArraysThatItGets() throws IOException {
        try (TableStore store = open()) {
            put(store, new byte[] {1}, new byte[] {2});
            try (TableStore.View view = store.view()) {
                Objects.requireNonNull(view.get(KEY))[0] = 7;
                Map.Entry<byte[], byte[]> entry =
                        view.scan(KEY, TableModel.END, false, 1, 1).get(0);
                entry.getKey()[0] = 7;
                entry.getValue()[0] = 7;
                assertArrayEquals(new byte[] {2}, view.get(KEY));
            }
        }
    }

    @Test
    void scanEndsWithTheEntryThatReachesTheLimitOfBytes() throws IOException {
        try (TableStore store = open()) {
            put(store, number(1), new byte[6]);
            put(store, number(2), new byte[6]);
            try (TableStore.View view = store.view()) {
                assertEquals(1, view.scan(number(0), number(9), false, 9, 10).size());
                assertEquals(2, view.scan(number(0), number(9), false, 9, 11).size());
            }
        }
    }

    @Test
    void keysAndValuesMayHaveAMegabyte() throws IOException {
        keepsEntryOf(1 << 20);
    }

    @Test
    @Tag("ci")
    @Timeout(600)
    void keysAndValuesMayHaveTheGreatestLength() throws IOException {
        keepsEntryOf(64 << 20);
    }

    private void keepsEntryOf(int length) throws IOException {
        byte[] large = new byte[length];
        new Random(1).nextBytes(large);
        large[0] = 2;
        try (TableStore store = open()) {
            put(store, large, KEY);
            put(store, KEY, large);
        }
        try (TableStore store = open();
                TableStore.View view = store.view()) {
            assertArrayEquals(large, view.get(KEY));
            assertArrayEquals(KEY, view.get(large));
            assertArrayEquals(
                    large, view.scan(KEY, TableModel.END, true, 1, 1).get(0).getKey());
        }
    }

    @Test
    void everyCallAfterCloseIsRefused() throws IOException {
        TableStore store = open();
        try (TableStore.View view = store.view();
                TableStore.Batch batch = store.newBatch()) {
            batch.put(KEY, KEY);
            store.close();
            assertThrows(IOException.class, () -> view.get(KEY));
            assertThrows(IOException.class, () -> view.scan(KEY, TableModel.END, false, 1, 1));
            assertThrows(IOException.class, () -> batch.write(true));
            assertThrows(IOException.class, store::view);
            assertThrows(IOException.class, store::newBatch);
            assertNotNull(store.statistics());
        } finally {
            store.close();
        }
    }

    @Test
    void otherThreadsReadTheirViewsBesideWritesUntilTheStoreIsClosed() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        TableStore store = open();
        try {
            AtomicBoolean isClosing = new AtomicBoolean();
            CountDownLatch haveRead = new CountDownLatch(3);
            List<Future<?>> readers = new ArrayList<>();
            TableModel model = new TableModel(3);
            for (int batch = 1; batch <= 100; batch++) {
                model.writeNext(store, false);
                if (batch % 20 == 0 && readers.size() < 3) {
                    TableStore.View view = store.view();
                    TableModel expected = model.copy();
                    readers.add(threads.submit(() -> readUntilClosed(view, expected, haveRead, isClosing)));
                }
            }
            haveRead.await();
            isClosing.set(true);
            store.close();
            for (Future<?> reader : readers) {
                reader.get();
            }
        } finally {
            store.close();
            threads.shutdownNow();
        }
    }

    private static void readUntilClosed(
            TableStore.View view, TableModel expected, CountDownLatch haveRead, AtomicBoolean isClosing) {
        try (view) {
            try {
                expected.assertRandomReads(view, "the first reads of another thread");
            } finally {
                haveRead.countDown();
            }
            while (!Thread.currentThread().isInterrupted()) {
                expected.assertRandomReads(view, "reads of another thread");
            }
        } catch (IOException e) {
            assertTrue(isClosing.get(), () -> "a read of an open store has failed: " + e);
        }
    }
}
