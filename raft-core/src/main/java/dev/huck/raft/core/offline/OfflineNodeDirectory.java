package dev.huck.raft.core.offline;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.runtime.backup.BackupFolders;
import dev.huck.runtime.backup.BackupPath;
import dev.huck.runtime.disk.DirectoryLock;
import dev.huck.runtime.disk.IoErrors;
import dev.huck.runtime.disk.LogFolder;
import dev.huck.runtime.disk.ReadOnlyDisk;
import dev.huck.runtime.entry.LoggedEntryDecoder;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.env.ReplicaIdentity;
import dev.huck.runtime.process.ProductionEnvironment;
import dev.huck.runtime.storage.GroupedDirectory;
import dev.huck.runtime.storage.NodeFile;
import dev.huck.runtime.storage.NodeRecord;
import dev.huck.runtime.storage.ReplicaFile;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lets the offline tools inspect and change the directory of a stopped node. */
public final class OfflineNodeDirectory implements NodeDirectory {
    private final Path directory;
    private final Disk disk;
    private @Nullable DirectoryLock lock;

    private OfflineNodeDirectory(Path directory, DirectoryLock lock) {
        this.directory = directory;
        this.disk = new ReadOnlyDisk(directory);
        this.lock = lock;
    }

    /** Opens a node's directory, which no node can use until it is closed, or a backup file, or a folder of backups. */
    public static NodeDirectory open(Path directory) {
        try {
            BackupPath given = BackupPath.of(directory);
            if (given.isRegularFile()) {
                return BackupFolders.openFile(given);
            } else if (given.isInStore()) {
                return Optional.ofNullable(BackupFolders.open(given))
                        .orElseThrow(() -> new IOException(given + " has no backups"));
            }
            Path real = directory.toRealPath();
            if (!isNodeDirectory(real)) {
                NodeDirectory backups = BackupFolders.open(BackupPath.of(real));
                if (backups != null) {
                    return backups;
                }
                Path above = real.getParent();
                boolean within = above != null && isNodeDirectory(above);
                throw new HuckException.StartFailed(
                        "ERR " + directory + " is not a node's directory: it contains no file 'node'"
                                + (within ? "; it is part of " + above : ""),
                        null);
            }
            SortedMap<String, Supplier<NodeDirectory>> groups = new TreeMap<>();
            for (Path replica : replicasIn(real)) {
                groups.put(
                        String.valueOf(replica.getFileName()),
                        () -> new OfflineNodeDirectory(replica, DirectoryLock.forReading(replica)));
            }
            NodeDirectory home = new OfflineNodeDirectory(real, DirectoryLock.forReading(real));
            return groups.isEmpty() ? home : new GroupedDirectory(home, groups, List::of);
        } catch (IOException e) {
            throw IoErrors.startFailed(e);
        }
    }

    /**
     * Whether this is a node's directory. A log without the file {@code node} belongs to a node that has lost that
     * file.
     */
    private static boolean isNodeDirectory(Path directory) throws IOException {
        return Files.exists(directory.resolve("node"))
                || ProductionEnvironment.logStoreIn(LogFolder.in(directory)) != null;
    }

    /** Returns the folders of a node's replicas that have any data. */
    private static List<Path> replicasIn(Path directory) throws IOException {
        Path parent = directory.resolve(ReplicaIdentity.PARENT_FOLDER);
        List<Path> replicas = new ArrayList<>();
        if (Files.isDirectory(parent)) {
            try (DirectoryStream<Path> folders = Files.newDirectoryStream(parent)) {
                for (Path folder : folders) {
                    if (String.valueOf(folder.getFileName()).matches("[\\w-]+\\.\\d+")
                            && Files.isDirectory(folder)
                            && isNodeDirectory(folder)) {
                        replicas.add(folder.toRealPath());
                    }
                }
            }
        }
        return replicas;
    }

    /** Whether this is the directory of a node whose cluster has had other groups. */
    boolean hasGroups() {
        try {
            NodeFile.NodeRecordCopies copies = NodeFile.readCopies(disk);
            return (copies != null && copies.hasGroups())
                    || Files.isDirectory(directory.resolve(ReplicaIdentity.PARENT_FOLDER));
        } catch (IOException e) {
            throw IoErrors.startFailed(e);
        }
    }

    /** Whether this is the folder of a replica within a node's directory, and that node still uses it. */
    boolean isReplica() {
        try {
            ReplicaIdentity identity = ReplicaFile.read(disk);
            return identity != null && directory.endsWith(Path.of(ReplicaIdentity.PARENT_FOLDER, identity.folder()));
        } catch (IOException e) {
            throw IoErrors.startFailed(e);
        }
    }

