package dev.huck.raft.core.offline;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.core.platform.archive.ArchiveFolder;
import dev.huck.raft.core.platform.jvm.FileSystemDisk;
import dev.huck.raft.core.platform.jvm.IoErrors;
import dev.huck.raft.core.platform.storage.SnapshotStore;
import dev.huck.raft.core.server.machine.MachineSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns what {@code --restore} names into one backup file. A folder of backups is replayed into a temporary file, so
 * every engine restores only files, and never sees the old cluster's entries.
 *
 * @param nodeCommands returns the descriptions of the commands that a node has beside a state machine
 */
public record RestoreInput(
        Options options,
        MachineSource machines,
        Function<Machine, Function<Command, @Nullable CommandSpec>> nodeCommands) {
    private static final String SCRATCH_FOLDER = "snapshots.replay";

    /** Restores a backup file. */
    @FunctionalInterface
    public interface FileRestorer {
        void restore(Path file) throws IOException;
    }

    /**
     * Passes the backup file to a restorer.
     *
     * @throws HuckException.StartFailed if the folder of backups can't supply the requested state
     */
    public void restoreWith(FileRestorer restorer) throws IOException {
        Path path = options.restore().orElseThrow();
        if (!Files.isDirectory(path)) {
            if (options.restoreBefore().isPresent() && Files.exists(path)) {
                throw new BackupSource(path).refused("--restore-before needs a folder that --backup-dir has written");
            }
            restorer.restore(path);
            return;
        }
        Path scratch = options.directory().resolve(SCRATCH_FOLDER);
        delete(scratch);
        try {
            restorer.restore(replay(path, scratch));
        } finally {
            delete(scratch);
        }
    }

    private Path replay(Path path, Path scratch) {
        try (FileSystemDisk disk = new FileSystemDisk(scratch);
                SnapshotStore result = SnapshotStore.open(disk, 1)) {
            ArchiveFolder archive = ArchiveFolder.find(path)
                    .orElseThrow(() -> new IOException("it is not a file, nor a folder that --backup-dir has written"));
            return scratch.resolve(
                    new ArchiveReplay(archive, options.restoreBefore().orElse(null))
                            .run(machines, nodeCommands, result)
                            .name());
        } catch (IOException e) {
            throw new BackupSource(path).refused(IoErrors.describe(e));
        }
    }

    private static void delete(Path folder) throws IOException {
        if (Files.exists(folder)) {
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
