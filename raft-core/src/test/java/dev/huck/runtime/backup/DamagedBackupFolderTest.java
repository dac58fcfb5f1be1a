package dev.huck.runtime.backup;

import static dev.huck.runtime.backup.ShardedArchiveFixture.SHARDS;
import static dev.huck.runtime.backup.ShardedArchiveFixture.at;
import static dev.huck.runtime.backup.ShardedArchiveFixture.verify;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.admin.RestorePoint;
import dev.huck.raft.core.offline.OfflineNodeDirectory;
import dev.huck.runtime.disk.ReadOnlyDisk;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.snapshot.file.BackupFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deletes each file of a backup folder in turn, and cuts it to many lengths. */
@Tag("long")
class DamagedBackupFolderTest {

    @TempDir
    Path root;

    private ShardedArchiveFixture cluster;

    /** Checks a damaged folder. */
    @FunctionalInterface
    private interface Check {
        void run(String damage) throws IOException;
    }

    private static void damageEachFile(Path folder, Check check) throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.walk(folder)) {
            files = all.filter(Files::isRegularFile).toList();
        }
        for (Path file : files) {
            byte[] intact = Files.readAllBytes(file);
            Files.delete(file);
            check.run(file + " deleted");
            for (int length = intact.length - 1; length >= 0; length -= 13) {
                Files.write(file, Arrays.copyOf(intact, length));
                check.run(file + " cut to " + length);
            }
            Files.write(file, intact);
        }
    }

    @Test
    void archiveNamesTheLossOrHasAllDataUpToTheStatedTime() throws IOException {
        cluster = new ShardedArchiveFixture(root);
        for (int round = 1; round <= 4; round++) {
            long time = 60_000L * round;
            Command mset = cluster.split("mset", 2);
            cluster.write(Groups.DEFAULT, time, Command.of("script"));
            for (String shard : SHARDS.subList(0, 2)) {
                cluster.write(shard, time, Command.of("set"));
                cluster.write(shard, time + 1 + SHARDS.indexOf(shard), mset);
            }
            if (round == 2) {
                cluster.backUp(Groups.DEFAULT);
                cluster.backUp("shard-0");
            }
            cluster.confirm(time + 1_000);
        }
        assertEquals(List.of(), verify(root));
        int[] outcomes = {0, 0};
        damageEachFile(root, damage -> {
            boolean isRestored = isRestored(null, damage);
            outcomes[isRestored ? 1 : 0]++;
            if (verify(root).isEmpty()) {
                assertTrue(isRestored, "verify accepts what the restore refuses: " + damage);
                try (NodeDirectory folder = OfflineNodeDirectory.open(root)) {
                    assertEquals(Optional.of(cluster.plan(null).coverage()), folder.coverage(), damage);
                }
            }
            for (long time : List.of(90_000L, 180_002L, 240_500L)) {
                isRestored(at(time), damage);
            }
        });
        assertTrue(outcomes[0] > 50 && outcomes[1] > 50, Arrays.toString(outcomes));
    }

    /** Chooses and verifies the files as a restore does. Returns false if it refuses, and otherwise checks the data. */
    private boolean isRestored(RestorePoint.@Nullable Time point, String damage) throws IOException {
        RestorePlan plan;
        try {
            plan = cluster.plan(point);
            new ArchiveReplay(ArchiveFolder.list(BackupPath.of(cluster.home())), plan.endOf(Groups.DEFAULT)).verify();
            GroupBackupFinder finder = new GroupBackupFinder(
                    BackupPath.of(cluster.home()), plan.directory(), point, group -> plan.endOf(group.name()));
            for (GroupRecord group : cluster.directory.groups().values()) {
                assertTrue(finder.find(group, any -> {}) != null, damage);
            }
        } catch (IOException refused) {
            return false;
        }
        Instant stated = plan.coverage().completeUntil();
        assertFalse(stated.isBefore(at(point == null ? 181_000 : 89_000).time()), damage);
        for (String group : cluster.logs.keySet()) {
            List<ShardedArchiveFixture.Write> due = cluster.log(group).stream()
                    .filter(write -> at(write.millis()).time().isBefore(stated))
                    .toList();
            assertTrue(cluster.restored(plan, group).containsAll(due), damage);
        }
        assertEquals(
                cluster.restored(plan, "shard-0").size() / 2,
                cluster.restored(plan, "shard-1").size() / 2,
                damage);
        return true;
    }

    @Test
    void manualBackupNamesEveryLoss() throws IOException {
        cluster = new ShardedArchiveFixture(root.resolve("scheduled"));
        BackupSet set = new BackupSet(BackupPath.of(Files.createDirectory(root.resolve("manual"))));
        for (String group : cluster.logs.keySet()) {
            Files.copy(cluster.backUp(group), set.fileOf(group).local());
        }
        assertEquals(List.of(), verify(set.path().local()));
        assertEquals(SHARDS.size(), verify(set.fileOf(Groups.DEFAULT).local()).size());
        damageEachFile(set.path().local(), damage -> {
            assertFalse(verify(set.path().local()).isEmpty(), damage);
            assertThrows(
                    IOException.class,
                    () -> {
                        try (Disk.File home =
                                ReadOnlyDisk.openFile(set.fileOf(Groups.DEFAULT).local())) {
                            BackupFile.check(home, Groups.DEFAULT);
                        }
                        for (String shard : SHARDS) {
                            GroupBackupFinder.find(set.path(), shard, null, 0);
                        }
                    },
                    damage);
        });
    }

    @Test
    void manifestNamesAnotherGroupsFileButAcceptsAnyBackupOfTheRightGroup() throws IOException {
        cluster = new ShardedArchiveFixture(root.resolve("scheduled"));
        BackupSet set = new BackupSet(BackupPath.of(Files.createDirectory(root.resolve("manual"))));
        long millis = 0;
        for (String group : cluster.logs.keySet()) {
            cluster.write(group, ++millis, Command.of("set"));
            Files.copy(cluster.backUp(group), set.fileOf(group).local());
        }
        set.writeManifest(SHARDS, List.of());
        assertEquals(List.of(), verify(set.path().local()));

        Files.copy(set.fileOf("shard-1").local(), set.fileOf("shard-0").local(), StandardCopyOption.REPLACE_EXISTING);
        assertTrue(
                verify(set.path().local()).toString().contains("shard-0.backup is the backup of the group 'shard-1'"));
        assertThrows(IOException.class, () -> GroupBackupFinder.find(set.path(), "shard-0", null, 0));

        cluster.write("shard-0", 100, Command.of("set"));
        Files.copy(cluster.backUp("shard-0"), set.fileOf("shard-0").local(), StandardCopyOption.REPLACE_EXISTING);
        assertEquals(List.of(), verify(set.path().local()));
    }
}
