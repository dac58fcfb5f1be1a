package dev.huck.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which files the Chronicle store syncs and in which order, and how the store behaves after a disk failure. */
@Tag("ci")
class ChronicleDurabilityTest {
    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

    @TempDir
    private Path folder;

    /** Records the sync operations, and fails on demand. */
    private class RecordingDisk implements ChronicleDiskOperations {
        private final List<String> asked = new ArrayList<>();
        private int failAfter = Integer.MAX_VALUE;
        private boolean failsOnce;
        private long usable = Long.MAX_VALUE;
        private boolean refusesDeletion;

        private void recordOperation(String what) throws IOException {
            asked.add(what);
            if (asked.size() > failAfter) {
                if (failsOnce) {
                    failAfter = Integer.MAX_VALUE;
                }
                throw new IOException("Input/output error");
            }
        }

        @Override
        public void force(Path path, FileChannel file, boolean metadata) throws IOException {
            recordOperation(metadata ? "file and length" : "file");
            ChronicleDiskOperations.REAL.force(path, file, metadata);
        }

        @Override
        public void syncDirectory(Path directory) throws IOException {
            String name = folder.toRealPath().relativize(directory).toString();
            recordOperation(name.replaceFirst("(queue-.{8}).*", "$1")); // Omits the queue's random key.
            ChronicleDiskOperations.REAL.syncDirectory(directory);
        }

        @Override
        public void delete(Path file) throws IOException {
            if (refusesDeletion) {
                throw new IOException("Operation not permitted");
            }
            if (usable != Long.MAX_VALUE) {
                usable += Files.size(file);
            }
            ChronicleDiskOperations.REAL.delete(file);
        }

        @Override
        public long usableSpace(Path directory) {
            return usable;
        }

        List<String> drainOperations() {
            List<String> taken = List.copyOf(asked);
            asked.clear();
            return taken;
        }
    }

    private final RecordingDisk disk = new RecordingDisk();

    private ChronicleLogStore open(long segmentBytes) throws IOException {
        return ChronicleLogStore.open(folder.resolve("log"), disk, segmentBytes);
    }

    @Test
    void newSegmentAndItsDirectoriesAreSyncedBeforeEntriesAreWritten() throws IOException {
        try (ChronicleLogStore store = open(ChronicleTestLogs.LARGE_SEGMENT)) {
            assertEquals(List.of(), disk.drainOperations());
            store.append(ChronicleTestLogs.entries(1, 1, 1));
            assertEquals(List.of("log", "file and length", "log/queue-00000000"), disk.drainOperations());
        }
    }

    @Test
    void previousSegmentIsSyncedBeforeTheNextIsStarted() throws IOException {
        try (ChronicleLogStore store = open(ChronicleTestLogs.ONE_ENTRY_SEGMENT)) {
            store.sync();
            disk.drainOperations();
            store.append(ChronicleTestLogs.entries(1, 1, 1));
            // The initial bounds record already fills such a small segment.
            assertEquals(List.of("file and length", "log/queue-00000000"), disk.drainOperations());
            store.append(ChronicleTestLogs.entries(2, 2, 1));
            assertEquals(List.of("file", "file and length", "log/queue-00000000"), disk.drainOperations());
            store.sync();
            assertEquals(List.of("file"), disk.drainOperations());
            store.sync();
            assertEquals(List.of(), disk.drainOperations(), "nothing is left to sync");
        }
    }

    @Test
    void recoveredDataIsSyncedBeforeTheSyncMarkerAdvances() throws IOException {
        List<StoreChange> changes = List.of(
                ChronicleLogStore::sync,
                ChronicleLogStore::shrink,
                store -> store.truncateSuffix(1),
                store -> store.append(ChronicleTestLogs.entries(2, 2, 1)));
        for (StoreChange change : changes) {
            try (ChronicleLogStore store = open(ChronicleTestLogs.LARGE_SEGMENT)) {
                store.append(ChronicleTestLogs.entries(1, 1, 1));
            }
            List<ChronicleSegment> segments = ChronicleSegment.list(folder.resolve("log"));
            ChronicleSegment newest = segments.get(segments.size() - 1);
            disk.drainOperations();
            try (ChronicleLogStore store = open(ChronicleTestLogs.LARGE_SEGMENT)) {
                assertEquals(List.of(), disk.drainOperations(), "opening must not sync anything");
                assertEquals(newest.number(), ChronicleQueuePosition.segment(markerPosition()));
                change.applyTo(store);
                assertEquals(
                        List.of(
                                "file and length",
                                queue(newest.number()),
                                "log",
                                "file and length",
                                queue(newest.number() + 1)),
                        disk.drainOperations().subList(0, 5));
                assertEquals(newest.number() + 1, ChronicleQueuePosition.segment(markerPosition()));
                store.reset(LogPosition.START);
            }
        }
    }

