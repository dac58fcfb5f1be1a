package dev.huck.raft.api.admin;

import java.nio.file.Path;
import java.util.Optional;

/**
 * What {@link dev.huck.raft.api.Groups#restore} puts in a group's place.
 *
 * @param backup a backup file of the group, a {@link dev.huck.raft.api.Options#backupDirectory}, or a folder that {@code RAFT GROUP BACKUP} has
 *     written; empty to start the group without data
 * @param point before which the restore of an archive ends; empty for the archive's end
 * @param replaces whether a group that still has a quorum may be replaced
 */
public record GroupRestore(Optional<Path> backup, Optional<RestorePoint> point, boolean replaces) {
    /** Checks that a point comes with a backup. */
    public GroupRestore {
        if (point.isPresent() && backup.isEmpty()) {
            throw new IllegalArgumentException("a restore point needs a backup");
        }
    }

    /**
     * Restores everything that a backup has.
     *
     * @param backup a file or folder on the machine of the node that is asked
     * @return the restore
     */
    public static GroupRestore from(Path backup) {
        return new GroupRestore(Optional.of(backup), Optional.empty(), false);
    }

    /** @return a restore that gives up the group's data */
    public static GroupRestore empty() {
        return new GroupRestore(Optional.empty(), Optional.empty(), false);
    }

    /**
     * Ends the restore before a point.
     *
     * @param end a time, or a position in the group's log
     * @return a changed copy
     */
    public GroupRestore before(RestorePoint end) {
        return new GroupRestore(backup, Optional.of(end), replaces);
    }

    /** @return a copy that also replaces a group with a quorum */
    public GroupRestore replacing() {
        return new GroupRestore(backup, point, true);
    }
}
