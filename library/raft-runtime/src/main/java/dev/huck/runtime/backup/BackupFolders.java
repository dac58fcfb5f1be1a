package dev.huck.runtime.backup;

import dev.huck.raft.api.Groups;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.runtime.disk.IoErrors;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.storage.GroupedDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Opens backups for the offline tools, with all their groups. */
public final class BackupFolders {
    private BackupFolders() {}

    /** A backup of the default group is reported as incomplete if its cluster had other groups. */
    public static NodeDirectory openFile(BackupPath file) throws IOException {
        List<NodeDirectory.Damage> missing = new BackupSource(file)
                .groups().groups().values().stream()
                        .filter(GroupRecord::isReady)
                        .map(group -> damage(
                                group.name(), "this file has only the group 'default'; back up with RAFT GROUP BACKUP"))
                        .toList();
        return new GroupedDirectory(new OfflineBackupInspector(file), new TreeMap<>(), () -> missing);
    }

    /** Returns null if the path is not a backup folder. */
    public static @Nullable NodeDirectory open(BackupPath folder) throws IOException {
        if (new BackupSet(folder).exists()) {
            return open(new BackupSet(folder));
        }
        List<ArchiveFolder> clusters = folder.isDirectory() ? ArchiveFolder.findAll(folder) : List.of();
        if (clusters.size() <= 1) {
            return clusters.isEmpty() ? null : open(clusters.get(0), List.of());
        }
        ArchiveFolder current = CurrentClusterFile.choose(folder, clusters).orElse(null);
        if (current == null) {
            throw ArchiveFolder.severalClusters(folder, clusters);
        }
        List<BackupPath> others = clusters.stream()
                .filter(each -> !each.equals(current))
                .map(ArchiveFolder::path)
                .toList();
        return open(
                current,
                List.of(current.path() + " is the current cluster's folder. For another cluster, name one of "
                        + others));
    }

    private static NodeDirectory open(BackupSet set) throws IOException {
        BackupPath home = set.fileOf(Groups.DEFAULT);
        SortedMap<String, Supplier<NodeDirectory>> groups = new TreeMap<>();
        List<NodeDirectory.Damage> missing = new ArrayList<>();
        for (GroupRecord group : new BackupSource(home).groups().groups().values()) {
            BackupPath file = set.fileOf(group.name());
            if (file.exists()) {
                groups.put(group.name(), () -> new OfflineBackupInspector(file));
                Optional.ofNullable(set.describeWrongFile(group.name()))
                        .ifPresent(why -> missing.add(damage(group.name(), why)));
            } else if (group.isReady()) {
                missing.add(damage(group.name(), describeMissing(GroupArchive.of(set.path(), group), group)));
            }
        }
        List<String> notes = set.describeBusyShards().stream()
                .map(why -> "a restore needs the empty file " + ShardEnds.acceptanceIn(set.path()) + ", because " + why)
                .toList();
        return new GroupedDirectory(new OfflineBackupInspector(home), groups, () -> missing, Optional::empty, notes);
    }

    private static NodeDirectory open(ArchiveFolder home, List<String> choice) throws IOException {
        List<GroupArchive> all = GroupArchive.all(home.path());
        SortedMap<String, Supplier<NodeDirectory>> groups = new TreeMap<>();
        for (GroupArchive group : all) {
            ArchiveFolder archive = home.list(group);
            boolean wasForced =
                    all.stream().filter(other -> other.id() == group.id()).count() > 1;
            // A group that is dropped within its first second has no backup, and no restore needs one.
            if (!archive.backups().isEmpty()) {
                groups.put(
                        group.root().name() + (wasForced ? "/" + group.path().name() : ""),
                        () -> new OfflineArchiveInspector(archive));
            }
        }
        ArchiveSummary summary = new ArchiveSummary(home);
        List<String> notes =
                Stream.concat(choice.stream(), History.describe(home).stream()).toList();
        return new GroupedDirectory(
                new OfflineArchiveInspector(home), groups, summary::missing, summary::coverage, notes);
    }

    /** What a restore of all groups to the end would find. Computed once, when it is first needed. */
    private static final class ArchiveSummary {
        private final ArchiveFolder home;
        private final List<NodeDirectory.Damage> missing = new ArrayList<>();
        private NodeDirectory.@Nullable Coverage coverage;
        private boolean isComputed;

        ArchiveSummary(ArchiveFolder home) {
            this.home = home;
        }

        List<NodeDirectory.Damage> missing() {
            compute();
            return missing;
        }

        Optional<NodeDirectory.Coverage> coverage() {
            compute();
            return Optional.ofNullable(coverage);
        }

        private void compute() {
            if (isComputed) {
                return;
            }
            isComputed = true;
            RestorePlan plan;
            try {
                plan = new RestorePlan(home, null);
            } catch (IOException damaged) {
                return; // The default group's inspector reports that.
            }
            try {
                findMissing(plan.directory());
            } catch (IOException e) {
                throw IoErrors.startFailed(e);
            }
            coverage = missing.isEmpty() && !plan.hasFailures() ? plan.coverage() : null;
            plan.earlyEnds().forEach((group, why) -> missing.add(damage(group, why)));
        }

        private void findMissing(GroupDirectory directory) throws IOException {
            for (GroupRecord group : directory.groups().values()) {
                GroupArchive archive = GroupArchive.of(home.path(), group);
                if (group.isReady() && !archive.isCurrent(directory)) {
                    missing.add(damage(group.name(), describeMissing(archive, group)));
                } else if (group.isReady()
                        && ArchiveFolder.list(archive.path()).backups().isEmpty()) {
                    missing.add(damage(group.name(), "there is no full backup"));
                }
            }
        }
    }

    private static NodeDirectory.Damage damage(String group, String what) {
        return new NodeDirectory.Damage("group " + group, 0, 0, what);
    }

    /** Returns why a group's backup is not in the folder, and where it may be. */
    static String describeMissing(GroupArchive archive, GroupRecord group) {
        BackupSet set = new BackupSet(archive.home());
        if (set.exists()) {
            return set.fileOf(group.name()) + " is missing";
        }
        return archive.root()
                + (archive.path().exists() ? " ends when the group moved to other nodes" : " has no backup")
                + ", so copy that folder from one of the nodes " + String.join(", ", group.nodes());
    }
}
