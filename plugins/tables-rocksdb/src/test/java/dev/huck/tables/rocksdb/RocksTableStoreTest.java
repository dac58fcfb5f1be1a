package dev.huck.tables.rocksdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.CorruptTableStoreException;
import dev.huck.raft.api.spi.TableStore;
import dev.huck.raft.api.spi.TableStoreProvider;
import dev.huck.raft.testkit.log.disk.SmallDisk;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.ServiceLoader;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RocksTableStoreTest {
    private static final int END = 1 << 30;

    private final TableStore.Factory factory = new RocksTableStoreProvider().newFactory(16 << 20);

    @TempDir
    private Path folder;

    @AfterEach
    void closeFactory() {
        factory.close();
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(4).putInt(number).array();
    }

    private static void put(TableStore store, int from, int to) throws IOException {
        try (TableStore.Batch batch = store.newBatch()) {
            for (int i = from; i < to; i++) {
                batch.put(key(i), key(i));
            }
            batch.write(true);
        }
    }

    private static List<Integer> scan(TableStore.View view, int from, int to, boolean isDescending, int count)
            throws IOException {
        return view.scan(key(from), key(to), isDescending, count, END).stream()
                .map(entry -> ByteBuffer.wrap(entry.getKey()).getInt())
                .toList();
    }

    private List<Path> files(String suffix) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void scansThatSkipDeletedRunsAgreeWithASortedSetInEveryView() throws IOException {
        Random random = new Random(1);
        TreeSet<Integer> keys = new TreeSet<>();
        List<Map.Entry<TableStore.View, TreeSet<Integer>>> views = new ArrayList<>();
        try (TableStore store = factory.open(folder)) {
            for (int round = 0; round < 150; round++) {
                try (TableStore.Batch batch = store.newBatch()) {
                    int from = random.nextInt(1000);
                    boolean isPut = random.nextInt(3) == 0;
                    int to = from + 1 + random.nextInt(isPut ? 20 : 200);
                    for (int i = from; i < to; i++) {
                        if (isPut) {
                            keys.add(i);
                            batch.put(key(i), key(i));
                        } else {
                            keys.remove(i);
                            batch.delete(key(i));
                        }
                    }
                    batch.write(false);
                }
                views.add(Map.entry(store.view(), new TreeSet<>(keys)));
                for (int read = 0; read < 12; read++) {
                    Map.Entry<TableStore.View, TreeSet<Integer>> view =
                            views.get(Math.max(0, round - random.nextInt(4)));
                    int from = random.nextInt(1000);
                    int to = from + 1 + random.nextInt(500);
                    boolean isDescending = random.nextBoolean();
                    var range = view.getValue().subSet(from, true, to, false);
                    assertEquals(
                            (isDescending ? range.descendingSet() : range)
                                    .stream().limit(2).toList(),
                            scan(view.getKey(), from, to, isDescending, 2),
                            "round " + round);
                }
            }
        }
    }

    @Test
    void frontOfAQueueIsFoundWithoutReadingItsTombstonesAgain() throws Exception {
        try (TableStore store = factory.open(folder)) {
            put(store, 0, 20_001);
        }
        try (TableStore store = factory.open(folder)) {
            try (TableStore.Batch batch = store.newBatch()) {
                for (int i = 0; i < 20_000; i++) {
                    batch.delete(key(i));
                }
                batch.write(false);
            }
            long[] blocks = new long[2];
            try (TableStore.View view = store.view()) {
                for (int i = 0; i < blocks.length; i++) {
                    assertEquals(List.of(20_000), scan(view, 0, END, false, 1));
                    ((RocksTableStore) store).measure();
                    blocks[i] =
                            store.statistics().cacheHits() + store.statistics().cacheMisses();
                }
            }
            assertTrue(blocks[0] > 50 && blocks[1] - blocks[0] < 5, Arrays.toString(blocks));
        }
    }

    @Test
    void lostCurrentFileIsDamageEvenWithoutTheMarker() throws IOException {
        try (TableStore store = factory.open(folder)) {
            put(store, 0, 10);
        }
        Files.delete(folder.resolve("CURRENT"));
        Files.delete(folder.resolve(SyncMarker.NAME));
        List<Path> before = files("");
        assertThrows(CorruptTableStoreException.class, () -> factory.open(folder));
        assertEquals(before, files(""));
    }

    @Test
    void tornLogAfterTheLastSyncIsNoDamageButBeforeItIs() throws IOException {
        long syncedBytes;
        try (TableStore store = factory.open(folder)) {
            put(store, 0, 10);
            syncedBytes = Files.size(files(".log").get(0));
            try (TableStore.Batch batch = store.newBatch()) {
                batch.put(key(10), new byte[1000]);
                batch.write(false);
            }
        }
        Path log = files(".log").get(0);
        byte[] content = Files.readAllBytes(log);
        content[(int) syncedBytes - 1] ^= 1;
        Files.write(log, content);
        assertThrows(CorruptTableStoreException.class, () -> factory.open(folder));
        assertArrayEquals(content, Files.readAllBytes(log));

        content[(int) syncedBytes - 1] ^= 1;
        content[(int) syncedBytes + 500] ^= 1;
        Files.write(log, content);
        try (TableStore store = factory.open(folder);
                TableStore.View view = store.view()) {
            assertEquals(List.of(9), scan(view, 0, END, true, 1));
        }
    }

    @Test
    void crashDuringTheCreationLeavesAnEmptyStore() throws IOException {
        Files.createFile(folder.resolve("LOCK"));
        Files.createFile(folder.resolve("MANIFEST-000001"));
        try (TableStore store = factory.open(folder);
                TableStore.View view = store.view()) {
            assertEquals(List.of(), scan(view, 0, END, false, 1));
        }
    }

    @Test
    void secondOpeningIsRefusedButIsNoDamage() throws IOException {
        try (TableStore store = factory.open(folder)) {
            put(store, 0, 1);
            assertEquals(
                    IOException.class,
                    assertThrows(IOException.class, () -> factory.open(folder)).getClass());
            put(store, 1, 2);
        }
    }

    @Test
    void badArgumentsAndClosedObjectsDoNotReachRocksDb() throws IOException {
        try (TableStore store = factory.open(folder)) {
            TableStore.Batch batch = store.newBatch();
            assertThrows(IllegalArgumentException.class, () -> batch.put(new byte[0], key(1)));
            assertThrows(IllegalArgumentException.class, () -> batch.deleteRange(key(2), key(1)));
            batch.close();
            assertThrows(IOException.class, () -> batch.put(key(1), key(1)));
            put(store, 0, 1);
            TableStore.View view = store.view();
            assertEquals(1, view.scan(new byte[0], key(END), false, 9, END).size());
            view.close();
            view.close();
            assertThrows(IOException.class, () -> view.get(key(0)));
        }
        factory.close();
        assertThrows(IOException.class, () -> factory.open(folder));
    }

    @Test
    void budgetAllowsATenthOfTheTime() {
        long second = TimeUnit.SECONDS.toNanos(1);
        ReclaimBudget budget = new ReclaimBudget(0);
        assertTrue(budget.isAvailable(1000 * second));
        budget.spend(32 * second);
        assertFalse(budget.isAvailable(1019 * second));
        assertTrue(budget.isAvailable(1021 * second));
    }

    @Test
    @Tag("ci")
    @SuppressWarnings({"try", "StreamResourceLeak"}) // The disk only has to stay mounted, and concat closes its parts.
    void haltedProcessLeavesNoLibraryEvenIfAFolderIsNoexec(@TempDir Path mountPoint) throws Exception {
        try (SmallDisk unused = SmallDisk.mount(mountPoint, "64m,noexec")) {
            assertEquals("opened", openAndHalt(mountPoint.resolve("a"), folder.resolve("a")));
            assertEquals("opened", openAndHalt(folder.resolve("b"), mountPoint.resolve("b")));
            String refusal = openAndHalt(mountPoint.resolve("c"), mountPoint.resolve("d"));
            assertTrue(refusal.contains("-Djava.io.tmpdir=DIR"), refusal);
            try (Stream<Path> files = Stream.concat(Files.walk(folder), Files.walk(mountPoint))) {
                assertEquals(
                        List.of(),
                        files.filter(file -> file.toString().endsWith(".so")).toList());
            }
        }
    }

    private static String openAndHalt(Path store, Path temporary) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Djava.io.tmpdir=" + Files.createDirectories(temporary),
                        "-cp",
                        System.getProperty("java.class.path")
                                + File.pathSeparator
                                + System.getProperty("jdk.module.path", ""),
                        OpenAndHalt.class.getName(),
                        Files.createDirectories(store).toString())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return output.strip();
    }

    /** Finds the provider on the class path, and ends without running shutdown hooks. */
    static final class OpenAndHalt {
        private OpenAndHalt() {}

        public static void main(String[] args) {
            try {
                ServiceLoader.load(TableStoreProvider.class)
                        .findFirst()
                        .orElseThrow()
                        .newFactory(16 << 20)
                        .open(Path.of(args[0]));
                System.out.println("opened");
            } catch (IOException e) {
                System.out.println(e.getMessage());
            }
            Runtime.getRuntime().halt(0);
        }
    }
}