    private String queue(int number) {
        return String.format("log/queue-%08x", number);
    }

    private interface StoreChange {
        void applyTo(ChronicleLogStore store) throws IOException;
    }

    @Test
    void failedSyncMakesAllLaterChangesFail() throws IOException {
        try (ChronicleLogStore store = open(ChronicleTestLogs.LARGE_SEGMENT)) {
            store.append(ChronicleTestLogs.entries(1, 3, 1));
            disk.drainOperations();
            disk.failAfter = 0;
            disk.failsOnce = true;
            IOException failed = assertThrows(IOException.class, store::sync);
            assertTrue(failed.getMessage().contains("Input/output error"), failed::getMessage);
            assertEquals(1, disk.drainOperations().size());
            List<org.junit.jupiter.api.function.Executable> changes = List.of(
                    store::sync,
                    store::shrink,
                    () -> store.append(ChronicleTestLogs.entries(4, 4, 1)),
                    () -> store.truncateSuffix(2),
                    () -> store.truncatePrefix(2),
                    () -> store.reset(LogPosition.START));
            for (var change : changes) {
                IOException refused = assertThrows(IOException.class, change);
                assertTrue(refused.getMessage().contains(failed.getMessage()), refused::getMessage);
            }
            assertEquals(List.of(), disk.drainOperations(), "a failed store must not sync again");
            assertEquals(
                    ChronicleTestLogs.described(ChronicleTestLogs.entries(1, 3, 1)), ChronicleTestLogs.read(store));
        }
    }

    @Test
    void failedSyncDoesNotAdvanceTheSyncMarker() throws IOException {
        long before;
        try (ChronicleLogStore store = open(ChronicleTestLogs.LARGE_SEGMENT)) {
            store.append(ChronicleTestLogs.entries(1, 3, 1));
            before = markerPosition();
            disk.failAfter = 0;
            disk.asked.clear();
            assertThrows(IOException.class, store::sync);
        }
        assertEquals(before, markerPosition());
    }

    private long markerPosition() throws IOException {
        try (ChronicleSyncMarker mark = ChronicleSyncMarker.open(folder.resolve("log"))) {
            return mark.queuePosition();
        }
    }

    @Test
    void failedSyncOfANewSegmentMakesAllLaterChangesFail() throws IOException {
        for (int failAfter = 0; failAfter < 3; failAfter++) {
            try (ChronicleLogStore store = ChronicleLogStore.open(
                    folder.resolve("log" + failAfter), disk, ChronicleTestLogs.ONE_ENTRY_SEGMENT)) {
                store.append(ChronicleTestLogs.entries(1, 1, 1));
                disk.asked.clear();
                disk.failAfter = failAfter;
                disk.failsOnce = true;
                assertThrows(IOException.class, () -> store.append(ChronicleTestLogs.entries(2, 2, 1)));
                assertEquals(1, store.last().index());
                assertThrows(IOException.class, () -> store.append(ChronicleTestLogs.entries(2, 2, 1)));
                assertThrows(IOException.class, store::sync);
            }
            try (ChronicleLogStore store = ChronicleLogStore.open(
                    folder.resolve("log" + failAfter), disk, ChronicleTestLogs.ONE_ENTRY_SEGMENT)) {
                assertEquals(1, store.last().index());
            }
        }
    }

    @Test
    void failureToSyncRecoveredDataFailsTheFirstSyncAndLeavesTheLogIntact() throws IOException {
        try (ChronicleLogStore store = open(ChronicleTestLogs.LARGE_SEGMENT)) {
            store.append(ChronicleTestLogs.entries(1, 3, 1));
        }
        for (int failAfter = 0; failAfter < 5; failAfter++) {
            disk.asked.clear();
            disk.failAfter = failAfter;
            disk.failsOnce = true;
            try (ChronicleLogStore store = open(ChronicleTestLogs.LARGE_SEGMENT)) {
                long before = markerPosition();
                IOException failed = assertThrows(IOException.class, store::sync);
                assertTrue(failed.getMessage().contains("Input/output error"), failed::getMessage);
                IOException refused = assertThrows(IOException.class, store::sync, "the failure must be permanent");
                assertTrue(refused.getMessage().contains(failed.getMessage()), refused::getMessage);
                assertEquals(before, markerPosition());
            }
        }
        disk.failAfter = Integer.MAX_VALUE;
        try (ChronicleLogStore store = open(ChronicleTestLogs.LARGE_SEGMENT)) {
            assertEquals(
                    ChronicleTestLogs.described(ChronicleTestLogs.entries(1, 3, 1)), ChronicleTestLogs.read(store));
        }
    }

