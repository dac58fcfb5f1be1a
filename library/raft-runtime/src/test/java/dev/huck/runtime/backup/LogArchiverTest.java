package dev.huck.runtime.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.entry.LogEntryCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests writing and reading the archived log, with two writers in one folder. */
class LogArchiverTest {
    private static final long CLUSTER = -5;
    private static final Duration WEEK = Duration.ofDays(7);

    @TempDir
    Path root;

    private static List<LogEntry> entries(long first, long last) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(index -> new LogEntry(index, 1, LogEntryCodec.noop(index)))
                .toList();
    }

    private LogArchiver archiver(long writer, ArchiveQueue queue) throws IOException {
        ArchiveFiles.createFolders(
                ArchiveFolder.of(BackupPath.of(root), CLUSTER).local());
        return new LogArchiver(ArchiveFolder.of(BackupPath.of(root), CLUSTER), CLUSTER, writer, WEEK, queue, List::of);
    }

    private static void flush(LogArchiver archiver) throws IOException {
        archiver.flush(0, ArchiveProgress.Confirmation.NONE, true);
    }

    /** Archives entries as one run of a node would, and returns the segment that begins with the first of them. */
    private Path archive(long writer, long first, long last) throws IOException {
        ArchiveQueue queue = new ArchiveQueue(1 << 20);
        queue.add(entries(first, last));
        flush(archiver(writer, queue));
        return ArchiveFolder.segment(ArchiveFolder.of(BackupPath.of(root), CLUSTER), CLUSTER, first, writer)
                .file()
                .local();
    }

    private ArchiveFolder list() throws IOException {
        return ArchiveFolder.list(ArchiveFolder.of(BackupPath.of(root), CLUSTER));
    }

    private ArchiveRun read(long from) throws IOException {
        long[] next = {from};
        return ArchiveRun.read(list(), from, entry -> {
            assertEquals(next[0]++, LogEntryCodec.stamp(entry.payload()));
            return true;
        });
    }

    @Test
    void restartedNodeContinuesAfterItsLastCompleteRecord() throws IOException {
        Path file = archive(1, 1, 5);
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) - 3));
        assertEquals(new ArchiveRun(5, 0, false, List.of()), read(1));
        archive(1, 2, 8);
        assertEquals(
                List.of(1L, 5L),
                list().segments().stream().map(ArchiveSegment::first).toList());
        assertEquals(new ArchiveRun(9, 0, false, List.of()), read(1));
    }

    @Test
    void gapIsReportedUnlessAnotherNodeHasTheEntries() throws IOException {
        archive(1, 1, 3);
        archive(1, 7, 9);
        assertEquals("entries 4 to 6 are missing", read(1).describeBreak());
        archive(2, 2, 7);
        assertEquals(new ArchiveRun(10, 0, false, List.of()), read(1));
    }

    @Test
    void everyDamagedByteBreaksTheRunUnlessAnotherNodeHasACopy() throws IOException {
        Path file = archive(1, 1, 3);
        byte[] intact = Files.readAllBytes(file);
        for (int at = 0; at < intact.length; at++) {
            byte[] damaged = intact.clone();
            damaged[at] ^= 16;
            Files.write(file, damaged);
            assertTrue(read(1).isBroken(), "byte " + at);
        }
        archive(2, 1, 3);
        ArchiveRun run = read(1);
        assertEquals(4, run.next());
        assertFalse(run.isBroken());
        assertEquals(1, run.damages().size());
    }

    @Test
    void shorterCopyDoesNotHideTheEntriesAfterADamagedRecord() throws IOException {
        for (long writer : new long[] {1, 3}) {
            archive(2, 1, 3);
            Path file = archive(writer, 1, 4);
            byte[] bytes = Files.readAllBytes(file);
            bytes[bytes.length / 4] ^= 16;
            Files.write(file, bytes);
            assertEquals(4, read(1).next());
            assertTrue(read(1).isBroken());
            Files.delete(file);
        }
    }

    @Test
    void entriesThatAnEarlierReleaseHasReplacedAfterAPowerFailureAreSkipped() throws IOException {
        archive(1, 1, 5);
        archive(2, 1, 8);
        ArchiveFolder.segment(ArchiveFolder.of(BackupPath.of(root), CLUSTER), CLUSTER, 4, 1)
                .append(
                        0,
                        LongStream.rangeClosed(4, 9)
                                .mapToObj(index -> new LogEntry(index, 2, LogEntryCodec.noop(index)))
                                .toList());
        List<Long> terms = new ArrayList<>();
        ArchiveRun.read(list(), 1, entry -> terms.add(entry.term()));
        assertEquals(List.of(1L, 1L, 1L, 2L, 2L, 2L, 2L, 2L, 2L), terms);
        assertEquals(new ArchiveRun(10, 0, false, List.of()), read(7));
    }

    @Test
    void failedWriteIsRepeatedAndAFullQueueDropsItsOldestEntries() throws IOException {
        ArchiveQueue queue = new ArchiveQueue(250);
        LogArchiver archiver = archiver(1, queue);
        queue.add(entries(1, 2));
        flush(archiver);
        Path folder = ArchiveFolder.of(BackupPath.of(root), CLUSTER).local();
        Path away = Files.move(folder, root.resolve("away"));
        queue.add(entries(2, 4));
        assertThrows(IOException.class, () -> flush(archiver));
        queue.add(entries(5, 20));
        Files.move(away, folder);
        long before = archiver.discontinuities();
        flush(archiver);
        assertEquals("entries 5 to 17 are missing", read(1).describeBreak());
        assertTrue(archiver.discontinuities() > before);
        assertEquals(0, archiver.lagNanos());
    }

    @Test
    void failingFolderLeavesMostEntriesInTheQueueWhichLimitsThem() throws IOException {
        ArchiveQueue queue = new ArchiveQueue(16 << 20);
        LogArchiver archiver = archiver(1, queue);
        queue.add(entries(1, 1));
        flush(archiver);
        Path folder = ArchiveFolder.of(BackupPath.of(root), CLUSTER).local();
        Path away = Files.move(folder, root.resolve("away"));
        queue.add(entries(2, 60_000));
        assertThrows(IOException.class, () -> flush(archiver));
        assertTrue(queue.isFilling());
        Files.move(away, folder);
        flush(archiver);
        assertEquals(60_000, archiver.last().index());
    }

    @Test
    void filesOfTwoClustersInOneFolderAreRefused() throws IOException {
        archive(1, 1, 2);
        Files.createFile(list().path()
                .resolve(ArchiveFolder.backupFile(ArchiveFolder.of(BackupPath.of(root), 7), 7, 1)
                        .name())
                .local());
        assertThrows(IOException.class, this::list);
    }
}
