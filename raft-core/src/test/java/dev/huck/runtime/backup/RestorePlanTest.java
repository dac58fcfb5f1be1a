package dev.huck.runtime.backup;

import static dev.huck.runtime.backup.ShardedArchiveFixture.SHARDS;
import static dev.huck.runtime.backup.ShardedArchiveFixture.at;
import static dev.huck.runtime.backup.ShardedArchiveFixture.verify;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.admin.RestorePoint;
import dev.huck.raft.core.offline.OfflineNodeDirectory;
import dev.huck.runtime.disk.FileSystemDisk;
import dev.huck.runtime.entry.PartTag;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests where the restore of a cluster with shards ends, and what the operator is told. */
class RestorePlanTest {

    private static final Command SET = Command.of("set");

    @TempDir
    Path root;

    private ShardedArchiveFixture cluster;

    @BeforeEach
    void createArchive() throws IOException {
        cluster = new ShardedArchiveFixture(root);
    }

    private List<String> restoredNames(RestorePlan plan) throws IOException {
        List<String> names = new ArrayList<>();
        for (String shard : SHARDS) {
            names.add(cluster.restored(plan, shard).stream()
                    .map(write -> PartTag.unwrap(write.command()).name())
                    .collect(Collectors.joining(" ")));
        }
        return names;
    }

    private static String refusal(RestorePlan plan, String group) {
        return String.valueOf(
                assertThrows(IOException.class, () -> plan.endOf(group)).getMessage());
    }

    private static void assertContains(Object text, String part) {
        assertTrue(text.toString().contains(part), text::toString);
    }

    @Test
    void timeOfAnyPartRestoresNoPartAlthoughClocksDifferAndABackupLiesBetween() throws IOException {
        Command flush = cluster.split("flushall", 3);
        List<Long> times = List.of(1_000L, 1_050L, 90_000L);
        for (int i = 0; i < 3; i++) {
            cluster.write(SHARDS.get(i), 500, SET);
            cluster.write(SHARDS.get(i), times.get(i), flush);
            cluster.write(SHARDS.get(i), times.get(i) + 1, Command.of("later"));
        }
        cluster.backUp("shard-0");
        cluster.confirm(100_000);
        for (long time : List.of(1_000L, 1_050L, 5_000L, 90_000L)) {
            assertEquals(List.of("set", "set", "set"), restoredNames(cluster.plan(at(time))));
        }
        RestorePlan moved = cluster.plan(at(90_000));
        assertContains(moved.warnings(), "'shard-2' has logged its part of the command 89 s later");
        assertEquals(at(1_000).time(), moved.coverage().completeUntil());
        assertContains(cluster.plan(at(5_000)).warnings(), "'shard-1' is restored only up to its FLUSHALL at 3:0");
        assertContains(cluster.plan(at(90_001)).warnings(), "'shard-2' may not end where the time suggests");
    }

    /** Each shard has two writes before a FLUSHALL at 60 s, and one after it. The times of one shard are ahead. */
    private void flushWithOneShardAhead(long ahead) throws IOException {
        Command flush = cluster.split("flushall", 3);
        for (int i = 0; i < 3; i++) {
            long offset = i == 1 ? ahead : i;
            cluster.write(SHARDS.get(i), 500, SET);
            cluster.write(SHARDS.get(i), 59_000 + offset, SET);
            cluster.backUp(SHARDS.get(i));
            cluster.write(SHARDS.get(i), 60_000 + offset, flush);
            cluster.write(SHARDS.get(i), 61_000 + offset, Command.of("later"));
        }
        cluster.confirm(62_000);
    }

