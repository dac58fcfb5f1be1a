package dev.huck.runtime.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.ConfigurationInfo;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.disk.FileSystemDisk;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackupWriterTest {
    private static final long CLUSTER = 7;

    private final NodeStatus status = new NodeStatus(
            "a",
            1,
            CLUSTER,
            Role.LEADER,
            2,
            Optional.of("a:1"),
            6,
            6,
            6,
            5,
            List.of(),
            new ConfigurationInfo(1, true, false, false, 4, 1));

    @TempDir
    Path root;

    @Test
    void snapshotIsRequestedAgainIfEntriesWereAppliedAfterItsRefusal() throws IOException {
        Deque<CompletableFuture<Long>> answers = new ArrayDeque<>(List.of(
                CompletableFuture.failedFuture(new HuckException.Rejected("ERR Nothing new to snapshot")),
                CompletableFuture.completedFuture(6L)));
        ClusterAdmin admin = (ClusterAdmin) Proxy.newProxyInstance(
                ClusterAdmin.class.getClassLoader(),
                new Class<?>[] {ClusterAdmin.class},
                (proxy, method, arguments) -> method.getName().equals("status") ? status : answers.remove());
        Path folder = Files.createDirectories(
                ArchiveFolder.of(BackupPath.of(root), CLUSTER).local());
        try (FileSystemDisk disk = new FileSystemDisk(root.resolve("node"));
                SnapshotStore snapshots = SnapshotStore.open(disk, 2)) {
            BackupWriter writer = new BackupWriter(
                    BackupPath.of(folder), CLUSTER, Options.builder().build(), admin, snapshots, () -> 0, () -> false);

            snapshots.save(new LogPosition(5, 1), Configuration.EMPTY, 0, 0, out -> out.writeLong(0));
            writer.writeIfDue(0, 0);
            snapshots.save(new LogPosition(6, 2), Configuration.EMPTY, 0, 0, out -> out.writeLong(0));
            writer.writeIfDue(0, 0);
        }

        assertEquals(
                List.of(6L),
                ArchiveFolder.list(BackupPath.of(folder)).backups().stream()
                        .map(ArchiveFolder.Backup::index)
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 4_000_000_000_000L})
    void logDecidesWhetherABackupIsDueAtTheStartAndTheFilesTimeDoesNot(long fileMillis) throws IOException {
        ArchiveFixture archive = new ArchiveFixture(
                ArchiveFolder.of(BackupPath.of(root), CLUSTER).local());
        Files.setLastModifiedTime(archive.backup(5, Duration.ofDays(1)), FileTime.fromMillis(fileMillis));
        ClusterAdmin admin = (ClusterAdmin) Proxy.newProxyInstance(
                ClusterAdmin.class.getClassLoader(),
                new Class<?>[] {ClusterAdmin.class},
                (proxy, method, arguments) ->
                        method.getName().equals("status") ? status : CompletableFuture.completedFuture(6L));
        try (FileSystemDisk disk = new FileSystemDisk(root.resolve("node"));
                SnapshotStore snapshots = SnapshotStore.open(disk, 2)) {
            snapshots.save(new LogPosition(6, 2), Configuration.EMPTY, 0, 0, out -> out.writeLong(0));
            BackupWriter writer = new BackupWriter(
                    BackupPath.of(archive.folder),
                    CLUSTER,
                    Options.builder().build(),
                    admin,
                    snapshots,
                    () -> 0,
                    () -> false);
            writer.writeIfDue(0, 0);
            assertEquals(List.of(5L), archive.backupIndexes());
            assertEquals(0, writer.age().orElseThrow().toHours());

            writer.onLogTime(Duration.ofDays(2).toNanos());
            writer.writeIfDue(0, 0);
            assertEquals(List.of(5L, 6L), archive.backupIndexes());
        }
    }
}
