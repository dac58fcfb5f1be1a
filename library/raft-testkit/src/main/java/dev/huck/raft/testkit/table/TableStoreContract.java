package dev.huck.raft.testkit.table;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.CorruptTableStoreException;
import dev.huck.raft.api.spi.TableStore;
import dev.huck.raft.api.spi.TableStoreProvider;
import dev.huck.raft.testkit.log.disk.SmallDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The tests that a {@link TableStore} on disk must pass. Extend this class, and implement {@link #provider}. Besides the inherited tests,
 * it crashes the store, damages its files and fills its disk. The slow tests have the tag {@code ci}. The test of a full disk needs Linux
 * and root, and is skipped elsewhere. No test cuts the power, so none notices a missing sync.
 */
@SuppressWarnings("ByteBufferBackingArray") // Each buffer wraps a whole array, to give it an equals method.
public abstract class TableStoreContract extends TableStoreMapContract {
    static final long MEMORY_BYTES = 16 << 20;

    private @Nullable Path root;
    private TableStore.@Nullable Factory factory;

    /** For subclasses, which JUnit instantiates once for each test. */
    protected TableStoreContract() {}

    /**
     * Returns the provider under test.
     *
     * @return an object of a public class with a public constructor without parameters
     */
    protected abstract TableStoreProvider provider();

    /**
     * Returns the options that a JVM needs to run the store on the class path.
     *
     * @return none by default
     */
    protected List<String> jvmOptions() {
        return List.of();
    }

    @BeforeEach
    final void createFactory(@TempDir Path temporary) {
        root = temporary;
        factory = provider().newFactory(MEMORY_BYTES);
    }

    @AfterEach
    final void closeFactory() {
        factory().close();
    }

    private TableStore.Factory factory() {
        return Objects.requireNonNull(factory);
    }

    private Path folder(String name) throws IOException {
        return Files.createDirectories(Objects.requireNonNull(root).resolve(name));
    }

    @Override
    protected final TableStore open() throws IOException {
        return factory().open(folder("store"));
    }

    @Test
    void nameHasOnlyLowerCaseLettersAndDigits() {
        assertTrue(provider().name().matches("[a-z0-9]+"), provider().name());
    }

    @Test
    void storesOfAFactoryAreSeparateAndOutliveIt() throws IOException {
        try (TableStore first = open();
                TableStore second = factory().open(folder("second"))) {
            factory().close();
            TableModel model = new TableModel(1);
            model.writeNext(first, true);
            assertEquals(model.contents(), TableModel.contents(first));
            assertEquals(List.of(), TableModel.contents(second));
        }
    }

    @Test
    void copyOfAnOpenStoreHasAllSyncedBatchesAndOnlyWholeOnes() throws IOException {
        Map<Path, ByteBuffer> files;
        try (TableStore store = open()) {
            TableModel model = new TableModel(4);
            for (int batch = 1; batch <= 30; batch++) {
                model.writeNext(store, batch == 20);
            }
            // Background work may change the files, and a copy stands for a crash only if it shows one moment.
            do {
                files = readFiles(folder("store"));
            } while (!files.equals(readFiles(folder("store"))));
        }
        try (TableStore store = factory().open(writeFiles(files, folder("copy")))) {
            KilledTableWriter.assertHasPrefix(store, 4, 20);
        }
    }

    @Test
    @Tag("ci")
    void killedProcessLeavesAllSyncedBatchesAndOnlyWholeOnes() throws Exception {
        for (int seed = 1; seed <= 3; seed++) {
            Path folder = folder("killed" + seed);
            int synced = KilledTableWriter.run(provider(), jvmOptions(), folder, seed, 50 * seed * seed * seed);
            try (TableStore store = factory().open(folder)) {
                KilledTableWriter.assertHasPrefix(store, seed, synced);
            }
        }
    }

    @Test
    void damageToTheLargestFileIsReportedOrHarmless() throws IOException {
        List<String> expected = writeInTwoOpenings();
        Map<Path, ByteBuffer> files = readFiles(folder("store"));
        Path largest = Collections.max(
                files.keySet(),
                Comparator.comparingInt(
                        name -> Objects.requireNonNull(files.get(name)).capacity()));
        damage(files, largest, 1, expected);
    }

    @Test
    @Tag("ci")
    void damageToAnyFileIsReportedOrHarmless() throws IOException {
        List<String> expected = writeInTwoOpenings();
        Map<Path, ByteBuffer> files = readFiles(folder("store"));
        for (Path name : files.keySet()) {
            damage(files, name, 8, expected);
        }
    }

    /** Many stores keep what the last process wrote in another kind of file than older data. */
    private List<String> writeInTwoOpenings() throws IOException {
        TableModel model = new TableModel(5);
        for (int opening = 0; opening < 2; opening++) {
            try (TableStore store = open()) {
                for (int batch = 1; batch <= 20; batch++) {
                    model.writeNext(store, batch == 20);
                }
            }
        }
        return model.contents();
    }

    /** Deletes a file, empties it, and both cuts it and flips a bit at some places, each time in a new copy of the store. */
    private void damage(Map<Path, ByteBuffer> files, Path name, int places, List<String> expected) throws IOException {
        byte[] content = Objects.requireNonNull(files.get(name)).array();
        Map<Path, ByteBuffer> damaged = new TreeMap<>(files);
        damaged.remove(name);
        assertReportedOrHarmless(damaged, name + " deleted", expected);
        damaged.put(name, ByteBuffer.allocate(0));
        assertReportedOrHarmless(damaged, name + " emptied", expected);
        for (int place = 1; place <= places && content.length > 0; place++) {
            int offset = (int) ((long) content.length * place / (places + 1));
            damaged.put(name, ByteBuffer.wrap(Arrays.copyOf(content, offset)));
            assertReportedOrHarmless(damaged, name + " cut at " + offset, expected);
            byte[] flipped = content.clone();
            flipped[offset] ^= 4;
            damaged.put(name, ByteBuffer.wrap(flipped));
            assertReportedOrHarmless(damaged, name + " flipped at " + offset, expected);
        }
    }

    private void assertReportedOrHarmless(Map<Path, ByteBuffer> files, String damage, List<String> expected)
            throws IOException {
        Path folder = writeFiles(files, Files.createTempDirectory(folder("damaged"), "store"));
        boolean wasOpened = false;
        try (TableStore store = factory().open(folder)) {
            wasOpened = true;
            assertEquals(expected, TableModel.contents(store), damage);
        } catch (CorruptTableStoreException e) {
            assertTrue(
                    wasOpened || readFiles(folder).keySet().containsAll(files.keySet()),
                    damage + ": the refused store has lost files");
        } catch (IOException e) {
            throw new AssertionError(damage + ": not reported as damage", e);
        }
    }

    @Test
    @Tag("ci")
    void fullDiskFailsAWriteAndLosesNoSyncedBatch() throws IOException {
        // A store may load its native library from the first folder that it opens.
        open().close();
        Path mountPoint = folder("small");
        try (SmallDisk disk = SmallDisk.mount(mountPoint, "16m")) {
            AtomicInteger synced = new AtomicInteger();
            IOException failure = assertThrows(IOException.class, () -> {
                try (TableStore store = factory().open(mountPoint)) {
                    while (synced.get() < 1000) {
                        put(store, number(synced.get()), noise(synced.get()));
                        synced.incrementAndGet();
                    }
                }
            });
            assertFalse(failure instanceof CorruptTableStoreException, failure::toString);
            assertTrue(synced.get() > 0, failure::toString);
            disk.resize("128m");
            try (TableStore store = factory().open(mountPoint);
                    TableStore.View view = store.view()) {
                for (int i = 0; i < synced.get(); i++) {
                    assertArrayEquals(noise(i), view.get(number(i)));
                }
                put(store, number(0), noise(1));
            }
        }
    }

    @Test
    @Tag("ci")
    void deletedEntriesGiveTheirSpaceBackWithoutFurtherWrites() throws Exception {
        int count = 400;
        try (TableStore byKey = open();
                TableStore byRange = factory().open(folder("second"))) {
            for (int i = 0; i < count; i++) {
                put(byKey, number(i), noise(i));
                put(byRange, number(i), noise(i));
            }
            awaitSize(byKey, bytes -> bytes > 30 << 20);
            awaitSize(byRange, bytes -> bytes > 30 << 20);
            try (TableStore.Batch keys = byKey.newBatch();
                    TableStore.Batch range = byRange.newBatch()) {
                for (int i = 0; i < count; i++) {
                    keys.delete(number(i));
                }
                keys.write(true);
                range.deleteRange(number(0), number(count));
                range.write(true);
            }
            awaitSize(byKey, bytes -> bytes < 10 << 20);
            awaitSize(byRange, bytes -> bytes < 10 << 20);
        }
    }

    private static void awaitSize(TableStore store, LongPredicate isExpected) throws InterruptedException {
        long start = System.nanoTime();
        while (!isExpected.test(store.statistics().diskBytes())) {
            assertTrue(
                    System.nanoTime() - start < TimeUnit.MINUTES.toNanos(1),
                    () -> "after a minute: " + store.statistics());
            Thread.sleep(50);
        }
    }

    private static byte[] noise(int seed) {
        byte[] value = new byte[100_000];
        new Random(seed).nextBytes(value);
        return value;
    }

    private static Map<Path, ByteBuffer> readFiles(Path folder) throws IOException {
        Map<Path, ByteBuffer> files = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(folder)) {
            for (Path path : paths.filter(Files::isRegularFile).toList()) {
                files.put(folder.relativize(path), ByteBuffer.wrap(Files.readAllBytes(path)));
            }
        } catch (NoSuchFileException | UncheckedIOException e) {
            if (!(e instanceof NoSuchFileException || e.getCause() instanceof NoSuchFileException)
                    || Files.notExists(folder)) {
                throw e;
            }
            // The store has deleted a file meanwhile.
            return readFiles(folder);
        }
        return files;
    }

    private static Path writeFiles(Map<Path, ByteBuffer> files, Path folder) throws IOException {
        for (Map.Entry<Path, ByteBuffer> file : files.entrySet()) {
            Path path = folder.resolve(file.getKey());
            Files.createDirectories(Objects.requireNonNull(path.getParent()));
            Files.write(path, file.getValue().array());
        }
        return folder;
    }
}