    @ParameterizedTest
    @ValueSource(longs = {20_000, 3_600_000, 100_000_000_000L})
    void splitCommandIsCutByItsIdentityAlthoughOneShardsTimesAreAhead(long ahead) throws IOException {
        flushWithOneShardAhead(ahead);
        for (long time : List.of(60_000L, 60_002L, 60_000 + ahead)) {
            RestorePlan plan = cluster.plan(at(time));
            assertEquals(List.of("set set", "set set", "set set"), restoredNames(plan));
            assertContains(
                    plan.summary(),
                    "every write that was acknowledged before " + at(60_000).time());
            assertEquals(
                    plan.endOf("shard-1"),
                    GroupBackupFinder.find(BackupPath.of(root), "shard-1", at(time), 0)
                            .source()
                            .before());
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {20_000, 3_600_000})
    void restoreToAnotherTimeNamesTheShardThatWasAheadAndPromisesNothing(long ahead) throws IOException {
        flushWithOneShardAhead(ahead);
        RestorePlan plan = cluster.plan(at(59_500));
        assertEquals(List.of("set set", "set", "set set"), restoredNames(plan));
        assertContains(plan.warnings(), "'shard-1' may not end where the time suggests, because its times were ahead");
        assertContains(plan.summary(), "in doubt for [shard-1]");
        assertEquals(
                at(62_000).time(),
                new ArchiveReplay(ArchiveFolder.open(BackupPath.of(cluster.folderOf("shard-1"))), null)
                        .findEnd()
                        .time());
    }

    @Test
    void partsShowThatAShardWasAheadAlthoughTheClusterHasBeenIdleForLonger() throws IOException {
        flushWithOneShardAhead(3_600_000);
        cluster.confirm(86_400_000);
        assertContains(cluster.plan(at(59_500)).summary(), "in doubt for [shard-1]");
    }

    @Test
    void confirmationOfANodeWhoseClockIsAheadIsNotBelieved() throws IOException {
        cluster.write("shard-0", 500, SET);
        cluster.confirm(1_000);
        long shard =
                ArchiveFolder.list(BackupPath.of(cluster.folderOf("shard-0"))).cluster();
        for (long writer : new long[] {1, 2}) {
            ProgressFile file = new ProgressFile(
                    BackupPath.of(cluster.home()),
                    ArchiveFolder.list(BackupPath.of(cluster.home())).cluster(),
                    writer);
            long time = ArchiveReplay.nanos(at(writer == 1 ? 900 : 86_400_000));
            file.put(new ArchiveProgress(shard, 1, 2, new ArchiveProgress.Confirmation(2, time)));
            file.write();
        }
        assertEquals(List.of(), verify(root));
        assertEquals(List.of("set", "", ""), restoredNames(cluster.plan(null)));

        cluster.write("shard-0", 2_000, SET);
        cluster.confirm(3_000);
        assertEquals(List.of(), verify(root));
    }

    @Test
    void commandThatTheFirstStepCutsIsLeftOutToo() throws IOException {
        Command del = cluster.split("del", 2);
        Command mset = cluster.split("mset", 2);
        cluster.write("shard-2", 990, SET);
        cluster.write("shard-2", 995, mset);
        cluster.write("shard-0", 1_000, del);
        cluster.write("shard-0", 1_001, mset);
        cluster.write("shard-1", 1_010, del);
        cluster.confirm(5_000);
        assertEquals(List.of("", "", "set"), restoredNames(cluster.plan(at(1_010))));
    }

    @Test
    void steadyLoadWithoutACleanCutEndsNearThePointAndNamesThePartialCommands() throws IOException {
        // Each command's second part follows the next command's first part, in the same shard.
        Command previous = SET;
        for (int i = 1; i <= 100; i++) {
            Command next = cluster.split("mset", 2);
            cluster.write(SHARDS.get(i % 2), 100L * i, next);
            cluster.write(SHARDS.get(i % 2), 100L * i + 1, previous);
            previous = next;
        }
        cluster.confirm(20_000);
        RestorePlan plan = cluster.plan(at(9_050));
        assertEquals(at(9_000).time(), plan.coverage().completeUntil());
        assertEquals(
                List.of("a command is restored in only 1 of its 2 shards: shard-1 has its MSET at 90:0 "
                        + at(8_900).time()),
                plan.warnings().stream()
                        .filter(line -> line.startsWith("a command"))
                        .toList());

        assertContains(refusalOfCluster(at(9_050)), "'shard-0' is restored only up to its MSET");
        acceptUnevenShards();
        assertEquals(restoredNames(plan), restoredNames(cluster.planOfCluster(at(9_050))));
    }

    private String refusalOfCluster(RestorePoint.@Nullable Time point) {
        String refusal = String.valueOf(assertThrows(IOException.class, () -> cluster.planOfCluster(point))
                .getMessage());
        assertContains(refusal, "create an empty file " + cluster.home().resolve("shards.partial"));
        return refusal;
    }

    private void acceptUnevenShards() throws IOException {
        Files.createFile(cluster.home().resolve("shards.partial"));
    }

    @Test
    void shardEndsBeforeACommandOfOtherShardsThatIsLeftOut() throws IOException {
        Command mset = cluster.split("mset", 2);
        cluster.write("shard-2", 990, SET);
        cluster.write("shard-0", 1_000, mset);
        cluster.write("shard-0", 1_010, Command.of("cause"));
        cluster.write("shard-2", 1_020, Command.of("effect"));
        cluster.write("shard-1", 1_040, mset);
        cluster.confirm(5_000);
        RestorePlan plan = cluster.planOfCluster(at(1_030));
        assertEquals(List.of("", "", "set"), restoredNames(plan));
        assertContains(plan.warnings(), "all groups end at 2030-05-17T14:30:00.999999999Z");
    }

    @Test
    void shardThatEndsBeforeTheWritesOfAnotherIsRefusedWithATimeThatWorks() throws IOException {
        cluster.write("shard-1", 500, SET);
        cluster.confirm(1_000);
        cluster.write("shard-0", 3_000, SET);
        cluster.write("shard-0", 10_000, SET);
        cluster.confirm(11_000, "shard-1");

        String refusal = refusalOfCluster(null);
        assertContains(refusal, "'shard-1' is complete only up to " + at(1_000).time());
        assertContains(refusal, "--restore-before " + at(1_000).time());
        assertContains(refusalOfCluster(at(3_001)), "'shard-1' is complete only up to");
        assertEquals(List.of("", "set", ""), restoredNames(cluster.planOfCluster(at(1_000))));
        acceptUnevenShards();
        assertEquals(List.of("set set", "set", ""), restoredNames(cluster.planOfCluster(null)));
    }

    @Test
    void clusterThatWasStoppedRightAfterAWriteKeepsIt() throws IOException {
        cluster.confirm(1_000);
        cluster.write("shard-0", 2_500, SET);
        cluster.confirm(1_000);
        assertEquals(List.of("set", "", ""), restoredNames(cluster.planOfCluster(null)));
    }

    @Test
    void archivesThatGrowWhileTheyAreReadEndWhereAllWereComplete() throws IOException {
        cluster.write("shard-1", 500, SET);
        cluster.confirm(1_000);
        ArchiveFolder listed = ArchiveFolder.open(BackupPath.of(cluster.home()));
        cluster.write("shard-0", 60_000, SET);
        cluster.confirm(61_000);
        assertEquals(List.of("", "set", ""), restoredNames(RestorePlan.forCluster(listed, null)));
    }

    @Test
    void shardWhoseTimesWereAheadIsRefusedUnlessThePointIsACommandOfAllShards() throws IOException {
        flushWithOneShardAhead(20_000);
        assertContains(refusalOfCluster(at(59_500)), "'shard-1' may not end where the time suggests");
        assertEquals(List.of("set set", "set set", "set set"), restoredNames(cluster.planOfCluster(at(60_000))));
    }

    @Test
    void partThatOnlyABackupHasIsNotReportedAsMissing() throws IOException {
        cluster.write("shard-0", 1_000, cluster.split("mset", 2));
        cluster.write("shard-1", 2_000, SET);
        cluster.backUp("shard-1");
        cluster.write("shard-1", 3_000, SET);
        cluster.confirm(20_000);
        assertEquals(List.of(), cluster.planOfCluster(null).warnings());
    }

    @Test
    void commandWithAPartThatWasNotArchivedIsLeftOutUnlessThatPartHasFailed() throws IOException {
        cluster.write("shard-0", 500, SET);
        cluster.write("shard-0", 1_000, cluster.split("mset", 2));
        cluster.confirm(1_005);
        assertEquals(List.of("set", "", ""), restoredNames(cluster.planOfCluster(null)));
        acceptUnevenShards();
        RestorePlan all = cluster.planOfCluster(null);
        assertEquals(List.of("set mset", "", ""), restoredNames(all));
        assertContains(all.warnings(), "only 1 of its 2 shards: shard-0 has its MSET at 3:0");
        assertEquals(List.of("set", "", ""), restoredNames(cluster.plan(at(1_005))));

        cluster.confirm(3_600_000);
        Files.delete(cluster.home().resolve("shards.partial"));
        assertEquals(List.of("set mset", "", ""), restoredNames(cluster.planOfCluster(at(3_000_000))));
        assertEquals(List.of("set mset", "", ""), restoredNames(cluster.planOfCluster(null)));
    }

    @Test
    void groupWithoutAQuorumIsRefusedUntilTheOperatorChoosesATimeOrAcceptsItsEnd() throws IOException {
        cluster.write("shard-1", 500, SET);
        cluster.confirm(1_000);
        cluster.write("shard-0", 2_000, SET);
        cluster.confirm(3_600_000, "shard-1");

        assertContains(
                refusal(cluster.plan(null), "shard-1"),
                "--restore-before " + at(1_000).time());
        assertContains(refusal(cluster.plan(at(60_000)), "shard-1"), "shard-1.partial");
        assertContains(
                verify(root),
                "group shard-1: its archive is complete only up to " + at(1_000).time());
        assertEquals(1, verify(root).size());
        assertEquals(List.of("", "set", ""), restoredNames(cluster.plan(at(1_000))));
        assertEquals(
                new RestorePoint.Position(3, 0),
                GroupBackupFinder.find(BackupPath.of(root), "shard-1", null, 0)
                        .source()
                        .before());

        Files.createFile(cluster.home().resolve("shard-1.partial"));
        RestorePlan accepted = cluster.planOfCluster(null);
        assertEquals(List.of("set", "set", ""), restoredNames(accepted));
        assertContains(accepted.warnings(), "'shard-1' is restored as far as possible");
    }

    @Test
    void lostLastSegmentIsRefusedWithATimeThatWorks() throws IOException {
        cluster.write("shard-2", 500, SET);
        cluster.archive();
        cluster.write("shard-2", 600, SET);
        cluster.confirm(700);
        ArchiveFolder.list(BackupPath.of(cluster.folderOf("shard-2")))
                .segments()
                .get(1)
                .delete();

        String refusal = refusal(cluster.plan(null), "shard-2");
        assertContains(refusal, "entries 3 to 3 were archived, but are missing");
        assertContains(verify(root), "group shard-2.14: archive: missing");
        assertThrows(IOException.class, () -> GroupBackupFinder.find(BackupPath.of(root), "shard-2", null, 0));
        RestorePoint remedy = RestorePoint.parse(refusal.replaceAll(".*--restore-before (\\S+),.*", "$1"));
        assertEquals(List.of("", "", "set"), restoredNames(cluster.plan((RestorePoint.Time) remedy)));
    }

    @Test
    void archiveOfAnEarlierReleaseIsRestoredWithAWarning() throws IOException {
        cluster.write("shard-0", 3_600_000, SET);
        cluster.archive();
        RestorePlan plan = cluster.planOfCluster(null);
        assertEquals(List.of("set", "", ""), restoredNames(plan));
        assertContains(plan.warnings(), "no node has recorded");
        assertEquals(List.of(), verify(root));
    }

    @Test
    void extentBeginsAtTheOldestBackup() throws IOException {
        Path first = cluster.backUp("shard-0");
        cluster.write("shard-0", 1, SET);
        cluster.write("shard-0", 2, SET);
        cluster.backUp("shard-0");
        cluster.write("shard-0", 3, SET);
        cluster.confirm(4);
        Files.delete(first);
        try (NodeDirectory folder = OfflineNodeDirectory.open(root)) {
            assertEquals(
                    new NodeDirectory.Check(2, 3, 4, 1, 0),
                    folder.group("shard-0").verify(damage -> {}));
        }
    }

    @Test
    void retentionKeepsTheLastBackupOfAListedGroupThatNoReplicaWrites() throws IOException {
        Path backup = cluster.backUp("shard-0");
        Files.delete(cluster.folderOf("shard-0").resolve("replica-11"));
        long[] now = {0};
        FormerArchives former = new FormerArchives(Duration.ofHours(6), Duration.ofDays(7), () -> now[0]);
        for (int round = 0; round < 2; round++) {
            former.deleteExpired(
                    History.current(
                            BackupPath.of(root),
                            ArchiveFolder.list(BackupPath.of(cluster.home())).cluster()),
                    cluster.directory);
            now[0] += Duration.ofDays(30).toNanos();
        }
        assertTrue(Files.exists(backup));
    }

    @Test
    void shardThatIsRestoredAloneEndsWhereTheRestoreOfAllGroupsWould() throws IOException {
        Command flush = cluster.split("flushall", 3);
        for (int i = 0; i < 3; i++) {
            cluster.write(SHARDS.get(i), 500, SET);
            cluster.write(SHARDS.get(i), 1_000 + i, flush);
        }
        cluster.confirm(5_000);
        RestorePoint.Position beforeFlush = new RestorePoint.Position(3, 0);
        RestorePoint last = at(1_002);

        for (String shard : SHARDS) {
            assertEquals(beforeFlush, cluster.plan(at(1_002)).endOf(shard));
            for (Path from : List.of(
                    root, cluster.folderOf(shard), cluster.folderOf(shard).resolve(".."))) {
                assertEquals(
                        beforeFlush,
                        GroupBackupFinder.find(BackupPath.of(from), shard, last, 0)
                                .source()
                                .before());
            }
        }

        Files.write(
                ArchiveFolder.list(BackupPath.of(cluster.folderOf("shard-1")))
                        .backups()
                        .get(0)
                        .file()
                        .local(),
                new byte[3]);
        assertEquals(
                beforeFlush,
                GroupBackupFinder.find(BackupPath.of(root), "shard-0", last, 0)
                        .source()
                        .before());
        FileSystemDisk.deleteAll(cluster.folderOf("shard-1"));
        assertEquals(
                beforeFlush,
                GroupBackupFinder.find(BackupPath.of(root), "shard-0", last, 0)
                        .source()
                        .before());
    }

    @Test
    void pointThatIsTooEarlyForOneGroupIsRefusedWithThatGroupsRange() throws IOException {
        cluster.write("shard-0", 500, SET);
        cluster.confirm(1_000);

        assertContains(
                assertThrows(
                        IOException.class, () -> GroupBackupFinder.find(BackupPath.of(root), "shard-0", at(-1), 0)),
                "to entry 2 at " + at(500).time() + "; omit BEFORE");
    }
}
