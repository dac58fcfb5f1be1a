package dev.huck.raft.core.backup;

import dev.huck.raft.api.Groups;
import java.nio.file.Files;
import java.nio.file.Path;

/** A folder with one file {@code NAME.backup} for each group, as {@code RAFT GROUP BACKUP} writes it. */
record BackupSet(Path path) {
    private static final String SUFFIX = ".backup";

    static String fileName(String group) {
        return group + SUFFIX;
    }

    /** Whether the folder has a backup of the default group. */
    boolean exists() {
        return Files.isRegularFile(fileOf(Groups.DEFAULT));
    }

    Path fileOf(String group) {
        return path.resolve(fileName(group));
    }
}