    /** Returns the node's id according to its other groups, for a group whose file {@code node} is lost; null if none tells. */
    @Nullable
    String nodeIdOfOtherGroups() {
        try {
            for (Path other : isReplica() ? List.of(directory.resolve("../..").normalize()) : replicasIn(directory)) {
                NodeFile.NodeRecordCopies copies = NodeFile.readCopies(new ReadOnlyDisk(other));
                NodeRecord record = copies == null ? null : copies.newest();
                if (record != null) {
                    return record.nodeId();
                }
            }
            return null;
        } catch (IOException e) {
            throw IoErrors.startFailed(e);
        }
    }

    /** Takes the read lock again if a change has released it, because the node may have been started since. */
    private void ensureLocked() {
        if (lock == null) {
            lock = DirectoryLock.forReading(directory);
        }
    }

    /** Returns the directory's real path. */
    Path directory() {
        return directory;
    }

    @Override
    public NodeDirectory.Info info() {
        List<NodeDirectory.Damage> damages = new ArrayList<>();
        return scan(damages::add).info(directory, damages);
    }

    @Override
    public NodeDirectory.Check verify(Consumer<NodeDirectory.Damage> found) {
        return scan(found).check();
    }

    private DataDirectoryScan scan(Consumer<NodeDirectory.Damage> damages) {
        ensureLocked();
        try {
            return DataDirectoryScan.scan(disk, LogFolder.in(directory), damages);
        } catch (IOException e) {
            throw IoErrors.startFailed(e);
        }
    }

    @Override
    public void read(long from, long to, Consumer<NodeDirectory.Entry> sink) {
        ensureLocked();
        try (TemporaryLogCopy log = TemporaryLogCopy.of(LogFolder.in(directory))) {
            if (log == null) {
                return;
            }
            LogStore store = log.store();
            if (store == null) {
                sink.accept(LoggedEntryDecoder.damaged(log.damagedIndex(), log.damage()));
                return;
            }
            LogScanner.read(store, from, to, new LogScanner.EntryVisitor() {
                @Override
                public void intact(LogEntry entry) {
                    sink.accept(LoggedEntryDecoder.of(entry));
                }

                @Override
                public void damaged(long index, long through, String what) {
                    for (long lost = index; lost <= through; lost++) {
                        sink.accept(LoggedEntryDecoder.damaged(lost, log.withOriginalPath(what)));
                    }
                }
            });
        } catch (IOException e) {
            throw IoErrors.startFailed(e);
        }
    }

    @Override
    public NodeDirectory.Change repair() {
        List<NodeDirectory.Damage> damages = new ArrayList<>();
        DataDirectoryScan found = scan(damages::add);
        if (found.record() == null && !damages.isEmpty()) {
            throw new HuckException.StorageFailed(
                    "ERR " + (found.isNodeFileMissing() ? NodeFile.MISSING : NodeFile.LOST), null);
        }
        String outdated = found.outdated();
        if (outdated != null) {
            throw new HuckException.StorageFailed("ERR " + outdated, null);
        }
        return new DataDirectoryRepair(this, found.isLogOpened(), damages);
    }

    @Override
    public NodeDirectory.Change convert(String backend) {
        List<NodeDirectory.Damage> damages = new ArrayList<>();
        DataDirectoryScan found = scan(damages::add);
        if (!damages.isEmpty()) {
            NodeDirectory.Damage first = damages.get(0);
            throw new HuckException.StorageFailed(
                    "ERR a damaged directory can't be converted (" + first.file() + ": " + first.what()
                            + "); repair it first",
                    null);
        }
        return LogStoreConversion.plan(this, found, backend);
    }

    @Override
    public NodeDirectory.Change forceConfiguration() {
        return ForceNewCluster.plan(this, scan(damage -> {}), null);
    }

    @Override
    public NodeDirectory.Change forceConfigurationBefore(long index, int ordinal) {
        DataDirectoryScan found = scan(damage -> {});
        return ForceNewCluster.plan(this, found, OperatorDroppedCommands.from(this, found, index, ordinal));
    }

    /** An operation that changes the directory, using the same environment as a starting node. */
    interface DirectoryOperation {
        List<String> run(ProductionEnvironment environment) throws IOException;
    }

    /** Releases the read lock, locks the directory as a node does, and makes the change. */
    List<String> change(DirectoryOperation work) {
        close();
        Options options = Options.builder().directory(directory).build();
        try (ProductionEnvironment environment = new ProductionEnvironment(options, cause -> {})) {
            return work.run(environment);
        } catch (IOException e) {
            throw IoErrors.storageFailed(e);
        }
    }

    @Override
    public void close() {
        if (lock != null) {
            lock.close();
            lock = null;
        }
    }
}
