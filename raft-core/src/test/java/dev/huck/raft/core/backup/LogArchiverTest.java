package dev.huck.raft.core.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.model.cluster.Configuration;
import dev.huck.raft.core.model.entry.LogEntryCodec;
import dev.huck.raft.core.platform.jvm.FileSystemDisk;
import dev.huck.raft.core.platform.storage.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests writing, reading and pruning the archived log, with two writers in one folder. */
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
        ArchiveFiles.createFolders(ArchiveFolder.of(root, CLUSTER));
        return new LogArchiver(root, CLUSTER, writer, WEEK, queue);
    }

    /** Archives entries as one run of a node would, and returns the segment that begins with the first of them. */
    private Path archive(long writer, long first, long last) throws IOException {
        ArchiveQueue queue = new ArchiveQueue(1 << 20);
        queue.add(entries(first, last));
        archiver(writer, queue).flush();
        return ArchiveFolder.segment(root, CLUSTER, first, writer).file();
    }

    private ArchiveFolder list() throws IOException {
        return ArchiveFolder.list(ArchiveFolder.of(root, CLUSTER));
    }

    private ArchiveRun read(long from) throws IOException {
        long[] next = {from};
        return ArchiveRun.read(list(), from, entry -> {
            assertEquals(next[0]++, LogEntryCodec.stamp(entry.payload()));
            return true;
        });
    }

    private static Path age(Path file, int days) throws IOException {
        return Files.setLastModifiedTime(file, FileTime.from(Instant.now().minus(Duration.ofDays(days))));
    }

    private Path backup(long index, int days) throws IOException {
        return age(Files.createFile(ArchiveFolder.backupFile(root, CLUSTER, index)), days);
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
    void entriesThatAPowerFailureHasErasedAreReplaced() throws IOException {
        archive(1, 1, 5);
        archive(1, 6, 7);
        archive(2, 1, 8);
        ArchiveQueue queue = new ArchiveQueue(1 << 20);
        queue.add(entries(1, 3));
        queue.add(LongStream.rangeClosed(4, 9)
                .mapToObj(index -> new LogEntry(index, 2, LogEntryCodec.noop(index)))
                .toList());
        archiver(1, queue).flush();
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
        archiver.flush();
        Path folder = ArchiveFolder.of(root, CLUSTER);
        Path away = Files.move(folder, root.resolve("away"));
        queue.add(entries(2, 4));
        assertThrows(IOException.class, archiver::flush);
        queue.add(entries(5, 20));
        Files.move(away, folder);
        long before = archiver.discontinuities();
        archiver.flush();
        assertEquals("entries 5 to 17 are missing", read(1).describeBreak());
        assertTrue(archiver.discontinuities() > before);
        assertEquals(0, archiver.lagNanos());
    }

    @Test
    void failingFolderLeavesMostEntriesInTheQueueWhichLimitsThem() throws IOException {
        ArchiveQueue queue = new ArchiveQueue(16 << 20);
        LogArchiver archiver = archiver(1, queue);
        queue.add(entries(1, 1));
        archiver.flush();
        Path folder = ArchiveFolder.of(root, CLUSTER);
        Path away = Files.move(folder, root.resolve("away"));
        queue.add(entries(2, 60_000));
        assertThrows(IOException.class, archiver::flush);
        assertTrue(queue.isFilling());
        Files.move(away, folder);
        archiver.flush();
        assertEquals(60_000, archiver.lastIndex());
    }

    @Test
    void retentionKeepsWhatTheWholePeriodNeedsAndForeignFiles() throws IOException {
        List<Path> deleted = List.of(archive(1, 1, 10), age(archive(3, 1, 12), 20), backup(5, 20));
        List<Path> kept = List.of(
                age(archive(1, 11, 20), 8),
                age(archive(2, 1, 16), 8),
                archive(1, 21, 30),
                archive(4, 1, 2),
                backup(15, 8),
                backup(25, 0),
                age(Files.createFile(list().path().resolve("notes.log")), 30));
        BackupRetention.apply(list(), 25, Instant.now(), WEEK);
        deleted.forEach(file -> assertFalse(Files.exists(file), file.toString()));
        kept.forEach(file -> assertTrue(Files.exists(file), file.toString()));
        assertEquals(31, read(16).next());
    }

    @Test
    void aShortRetentionDeletesTheLastSegmentOfAFormerReplica() throws IOException {
        Path former = archive(1, 1, 10);
        Path lagging = archive(2, 1, 10);
        Instant now = Instant.now();
        Files.setLastModifiedTime(former, FileTime.from(now.minus(Duration.ofMinutes(21))));
        Files.setLastModifiedTime(lagging, FileTime.from(now.minus(Duration.ofMinutes(19))));
        backup(15, 0);
        BackupRetention.apply(list(), 15, now, Duration.ofMinutes(10));
        assertFalse(Files.exists(former));
        assertTrue(Files.exists(lagging));
    }

    @Test
    void retentionKeepsTheVerifiedBackupEvenIfItSeemsOld() throws IOException {
        archive(1, 1, 10);
        Path verified = backup(5, 30);
        backup(9, 20);
        BackupRetention.apply(list(), 5, Instant.now(), WEEK);
        assertTrue(Files.exists(verified));
    }

    @Test
    void retentionAfterAFailureKeepsTheNewestIntactBackupAndItsLog() throws IOException {
        List<Path> expired = List.of(archive(1, 1, 10), backup(5, 30));
        archive(1, 11, 30);
        Path damaged = backup(25, 10);
        BackupRetention.applyAfterFailure(list(), Instant.now(), WEEK);
        expired.forEach(file -> assertTrue(Files.exists(file), file.toString()));

        Path intact = ArchiveFolder.backupFile(root, CLUSTER, 15);
        Path store = root.resolve("store");
        try (FileSystemDisk disk = new FileSystemDisk(store);
                SnapshotStore snapshots = SnapshotStore.open(disk, 1)) {
            String name = snapshots
                    .save(new LogPosition(15, 1), Configuration.EMPTY, 0, 0, out -> out.writeInt(1))
                    .name();
            age(Files.copy(store.resolve(name), intact), 20);
        }
        BackupRetention.applyAfterFailure(list(), Instant.now(), WEEK);
        expired.forEach(file -> assertFalse(Files.exists(file), file.toString()));
        assertEquals(
                List.of(intact, damaged),
                list().backups().stream().map(ArchiveFolder.Backup::file).toList());
        assertEquals(31, read(16).next());
    }

    @Test
    void filesOfTwoClustersInOneFolderAreRefused() throws IOException {
        archive(1, 1, 2);
        Files.createFile(
                list().path().resolve(ArchiveFolder.backupFile(root, 7, 1).getFileName()));
        assertThrows(IOException.class, this::list);
    }
}