    @Test
    void noSegmentIsStartedOnAnAlmostFullDisk() throws IOException {
        try (ChronicleLogStore store = open(ChronicleTestLogs.ONE_ENTRY_SEGMENT)) {
            store.append(ChronicleTestLogs.entries(1, 1, 1));
            disk.usable = 1 << 20;
            IOException full = assertThrows(IOException.class, () -> store.append(ChronicleTestLogs.entries(2, 2, 1)));
            assertTrue(full.getMessage().startsWith("disk full: "), full::getMessage);
            disk.usable = Long.MAX_VALUE;
            assertThrows(IOException.class, () -> store.append(ChronicleTestLogs.entries(2, 2, 1)));
        }
        disk.usable = 1 << 20;
        assertThrows(IOException.class, () -> open(ChronicleTestLogs.LARGE_SEGMENT));
    }

    @Test
    void obsoleteSegmentsAreDeletedOnAFullDiskBeforeANewSegmentIsStarted() throws IOException {
        try (ChronicleLogStore store = open(ChronicleTestLogs.ONE_ENTRY_SEGMENT)) {
            store.append(List.of(new LogEntry(1, 1, new byte[9 << 20])));
            store.append(ChronicleTestLogs.entries(2, 2, 1));
            store.truncatePrefix(1);
        }
        disk.usable = 0;
        try (ChronicleLogStore store = open(ChronicleTestLogs.ONE_ENTRY_SEGMENT)) {
            int files = ChronicleTestLogs.segmentFiles(folder).size();
            disk.failAfter = 0;
            disk.failsOnce = true;
            disk.asked.clear();
            assertThrows(IOException.class, store::sync);
            assertEquals(
                    files,
                    ChronicleTestLogs.segmentFiles(folder).size(),
                    "no deletion before the compaction is synced");
        }
        try (ChronicleLogStore store = open(ChronicleTestLogs.ONE_ENTRY_SEGMENT)) {
            store.sync();
            assertEquals(new LogPosition(1, 1), store.base());
            assertEquals(
                    ChronicleTestLogs.described(ChronicleTestLogs.entries(2, 2, 1)), ChronicleTestLogs.read(store));
            store.append(ChronicleTestLogs.entries(3, 3, 1));
        }
    }

    @Test
    void shrinkOnAFullDiskDeletesSegmentsBeforeItStartsANewOne() throws IOException {
        try (ChronicleLogStore store = open(ChronicleTestLogs.ONE_ENTRY_SEGMENT)) {
            store.append(List.of(new LogEntry(1, 1, new byte[9 << 20])));
            store.append(ChronicleTestLogs.entries(2, 2, 1));
            store.truncatePrefix(2);
            disk.usable = 0;
            ChronicleTestLogs.shrink(store);
            assertEquals(1, ChronicleTestLogs.segmentFiles(folder).size());
        }
    }

    @Test
    void failedSegmentDeletionIsHarmlessAndRetriedLater() throws IOException {
        try (ChronicleLogStore store = open(ChronicleTestLogs.ONE_ENTRY_SEGMENT)) {
            store.append(ChronicleTestLogs.entries(1, 5, 1));
            store.sync();
            int files = ChronicleTestLogs.segmentFiles(folder).size();
            store.truncatePrefix(4);
            disk.refusesDeletion = true;
            store.sync();
            ChronicleTestLogs.shrink(store);
            assertEquals(files, ChronicleTestLogs.segmentFiles(folder).size());
            disk.refusesDeletion = false;
            ChronicleTestLogs.shrink(store);
            assertEquals(1, ChronicleTestLogs.segmentFiles(folder).size());
            store.append(ChronicleTestLogs.entries(6, 6, 1));
            assertEquals(
                    ChronicleTestLogs.described(ChronicleTestLogs.entries(5, 6, 1)), ChronicleTestLogs.read(store));
        }
    }

