package dev.huck.runtime.backup;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.RestorePoint;
import dev.huck.runtime.disk.FileSystemDisk;
import dev.huck.runtime.disk.IoErrors;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.machine.MachineSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Turns what {@code --restore} names into one backup file for the default group, and into {@link RestoredGroupFiles} for the
 * other groups. A folder of backups is replayed into temporary files, so every engine restores only files, and never sees the
 * old cluster's entries.
 *
 * @param address at which others reach the node
 * @param nodeCommands returns the descriptions of the commands that a node has beside a state machine
 */
public record RestoreInput(
        Options options,
        String address,
        MachineSource machines,
        Function<Machine, Function<Command, @Nullable CommandSpec>> nodeCommands) {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");
    private static final String SCRATCH_FOLDER = "snapshots.replay";

    /** Restores a backup. */
    @FunctionalInterface
    public interface Restorer<T> {
        void restore(T backup) throws IOException;
    }

    /**
     * Passes the default group's backup to a restorer.
     *
     * @throws HuckException.StartFailed if the backups can't supply the requested state
     */
    public void restoreWith(Restorer<PreparedBackup> restorer) throws IOException {
        BackupPath path = BackupPath.of(options.restore().orElseThrow());
        BackupSet set = new BackupSet(path);
        boolean isArchive = path.isDirectory() && !set.exists();
        if (!isArchive && options.restoreBefore().isPresent() && path.exists()) {
            throw new BackupSource(path).refused("--restore-before needs a folder that --backup-dir has written");
        }
        if (set.exists()) {
            requireOneMoment(set);
        }
        Path scratch = options.directory().resolve(SCRATCH_FOLDER);
        FileSystemDisk.deleteAll(scratch);
        try {
            restorer.restore(
                    isArchive
                            ? replay(path, scratch)
                            : new GroupRestorer(this, set.exists() ? path : null, null)
                                    .prepare(set.exists() ? set.fileOf(Groups.DEFAULT) : path));
        } finally {
            FileSystemDisk.deleteAll(scratch);
        }
        if (!options.restoreRelease()) {
            LOG.warn("the restored cluster runs no leader task and writes no backup, until it gets RAFT RELEASE");
        }
    }

    private static void requireOneMoment(BackupSet set) {
        try {
            ShardEnds.requireOneMoment(
                    set.path(), set.describeBusyShards().stream().toList(), "");
        } catch (IOException e) {
            throw new BackupSource(set.path()).refused(IoErrors.describe(e));
        }
    }

    private PreparedBackup replay(BackupPath path, Path scratch) {
        try {
            ArchiveFolder archive = ArchiveFolder.find(path)
                    .orElseThrow(() -> new IOException("it is not a file, nor a folder that --backup-dir has written"));
            History.describe(archive).ifPresent(LOG::warn);
            RestorePlan plan =
                    RestorePlan.forCluster(archive, options.restoreBefore().orElse(null));
            BackupPath file = new ArchiveReplay(plan.home(), endOfDefaultGroup(plan))
                    .replaceUsers(ArchivedUsers.atEndOf(plan.home())::replace)
                    .runInto(scratch.resolve("replayed"), machines, nodeCommands);
            PreparedBackup prepared = new GroupRestorer(this, archive.path(), plan).prepare(file);
            plan.report();
            return prepared;
        } catch (IOException e) {
            throw new BackupSource(path).refused(IoErrors.describe(e));
        }
    }

    private static RestorePoint.Position endOfDefaultGroup(RestorePlan plan) throws IOException {
        try {
            return plan.endOf(Groups.DEFAULT);
        } catch (IOException e) {
            throw new IOException("the group 'default': " + IoErrors.describe(e), e);
        }
    }
}
