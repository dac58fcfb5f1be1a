package dev.huck.runtime.backup;

import dev.huck.runtime.disk.FileSystemDisk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The backups from which a node has yet to found its groups. They are durable in the node's directory, so a restore continues
 * after a crash, even without {@code --restore}.
 */
public record RestoredGroupFiles(Path directory) {
    private Path folder() {
        return directory.resolve("snapshots.groups");
    }

    /** Returns the backup for the replica with a number, whether or not the file exists. */
    public Path fileOf(long replica) {
        return folder().resolve(replica + ".backup");
    }

    /** Stores a copy of a backup, which is durable on return. */
    public void add(long replica, BackupPath backup) throws IOException {
        ArchiveFiles.createFolders(folder());
        try (FileChannel copy = ArchiveFiles.create(fileOf(replica));
                InputStream in = backup.newInputStream()) {
            in.transferTo(Channels.newOutputStream(copy));
            copy.force(true);
        }
        ArchiveFiles.syncParent(fileOf(replica));
    }

    /** Deletes one replica's backup durably. */
    public void delete(long replica) throws IOException {
        if (Files.deleteIfExists(fileOf(replica))) {
            ArchiveFiles.syncParent(fileOf(replica));
        }
    }

    /** Deletes all backups durably. */
    public void delete() throws IOException {
        if (Files.exists(folder())) {
            FileSystemDisk.deleteAll(folder());
            ArchiveFiles.syncParent(folder());
        }
    }
}
