package dev.huck.runtime.backup;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.admin.RestorePoint;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.offline.OfflineNodeDirectory;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.disk.FileSystemDisk;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.entry.PartTag;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupDirectoryCodec;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.directory.ReplicaRecord;
import dev.huck.runtime.group.directory.ShardTable;
import dev.huck.runtime.machine.ReplicatedClientState;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the scheduled backups of a cluster with three shards, as one node would. Times are milliseconds since {@link #START}. */
final class ShardedArchiveFixture {

    static final List<String> SHARDS = List.of("shard-0", "shard-1", "shard-2");
    static final Instant START = Instant.parse("2030-05-17T14:30:00Z");

    private static final long CLUSTER = 7;
    private static final long WRITER = 9;

    final Path root;
    final GroupDirectory directory;

    /** The commands of each group, each in an entry of its own, from index 2 on. */
    final Map<String, List<Write>> logs = new TreeMap<>();

    private final Map<String, Integer> archived = new TreeMap<>();
    private final ProgressFile progress;
    private long splitCommands;

    record Write(long index, long millis, Command command) {}

    ShardedArchiveFixture(Path root) throws IOException {
        this.root = root;
        this.progress = new ProgressFile(BackupPath.of(home()), CLUSTER, WRITER);
        SortedMap<String, GroupRecord> groups = new TreeMap<>();
        for (String shard : SHARDS) {
            long id = 10L + 2L * groups.size();
            groups.put(
                    shard,
                    new GroupRecord(
                            id,
                            shard,
                            Groups.DEFAULT,
                            100 + id,
                            true,
                            new GroupRecord.Placement(List.of("a"), false, 1),
                            new GroupRecord.Leadership("a", 1, "a"),
                            List.of(new ReplicaRecord(id + 1, "a", ReplicaRecord.State.VOTER, 1))));
        }
        directory = new GroupDirectory(
                20, groups, new TreeSet<>(), false, 0, ShardTable.of(SHARDS.size()), new TreeMap<>());
        for (String group :
                Stream.concat(Stream.of(Groups.DEFAULT), SHARDS.stream()).toList()) {
            logs.put(group, new ArrayList<>());
            ArchiveFiles.createFolders(folderOf(group));
            backUp(group);
        }
        for (GroupRecord group : groups.values()) {
            GroupArchive.of(BackupPath.of(home()), group).addReplica(group.id() + 1);
        }
    }

    static RestorePoint.Time at(long millis) {
        return new RestorePoint.Time(START.plusMillis(millis));
    }

    private static long nanos(long millis) {
        return ArchiveReplay.nanos(at(millis));
    }

    Path home() {
        return ArchiveFolder.of(BackupPath.of(root), CLUSTER).local();
    }

    private long clusterOf(String group) {
        GroupRecord record = directory.group(group);
        return record == null ? CLUSTER : record.clusterId();
    }

    private Path rootOf(String group) {
        GroupRecord record = directory.group(group);
        return record == null
                ? root
                : GroupArchive.of(BackupPath.of(home()), record).root().local();
    }

    Path folderOf(String group) {
        return ArchiveFolder.of(BackupPath.of(rootOf(group)), clusterOf(group)).local();
    }

    List<Write> log(String group) {
        return Objects.requireNonNull(logs.get(group));
    }

    void write(String group, long millis, Command command) {
        log(group).add(new Write(log(group).size() + 2L, millis, command));
    }

    /** Returns a part of a new command that is split among some shards. */
    Command split(String name, int parts) {
        return new PartTag(++splitCommands, parts).wrap(Command.of(name, splitCommands));
    }

    /** Writes a full backup of a group, and returns its file. */
    Path backUp(String group) throws IOException {
        List<Write> log = log(group);
        long index = log.size() + 1L;
        long stamp = nanos(log.isEmpty() ? 0 : log.get(log.size() - 1).millis());
        Path scratch = root.resolve("scratch");
        try (FileSystemDisk disk = new FileSystemDisk(scratch);
                SnapshotStore store = SnapshotStore.open(disk, 1)) {
            Snapshot content = out -> {
                GroupDirectoryCodec.write(group.equals(Groups.DEFAULT) ? directory : GroupDirectory.EMPTY, out);
                new ReplicatedClientState().capture().writeTo(out);
            };
            Path file = scratch.resolve(store.save(new LogPosition(index, 1), Configuration.EMPTY, stamp, 0, content)
                    .name());
            return Files.copy(
                    file,
                    ArchiveFolder.backupFile(BackupPath.of(folderOf(group)), clusterOf(group), index)
                            .local(),
                    StandardCopyOption.REPLACE_EXISTING);
        } finally {
            FileSystemDisk.deleteAll(scratch);
        }
    }

    /** Archives each group's new commands in a new segment. */
    void archive() throws IOException {
        for (String group : logs.keySet()) {
            List<LogEntry> entries = log(group).stream()
                    .skip(archived.getOrDefault(group, 0))
                    .map(write -> new LogEntry(
                            write.index(),
                            1,
                            LogEntryCodec.commands(nanos(write.millis()), 0, List.of(write.command()))))
                    .toList();
            if (!entries.isEmpty()) {
                ArchiveFolder.segment(
                                BackupPath.of(folderOf(group)),
                                clusterOf(group),
                                entries.get(0).index(),
                                WRITER)
                        .append(0, entries);
            }
            archived.put(group, log(group).size());
        }
    }

    /** Archives, and records that all groups but those without a quorum are complete up to a time. */
    void confirm(long millis, String... withoutQuorum) throws IOException {
        archive();
        for (String group : logs.keySet()) {
            long last = log(group).size() + 1L;
            progress.put(new ArchiveProgress(
                    clusterOf(group),
                    1,
                    last,
                    List.of(withoutQuorum).contains(group)
                            ? ArchiveProgress.Confirmation.NONE
                            : new ArchiveProgress.Confirmation(last, nanos(millis))));
        }
        progress.write();
    }

    RestorePlan plan(RestorePoint.@Nullable Time point) throws IOException {
        RestorePlan plan = new RestorePlan(
                ArchiveFolder.find(BackupPath.of(root)).orElseThrow(() -> new IOException("no archive")), point);
        plan.settle();
        return plan;
    }

    /** Returns the plan that {@code --restore} follows, which ends all shards at one moment. */
    RestorePlan planOfCluster(RestorePoint.@Nullable Time point) throws IOException {
        return RestorePlan.forCluster(ArchiveFolder.open(BackupPath.of(home())), point);
    }

    /** Returns the commands that a restore gives a group. */
    List<Write> restored(RestorePlan plan, String group) throws IOException {
        long end = plan.endOf(group).index();
        return log(group).stream().filter(write -> write.index() < end).toList();
    }

    /** Returns what {@code verify} reports about a path. */
    static List<String> verify(Path path) {
        List<String> damages = new ArrayList<>();
        try (NodeDirectory opened = OfflineNodeDirectory.open(path)) {
            opened.verify(damage -> damages.add(damage.file() + ": " + damage.what()));
        } catch (HuckException.StartFailed e) {
            damages.add(String.valueOf(e.getMessage()));
        }
        return damages;
    }
}
