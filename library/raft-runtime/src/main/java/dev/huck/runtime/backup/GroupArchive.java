package dev.huck.runtime.backup;

import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The scheduled backups of a group other than the default group: an {@link ArchiveFolder} at {@code groups/NAME.ID/CLUSTER}
 * within the default group's folder. Each replica that writes there leaves an empty file with its number. So a folder that has
 * stopped growing, because the group has moved to nodes with other folders, can be told from that of an idle group.
 *
 * @param home the default group's folder
 * @param clusterId the group's own cluster id, which a forced configuration changes
 */
record GroupArchive(BackupPath home, String name, long id, long clusterId) {
    private static final String PARENT = "groups";
    private static final Pattern GROUP = Pattern.compile("([\\w-]+)\\.(\\d{1,18})");
    private static final Pattern CLUSTER = Pattern.compile("[0-9a-f]{16}");
    private static final Pattern REPLICA = Pattern.compile("replica-(\\d{1,18})");

    /** Returns the archive of a group, whether or not it exists. */
    static GroupArchive of(BackupPath home, GroupRecord group) {
        return new GroupArchive(home, group.name(), group.id(), group.clusterId());
    }

    /** Returns the default group's folder, given the folder of any group. */
    static BackupPath homeOf(BackupPath archive) {
        BackupPath group = archive.parent();
        return group.parent().name().equals(PARENT)
                        && GROUP.matcher(group.name()).matches()
                ? group.parent().parent()
                : archive;
    }

    /** Lists the archives within the default group's folder. */
    static List<GroupArchive> all(BackupPath home) throws IOException {
        List<GroupArchive> all = new ArrayList<>();
        for (MatchResult group : children(home.resolve(PARENT), GROUP)) {
            for (MatchResult cluster : children(home.resolve(PARENT).resolve(group.group()), CLUSTER)) {
                all.add(new GroupArchive(
                        home,
                        group.group(1),
                        Long.parseLong(group.group(2)),
                        Long.parseUnsignedLong(cluster.group(), 16)));
            }
        }
        return all;
    }

    private static List<MatchResult> children(BackupPath folder, Pattern names) throws IOException {
        List<MatchResult> found = new ArrayList<>();
        for (BackupPath child : folder.isDirectory() ? folder.list() : List.<BackupPath>of()) {
            Matcher name = names.matcher(child.name());
            if (name.matches()) {
                found.add(name.toMatchResult());
            }
        }
        return found;
    }

    /** Returns the folder that is to this group what {@code --backup-dir} is to the default group. */
    BackupPath root() {
        return home.resolve(PARENT).resolve(name + "." + id);
    }

    BackupPath path() {
        return ArchiveFolder.of(root(), clusterId);
    }

    /** Records that a replica writes to this archive. Idempotent. */
    void addReplica(long number) throws IOException {
        BackupPath marker = path().resolve("replica-" + number);
        if (marker.notExists()) {
            marker.write(new byte[0]);
        }
    }

    /** Whether a cluster's folder is that of a group other than the default group. */
    static boolean hasReplicas(BackupPath archive) throws IOException {
        return archive.isDirectory()
                && archive.withPrefix("replica-").stream()
                        .anyMatch(file -> REPLICA.matcher(file.name()).matches());
    }

    /** Whether this is the archive of a group that a directory lists. */
    boolean isListed(GroupDirectory directory) {
        GroupRecord group = directory.group(name, id);
        return group != null && group.clusterId() == clusterId;
    }

    /**
     * Whether this archive is written by a replica that a directory lists, or by a replica that is newer than the directory. It is also
     * current if the group has lost all its voters, so that no other archive can continue it.
     */
    boolean isCurrent(GroupDirectory directory) throws IOException {

        GroupRecord group = directory.group(name, id);
        if (group == null || group.clusterId() != clusterId) {
            return id >= directory.nextId();
        }
        return children(path(), REPLICA).stream()
                .mapToLong(marker -> Long.parseLong(marker.group(1)))
                .anyMatch(number -> number >= directory.nextId()
                        || group.replica(number) != null
                        || group.voters().isEmpty());
    }
}