    @Test
    void failedOpenLeavesNoFileOpen() throws IOException {
        assumeTrue(Files.isDirectory(DESCRIPTORS));
        try (ChronicleLogStore store = open(ChronicleTestLogs.ONE_ENTRY_SEGMENT)) {
            store.append(ChronicleTestLogs.entries(1, 5, 1));
        }
        disk.usable = 0;
        assertFailedOpensLeaveNothingOpen();
        disk.usable = Long.MAX_VALUE;
        ChronicleTestLogs.writeUnknownFormat(folder.resolve("log"), 3);
        assertFailedOpensLeaveNothingOpen();
    }

    private void assertFailedOpensLeaveNothingOpen() throws IOException {
        int idle = ChronicleSegment.IDLE_FILE_COUNT.get();
        for (int i = 0; i < 5; i++) {
            assertThrows(IOException.class, () -> open(ChronicleTestLogs.ONE_ENTRY_SEGMENT));
            // Only this log's read-only files are checked, because Chronicle closes its own files with a delay.
            assertEquals(List.of(), openForReading(), "opened " + (i + 1) + " times");
            assertEquals(idle, ChronicleSegment.IDLE_FILE_COUNT.get());
        }
    }

    private List<String> openForReading() throws IOException {
        List<String> open = new ArrayList<>();
        try (Stream<Path> descriptors = Files.list(DESCRIPTORS)) {
            for (Path descriptor : descriptors.toList()) {
                try {
                    String file = Files.readSymbolicLink(descriptor).toString();
                    String info = Files.readString(
                            DESCRIPTORS.resolveSibling("fdinfo").resolve(descriptor.getFileName()));
                    boolean reads = info.lines().anyMatch(line -> line.matches("flags:.*0"));
                    if (reads && file.startsWith(folder.toRealPath().toString()) && file.contains(".cq4")) {
                        open.add(file);
                    }
                } catch (NoSuchFileException e) {
                    // This descriptor was closed while the descriptors were listed.
                }
            }
        }
        return open;
    }

    @Test
    void failedSegmentRollLeavesNoFileOpenAfterClose() throws IOException {
        int idle = ChronicleSegment.IDLE_FILE_COUNT.get();
        try (ChronicleLogStore store = open(ChronicleTestLogs.ONE_ENTRY_SEGMENT)) {
            store.append(ChronicleTestLogs.entries(1, 1, 1));
            ChronicleTestLogs.read(store);
            assertEquals(idle + 1, ChronicleSegment.IDLE_FILE_COUNT.get());
            disk.asked.clear();
            disk.failAfter = 0;
            assertThrows(
                    IOException.class,
                    () -> store.append(ChronicleTestLogs.entries(2, 2, 1)),
                    "the sync before the roll must fail");
        }
        assertEquals(idle, ChronicleSegment.IDLE_FILE_COUNT.get());
        disk.failAfter = Integer.MAX_VALUE;
        try (ChronicleLogStore store = open(ChronicleTestLogs.ONE_ENTRY_SEGMENT)) {
            store.append(ChronicleTestLogs.entries(2, 2, 1));
            ChronicleTestLogs.read(store);
            store.sync();
            disk.asked.clear();
            disk.failAfter = 0;
            IOException failed =
                    assertThrows(IOException.class, () -> store.append(ChronicleTestLogs.entries(3, 3, 1)));
            assertTrue(failed.getMessage().startsWith("writing " + folder.toRealPath()), failed::getMessage);
        }
        assertEquals(idle, ChronicleSegment.IDLE_FILE_COUNT.get());
    }

    @Test
    void interruptDuringSyncDoesNotHideADiskError() throws IOException {
        boolean[] failAfter = {false};
        RecordingDisk interrupted = new RecordingDisk() {
            @Override
            public void forceUninterruptibly(Path path, RandomAccessFile file) throws IOException {
                if (failAfter[0]) {
                    throw new IOException("Input/output error");
                }
                ChronicleDiskOperations.REAL.forceUninterruptibly(path, file);
            }

            @Override
            public void force(Path path, FileChannel file, boolean metadata) throws IOException {
                super.force(path, file, metadata);
                if (!metadata) {
                    file.close();
                    throw new ClosedByInterruptException();
                }
            }
        };
        try (ChronicleLogStore store =
                ChronicleLogStore.open(folder.resolve("log"), interrupted, ChronicleTestLogs.LARGE_SEGMENT)) {
            for (int index = 1; index <= 3; index++) {
                store.append(ChronicleTestLogs.entries(index, index, 1));
                store.sync();
                assertTrue(Thread.interrupted(), "the interrupt status must be kept");
            }
            store.append(ChronicleTestLogs.entries(4, 4, 1));
            failAfter[0] = true;
            IOException failed = assertThrows(IOException.class, store::sync);
            assertTrue(failed.getMessage().contains("Input/output error"), failed::getMessage);
            assertTrue(Thread.interrupted(), "the interrupt status must be kept");
        }
    }

