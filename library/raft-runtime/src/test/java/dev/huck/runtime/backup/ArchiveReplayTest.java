package dev.huck.runtime.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.admin.RestorePoint;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.disk.FileSystemDisk;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.machine.ApplyStep;
import dev.huck.runtime.machine.FailedStepCommand;
import dev.huck.runtime.machine.MachineSource;
import dev.huck.runtime.machine.ReplicatedClientState;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import dev.huck.runtime.testing.MemoryDisk;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests where a replay ends. The backup covers entry 5, and an entry's time is 100 ns times its index. */
class ArchiveReplayTest {
    private static final long CLUSTER = 7;

    @TempDir
    Path root;

    /** The names of the commands that have run. */
    private final StringBuilder applied = new StringBuilder();

    private final class RecordingMachine implements Machine {
        @Override
        public void command(Applier applier, Command command) {
            applier.write(
                    (context, written, reply) -> {
                        applied.append(written.name());
                        if (written.name().equals("fail")) {
                            throw new AssertionError("failed");
                        }
                        reply.ok();
                    },
                    command);
        }

        @Override
        public Snapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(DataInput in) {}
    }

    private void archive(List<List<Command>> entries) throws IOException {
        ArchiveFiles.createFolders(
                ArchiveFolder.of(BackupPath.of(root), CLUSTER).local());
        try (FileSystemDisk disk = new FileSystemDisk(root.resolve("node"));
                SnapshotStore files = SnapshotStore.open(disk, 1)) {
            Snapshot clients = new ReplicatedClientState().capture()::writeTo;
            SnapshotInfo saved = files.save(new LogPosition(5, 1), Configuration.EMPTY, 500, 0, clients);
            Files.copy(
                    root.resolve("node").resolve(saved.name()),
                    ArchiveFolder.backupFile(ArchiveFolder.of(BackupPath.of(root), CLUSTER), CLUSTER, 5)
                            .local());
        }
        List<LogEntry> log = new ArrayList<>();
        for (List<Command> commands : entries) {
            long index = 6L + log.size();
            log.add(new LogEntry(index, 1, LogEntryCodec.commands(100 * index, 0, commands)));
        }
        ArchiveFolder.segment(ArchiveFolder.of(BackupPath.of(root), CLUSTER), CLUSTER, 6, 1)
                .append(0, log);
    }

    private static List<Command> commands(String... names) {
        return Stream.of(names).map(name -> Command.of(name)).toList();
    }

    private String replay(@Nullable String before) throws IOException {
        applied.setLength(0);
        try (SnapshotStore result = SnapshotStore.open(new MemoryDisk(), 1)) {
            RestorePoint point = before == null ? null : RestorePoint.parse(before);
            new ArchiveReplay(ArchiveFolder.find(BackupPath.of(root)).orElseThrow(), point)
                    .run(MachineSource.inHeap(RecordingMachine::new), machine -> command -> null, result);
        }
        return applied.toString();
    }

    private void assertRefused(@Nullable String before, String reason) {
        String message = String.valueOf(
                assertThrows(IOException.class, () -> replay(before)).getMessage());
        assertTrue(message.contains(reason), message);
    }

    @Test
    void replayEndsJustBeforeAPositionOrTimeEvenInsideAnEntry() throws IOException {
        archive(List.of(commands("a"), commands("b", "c", "d"), commands("e")));
        assertEquals("", replay("6"));
        assertEquals("a", replay("7:0"));
        assertEquals("abc", replay("7:2"));
        assertEquals("abcde", replay("9"));
        assertEquals("abcde", replay(null));
        assertEquals("", replay("1970-01-01T00:00:00.000000501Z"));
        assertEquals("a", replay("1970-01-01T00:00:00.000000700Z"));
        assertEquals("ab", replay("1970-01-01T00:00:00.000000701Z"));
        assertEquals("abcd", replay("1970-01-01T00:00:00.000000750Z"));
    }

    /** Archives the commands a, b, c… with pairs of replicated time and wall time, in seconds. */
    private void archiveWithTimes(long... seconds) throws IOException {
        archive(List.of(commands("")));
        List<LogEntry> log = new ArrayList<>();
        for (int i = 0; i < seconds.length / 2; i++) {
            long stamp = TimeUnit.SECONDS.toNanos(seconds[2 * i]);
            byte[] payload = LogEntryCodec.commands(stamp, 0, commands(Character.toString('a' + i)));
            log.add(new LogEntry(
                    6 + i, 1, LogEntryCodec.withLead(payload, stamp - TimeUnit.SECONDS.toNanos(seconds[2 * i + 1]))));
        }
        ArchiveFolder.segment(ArchiveFolder.of(BackupPath.of(root), CLUSTER), CLUSTER, 6, 1)
                .append(0, log);
    }

    private String replayBefore(long second) throws IOException {
        return replay(Instant.ofEpochSecond(second).toString());
    }

    @Test
    void replayDoesNotEndWhereTheClockHasJumpedAheadAndComeBack() throws IOException {
        archiveWithTimes(100, 100, 9_000, 9_000, 9_010, 110, 9_020, 120, 9_030, 130);
        assertEquals("abc", replayBefore(120));
        assertEquals("abcd", replayBefore(125));
        assertEquals("a", replayBefore(9_000));
        assertRefused(Instant.ofEpochSecond(5_000).toString(), "after the archive's end");
        RestorePlan plan = new RestorePlan(
                ArchiveFolder.find(BackupPath.of(root)).orElseThrow(),
                new RestorePoint.Time(Instant.ofEpochSecond(125)));
        assertTrue(plan.warnings().toString().contains("set back at entry 8"), plan.warnings()::toString);
    }

    @Test
    void replayDoesNotPassThePointBecauseTheClockHasLaterBeenBehind() throws IOException {
        archiveWithTimes(1_000, 1_000, 1_010, 1_010, 1_020, 20, 1_030, 1_030);
        assertEquals("a", replayBefore(1_005));
        assertEquals("a", replayBefore(1_010));
    }

    @Test
    void pointOutsideTheArchiveIsRefusedWithTheRange() throws IOException {
        archive(List.of(commands("a", "b")));
        assertRefused("5", "from entry 5 at 1970-01-01T00:00:00.000000500Z to entry 6");
        assertRefused("1970-01-01T00:00:00.000000500Z", "is not after the oldest backup");
        assertRefused("8", "after the archive's end");
        assertRefused("6:2", "there is no command 6:2");
    }

    @Test
    void gapOrDamagedBackupIsNeverSkipped() throws IOException {
        archive(List.of(commands("a")));
        ArchiveFolder.segment(ArchiveFolder.of(BackupPath.of(root), CLUSTER), CLUSTER, 9, 1)
                .append(0, List.of(new LogEntry(9, 1, LogEntryCodec.noop(900))));
        assertRefused(null, "entries 7 to 8 are missing");
        assertEquals("a", replay("7"));
        Files.write(
                ArchiveFolder.backupFile(ArchiveFolder.of(BackupPath.of(root), CLUSTER), CLUSTER, 8)
                        .local(),
                new byte[100]);
        assertRefused(null, "Move that file away");
    }

    @Test
    void droppedCommandIsSkippedEvenIfTheDecisionFollowsThePoint() throws IOException {
        Command drop = new FailedStepCommand(FailedStepCommand.Kind.DROP, new ApplyStep(6, 1), 7).encode();
        archive(List.of(commands("a", "fail", "b"), commands("c"), List.of(drop), commands("fail")));
        assertEquals("ab", replay("7"));
        assertEquals("abc", replay("9"));
        assertRefused(null, "command 9:0 fails");
    }
}
