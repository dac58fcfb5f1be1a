package dev.huck.runtime.backup;

import dev.huck.raft.api.NodeDirectory;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.disk.IoErrors;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.machine.ReplicatedClientState;
import dev.huck.runtime.snapshot.file.BackupFile;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** Lets the offline tools inspect a backup: a single snapshot file, which has neither a node's identity nor a log. */
final class OfflineBackupInspector extends BackupInspector {
    private final BackupPath file;

    OfflineBackupInspector(BackupPath file) {
        super(file, "is a file: only a node's directory has a log. To use a backup");
        this.file = file;
    }

    @Override
    public NodeDirectory.Info info() {
        List<NodeDirectory.Damage> damages = new ArrayList<>();
        SnapshotInfo info = check(file, file.toString(), "backup", damages::add);
        Configuration configuration = info == null ? Configuration.EMPTY : info.configuration();
        return new NodeDirectory.Info(
                file.toString(),
                true,
                Optional.empty(),
                Optional.empty(),
                info == null ? List.of() : List.of(info.describe()),
                configuration.describe(info == null ? 0 : info.position().index()),
                configuration.members().stream()
                        .map(member -> member.describe(OptionalLong.empty()))
                        .toList(),
                damages);
    }

    /** Counts the entries whose effects the backup has. */
    @Override
    public NodeDirectory.Check verify(Consumer<NodeDirectory.Damage> found) {
        SnapshotInfo info = check(file, file.toString(), "backup", found);
        return info == null
                ? new NodeDirectory.Check(0, 0, 0, 0, 1)
                : new NodeDirectory.Check(
                        info.position().index(),
                        1,
                        info.position().index(),
                        info.position().term(),
                        0);
    }

    @Override
    public void read(long from, long to, Consumer<NodeDirectory.Entry> sink) {
        throw notANodeDirectory();
    }

    @Override
    public void readState(NodeDirectory.StateReader reader) {
        try (Disk.File open = file.open()) {
            BackupFile.check(open, file.toString()).read(in -> {
                ReplicatedClientState.read(in);
                reader.read(in);
            });
        } catch (IOException e) {
            throw IoErrors.startFailed(e);
        }
    }
}
