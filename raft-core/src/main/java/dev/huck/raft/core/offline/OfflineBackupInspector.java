package dev.huck.raft.core.offline;

import dev.huck.raft.api.DirectoryChange;
import dev.huck.raft.api.DirectoryCheck;
import dev.huck.raft.api.DirectoryDamage;
import dev.huck.raft.api.DirectoryInfo;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.LoggedEntry;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.core.model.cluster.Configuration;
import dev.huck.raft.core.platform.env.Disk;
import dev.huck.raft.core.platform.jvm.IoErrors;
import dev.huck.raft.core.platform.storage.BackupFile;
import dev.huck.raft.core.platform.storage.CorruptSnapshotException;
import dev.huck.raft.core.platform.storage.SnapshotStore.SnapshotInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Lets the offline tools inspect a backup: a single snapshot file, which has neither a node's identity nor a log. */
final class OfflineBackupInspector implements NodeDirectory {
    private final Path file;

    OfflineBackupInspector(Path file) {
        this.file = file;
    }

    @Override
    public DirectoryInfo info() {
        List<DirectoryDamage> damages = new ArrayList<>();
        SnapshotInfo info = read(damages::add);
        Configuration configuration = info == null ? Configuration.EMPTY : info.configuration();
        return new DirectoryInfo(
                file,
                Optional.empty(),
                Optional.empty(),
                info == null ? List.of() : List.of(DataDirectoryScan.describe(info)),
                configuration.describe(info == null ? 0 : info.position().index()),
                configuration.members().stream()
                        .map(member -> member.describe(OptionalLong.empty()))
                        .toList(),
                damages);
    }

    @Override
    public DirectoryCheck verify(Consumer<DirectoryDamage> found) {
        SnapshotInfo info = read(found);
        return info == null
                ? new DirectoryCheck(0, 0, 0, 0, 1)
                : new DirectoryCheck(
                        0, 0, info.position().index(), info.position().term(), 0);
    }

    private @Nullable SnapshotInfo read(Consumer<DirectoryDamage> damages) {
        try (Disk.File open = ReadOnlyDisk.openFile(file)) {
            return BackupFile.check(open, file.toString()).info();
        } catch (CorruptSnapshotException e) {
            damages.accept(new DirectoryDamage("backup", 0, 0, String.valueOf(e.getMessage())));
            return null;
        } catch (IOException e) {
            throw new HuckException.StartFailed("ERR " + IoErrors.describe(e), e);
        }
    }

    private HuckException notANodeDirectory() {
        return new HuckException.StartFailed(
                "ERR " + file + " is a file: only a node's directory has a log. To use a backup, start a node with an"
                        + " empty directory and --restore " + file,
                null);
    }

    @Override
    public void read(long from, long to, Consumer<LoggedEntry> sink) {
        throw notANodeDirectory();
    }

    @Override
    public DirectoryChange repair() {
        throw notANodeDirectory();
    }

    @Override
    public DirectoryChange convert(String backend) {
        throw notANodeDirectory();
    }

    @Override
    public DirectoryChange forceConfiguration() {
        throw notANodeDirectory();
    }

    @Override
    public DirectoryChange forceConfigurationBefore(long index, int ordinal) {
        throw notANodeDirectory();
    }

    @Override
    public void close() {}
}
