package dev.huck.runtime.backup;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.disk.FileSystemDisk;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/** Writes the archive of a cluster with one group. */
final class ArchiveFixture {
    static final long CLUSTER = 7;

    final Path folder;

    ArchiveFixture(Path folder) throws IOException {
        this.folder = Files.createDirectories(folder);
    }

    /** Returns entries whose stamps are their indexes in seconds. */
    static List<LogEntry> entries(long first, long last, long term, long seed) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(index -> new LogEntry(
                        index,
                        term,
                        LogEntryCodec.commands(TimeUnit.SECONDS.toNanos(index), seed, List.of(Command.of("set")))))
                .toList();
    }

    Path segment(long writer, long first, long last) throws IOException {
        ArchiveSegment segment = ArchiveFolder.segment(BackupPath.of(folder), CLUSTER, first, writer);
        segment.append(0, entries(first, last, 1, 0));
        return segment.file().local();
    }

    Path backup(long index, Duration stamp) throws IOException {
        Path scratch = folder.resolve("scratch");
        try (FileSystemDisk disk = new FileSystemDisk(scratch);
                SnapshotStore store = SnapshotStore.open(disk, 1)) {
            String name = store.save(
                            new LogPosition(index, 1), Configuration.EMPTY, stamp.toNanos(), 0, out -> out.writeLong(0))
                    .name();
            return Files.copy(
                    scratch.resolve(name),
                    ArchiveFolder.backupFile(BackupPath.of(folder), CLUSTER, index)
                            .local());
        } finally {
            FileSystemDisk.deleteAll(scratch);
        }
    }

    ArchiveFolder list() throws IOException {
        return ArchiveFolder.list(BackupPath.of(folder));
    }

    List<Long> backupIndexes() throws IOException {
        return list().backups().stream().map(ArchiveFolder.Backup::index).toList();
    }
}
