package dev.huck.log.segment;

import static dev.huck.log.segment.DirectFileWriter.BLOCK_BYTES;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On a file system without direct writes, these tests cover the ordinary writes. */
class DirectFileWriterTest {
    @TempDir
    private Path directory;

    @Test
    void interruptsDuringWritesLoseNoBlock() throws Exception {
        Path path = directory.resolve("file");
        byte[] content = new byte[100 * BLOCK_BYTES];
        new Random(1).nextBytes(content);
        FutureTask<Boolean> writing = new FutureTask<>(() -> {
            try (SegmentFile file = new SegmentFile(path, true, true)) {
                for (int at = 0; at < content.length; at += BLOCK_BYTES) {
                    file.write(at, Arrays.copyOfRange(content, at, at + BLOCK_BYTES), BLOCK_BYTES);
                }
            }
            return Thread.interrupted();
        });
        Thread writer = new Thread(writing);
        writer.start();
        for (int i = 0; i < 200 && !writing.isDone(); i++) {
            writer.interrupt();
            LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(200));
        }
        assertTrue(writing.get(), "the interrupt is kept for the thread's owner");
        assertArrayEquals(content, Files.readAllBytes(path));
    }

    /** A read in between brings the last block into the page cache, which the next write bypasses. */
    @Test
    void entriesThatEndAnywhereInABlockAreReadAfterEachAppend() throws IOException {
        Random random = new Random(2);
        List<LogEntry> written = new ArrayList<>();
        try (LogStore store = open()) {
            for (int index = 1; index <= 300; index++) {
                int[] lengths = {
                    random.nextInt(100),
                    BLOCK_BYTES - SegmentRecordHeader.HEADER_BYTES,
                    random.nextInt(3 * BLOCK_BYTES),
                    index % 50 == 3 ? SegmentWriter.MAX_WRITE_BYTES + random.nextInt(BLOCK_BYTES) : 1
                };
                byte[] payload = new byte[lengths[index % 50 == 3 ? 3 : random.nextInt(3)]];
                random.nextBytes(payload);
                written.add(new LogEntry(index, 1, payload));
                store.append(written.subList(index - 1, index));
                assertEntries(written, store, Math.max(1, index - 1));
            }
        }
        try (LogStore store = open()) {
            assertEntries(written, store, 1);
        }
    }

    private LogStore open() throws IOException {
        return SegmentLogStore.open(directory, Durability.HIGH, 4 << 20, SegmentDiskOperations.REAL, Runnable::run);
    }

    private static void assertEntries(List<LogEntry> written, LogStore store, int from) throws IOException {
        List<LogEntry> read = new ArrayList<>();
        store.read(from, read::add);
        assertEquals(written.size() - from + 1, read.size());
        for (LogEntry entry : read) {
            assertArrayEquals(
                    written.get((int) entry.index() - 1).payload(), entry.payload(), "entry " + entry.index());
        }
    }
}
