package dev.huck.runtime.backup;

import dev.huck.raft.api.Groups;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.snapshot.file.BackupFile;
import dev.huck.runtime.snapshot.file.CorruptSnapshotException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A folder with one file {@code NAME.backup} for each group, as {@code RAFT GROUP BACKUP} writes it. A backup does not name its group,
 * so the optional file {@code MANIFEST} has a line for each group, with its name and the identity of its snapshot. A further line names
 * the shards that had writes during the backup, if there were several.
 */
record BackupSet(BackupPath path) {
    private static final String SUFFIX = ".backup";
    private static final String MANIFEST = "MANIFEST";

    private static final String BUSY = "# shards with writes during the backup: ";

    static String fileName(String group) {
        return group + SUFFIX;
    }

    /** Whether the folder has a backup of the default group. */
    boolean exists() {
        return fileOf(Groups.DEFAULT).isRegularFile();
    }

    BackupPath fileOf(String group) {
        return path.resolve(fileName(group));
    }

    /**
     * Records durably which snapshots the groups' files have.
     *
     * @param busyShards the shards that had writes while the groups were saved. One such shard alone was saved at a moment at which
     *     all others had their saved states
     */
    void writeManifest(List<String> groups, List<String> busyShards) throws IOException {
        StringBuilder lines = new StringBuilder();
        for (String group : groups) {
            lines.append(group).append(identityOf(group)).append('\n');
        }
        if (busyShards.size() > 1) {
            lines.append(BUSY).append(String.join(", ", busyShards)).append('\n');
        }
        path.resolve(MANIFEST).writeText(lines.toString());
    }

    /** Says why the shards' files are not of one moment; empty if they are, or if an earlier release has written them. */
    Optional<String> describeBusyShards() throws IOException {
        return path.resolve(MANIFEST)
                .readText()
                .lines()
                .filter(line -> line.startsWith(BUSY))
                .map(
                        line -> "clients wrote to " + line.substring(BUSY.length())
                                + " while those were saved one after another, so one may lack a write that precedes a write of another")
                .findAny();
    }

    /** Says that a group's file was written for another group; otherwise null. An operator may have added any backup of the group. */
    @Nullable
    String describeWrongFile(String group) throws IOException {
        BackupPath manifest = path.resolve(MANIFEST);
        if (manifest.notExists()) {
            return null;
        }
        String identity;
        try {
            identity = identityOf(group);
        } catch (CorruptSnapshotException damaged) {
            return null; // The check of the file reports that.
        }
        List<String> owners = new String(manifest.readAllBytes(), StandardCharsets.ISO_8859_1)
                .lines()
                .filter(line -> line.endsWith(identity))
                .map(line -> line.substring(0, line.length() - identity.length()))
                .toList();
        return owners.isEmpty() || owners.contains(group)
                ? null
                : fileOf(group) + " is the backup of the group '" + owners.get(0)
                        + "': give the files their own names, or delete " + manifest + " if you want this";
    }

    private String identityOf(String group) throws IOException {
        try (Disk.File file = fileOf(group).open()) {
            return " " + PreparedBackup.snapshotId(BackupFile.readHeader(file, fileName(group)));
        }
    }
}