    /** Otherwise a power failure could restore the old bounds, which need the deleted segments. */
    @Test
    void segmentsAreDeletedOnlyAfterTheNewBoundsAreSynced() throws IOException {
        int files;
        try (ChronicleLogStore store = open(ChronicleTestLogs.ONE_ENTRY_SEGMENT)) {
            store.append(ChronicleTestLogs.entries(1, 5, 1));
            files = ChronicleTestLogs.segmentFiles(folder).size();
            store.truncatePrefix(4);
            assertEquals(files, ChronicleTestLogs.segmentFiles(folder).size());
            disk.drainOperations();
            disk.failAfter = 0;
            assertThrows(IOException.class, store::sync);
            assertEquals(files, ChronicleTestLogs.segmentFiles(folder).size());
        }
        disk.failAfter = Integer.MAX_VALUE;
        try (ChronicleLogStore store = open(ChronicleTestLogs.ONE_ENTRY_SEGMENT)) {
            assertEquals(new LogPosition(4, 1), store.base());
            assertEquals(
                    ChronicleTestLogs.described(ChronicleTestLogs.entries(5, 5, 1)), ChronicleTestLogs.read(store));
            assertEquals(files, ChronicleTestLogs.segmentFiles(folder).size());
            store.sync();
            assertTrue(Files.exists(folder.resolve("log")));
            assertEquals(2, ChronicleTestLogs.segmentFiles(folder).size());
        }
    }

    /** At the lowest durability level the engine rarely calls sync. */
    @Test
    void obsoleteSegmentsAreDeletedEvenIfSyncIsNeverCalled() throws IOException {
        try (ChronicleLogStore store = open(ChronicleTestLogs.ONE_ENTRY_SEGMENT)) {
            for (int i = 1; i <= 20; i++) {
                store.append(ChronicleTestLogs.entries(i, i, 1));
                store.truncatePrefix(i);
            }
            assertTrue(
                    ChronicleTestLogs.segmentFiles(folder).size() <= 3,
                    ChronicleTestLogs.segmentFiles(folder)::toString);
        }
    }

    /**
     * The newest segment records the log's bounds even if it holds no entry. Without that segment, the log could not be
     * opened after a power failure.
     */
    @Test
    void newestSegmentIsKeptWhenAFullDiskForcesDeletions() throws IOException {
        try (ChronicleLogStore store = open(ChronicleTestLogs.ONE_ENTRY_SEGMENT)) {
            store.append(List.of(new LogEntry(1, 1, new byte[9 << 20])));
            store.append(ChronicleTestLogs.entries(2, 3, 1));
            disk.refusesDeletion = true; // Leaves an obsolete segment to delete later.
            store.truncatePrefix(1);
        }
        try (ChronicleLogStore store = open(ChronicleTestLogs.LARGE_SEGMENT)) {
            store.sync();
        }
        disk.refusesDeletion = false;
        List<Path> files = ChronicleTestLogs.segmentFiles(folder);
        Path newest = files.get(files.size() - 1);
        disk.usable = 0;
        disk.asked.clear();
        disk.failAfter = 2; // Simulates a power failure after the deletion.
        assertThrows(IOException.class, () -> {
            try (ChronicleLogStore store = open(ChronicleTestLogs.LARGE_SEGMENT)) {
                store.sync();
            }
        });
        assertFalse(Files.exists(files.get(0)), "the obsolete segment must be deleted");
        assertTrue(Files.exists(newest));
        disk.usable = Long.MAX_VALUE;
        disk.failAfter = Integer.MAX_VALUE;
        try (ChronicleLogStore store = open(ChronicleTestLogs.LARGE_SEGMENT)) {
            assertEquals(
                    ChronicleTestLogs.described(ChronicleTestLogs.entries(2, 3, 1)), ChronicleTestLogs.read(store));
        }
    }
}
