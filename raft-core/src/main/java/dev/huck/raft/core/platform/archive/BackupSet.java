package dev.huck.raft.core.platform.archive;

import dev.huck.raft.api.Groups;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A folder with one file {@code NAME.backup} for each group, as {@code RAFT GROUP BACKUP} writes it.
 *
 * @param path the folder
 */
public record BackupSet(Path path) {
    private static final String SUFFIX = ".backup";

    public static String fileName(String group) {
        return group + SUFFIX;
    }

    /** Whether the folder has a backup of the default group. */
    public boolean exists() {
        return Files.isRegularFile(fileOf(Groups.DEFAULT));
    }

    public Path fileOf(String group) {
        return path.resolve(fileName(group));
    }
}
