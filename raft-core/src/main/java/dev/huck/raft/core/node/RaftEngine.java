package dev.huck.raft.core.node;

import dev.huck.common.PathNames;
import dev.huck.common.TransportCheck;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.Options;
import dev.huck.raft.core.offline.OfflineNodeDirectory;
import dev.huck.raft.core.replica.recovery.NodeStartup;
import dev.huck.runtime.backup.BackupRestorer;
import dev.huck.runtime.disk.FileSystemDisk;
import dev.huck.runtime.disk.IoErrors;
import dev.huck.runtime.disk.LogFolder;
import dev.huck.runtime.disk.ReadOnlyDisk;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.process.ProductionEnvironment;
import dev.huck.runtime.storage.NodeFile;
import dev.huck.runtime.storage.NodeRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The provider of the default engine, named {@code raft}. It implements Raft as described in Ongaro's dissertation and
 * as done by etcd.
 */
public final class RaftEngine implements Node.Engine {

    /** Creates the engine; called by {@link java.util.ServiceLoader}. */
    public RaftEngine() {}

    @Override
    public String name() {
        return "raft";
    }

    /** Also returns true if only some of the node's files exist; {@link #open} reports the missing files. */
    @Override
    public boolean existsIn(Path directory) {
        return Stream.of("node", LogFolder.NAME, "snapshots").anyMatch(name -> Files.exists(directory.resolve(name)));
    }

    @Override
    public void check(Options options) {
        Path directory = options.directory();
        try {
            FileSystemDisk.checkContents(directory);
            ProductionEnvironment.logStoreIn(directory.resolve(LogFolder.NAME));
            Disk disk = new ReadOnlyDisk(directory);
            NodeFile.NodeRecordCopies copies = NodeFile.readCopies(disk);
            if (copies != null) {
                NodeRecord record = copies.newest();
                if (record == null) {
                    throw new HuckException.StartFailed("ERR " + NodeFile.LOST, null);
                }
                NodeStartup.checkOptions(options, record);
                BackupRestorer.checkExistingNode(disk, options, record);
            } else if (options.restore().isEmpty() && !disk.list("snapshots").isEmpty()) {
                throw new HuckException.StartFailed("ERR " + NodeFile.MISSING, null);
            }
        } catch (IOException e) {
            throw IoErrors.storageFailed(e);
        }
    }

    @Override
    public Node open(Options options, Supplier<? extends Machine> machine) {
        PathNames.check(options);
        TransportCheck.checkIfAny(options);
        return RaftNode.open(options, machine);
    }

    @Override
    public NodeDirectory directory(Path directory) {
        String refusal = PathNames.refusalForBackup(directory);
        if (refusal != null) {
            throw new HuckException.StartFailed("ERR " + refusal, null);
        }
        return OfflineNodeDirectory.open(directory);
    }
}
