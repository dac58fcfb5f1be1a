package dev.huck.runtime.backup;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.runtime.disk.IoErrors;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.snapshot.file.BackupFile;
import dev.huck.runtime.snapshot.file.CorruptSnapshotException;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Shows backups to the offline tools as a node's directory that can't be changed. */
abstract class BackupInspector implements NodeDirectory {
    private final String refusal;

    /** @param explanation what the path is, up to the advice to restore it */
    BackupInspector(BackupPath path, String explanation) {
        this.refusal =
                "ERR " + path + " " + explanation + ", start a node with an empty directory and --restore " + path;
    }

    /** Returns the error for an operation that only a node's directory supports. */
    final HuckException notANodeDirectory() {
        return new HuckException.StartFailed(refusal, null);
    }

    /** Verifies a backup file. If the file is damaged, reports a damage of the given part and returns null. */
    static @Nullable SnapshotInfo check(
            BackupPath file, String name, String part, Consumer<NodeDirectory.Damage> damages) {
        try (Disk.File open = file.open()) {
            return BackupFile.check(open, name).info();
        } catch (CorruptSnapshotException e) {
            damages.accept(new NodeDirectory.Damage(part, 0, 0, String.valueOf(e.getMessage())));
            return null;
        } catch (IOException e) {
            throw IoErrors.startFailed(e);
        }
    }

    @Override
    public NodeDirectory.Change repair() {
        throw notANodeDirectory();
    }

    @Override
    public NodeDirectory.Change convert(String backend) {
        throw notANodeDirectory();
    }

    @Override
    public NodeDirectory.Change forceConfiguration() {
        throw notANodeDirectory();
    }

    @Override
    public NodeDirectory.Change forceConfigurationBefore(long index, int ordinal) {
        throw notANodeDirectory();
    }

    @Override
    public void close() {}
}
