package dev.huck.raft.core.offline;

import dev.huck.raft.api.DirectoryChange;
import dev.huck.raft.api.DirectoryCheck;
import dev.huck.raft.api.DirectoryDamage;
import dev.huck.raft.api.DirectoryInfo;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.LoggedEntry;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.core.platform.archive.ArchiveFolder;
import dev.huck.raft.core.platform.env.Disk;
import dev.huck.raft.core.platform.jvm.DirectoryLock;
import dev.huck.raft.core.platform.jvm.IoErrors;
import dev.huck.raft.core.platform.jvm.LogFolder;
import dev.huck.raft.core.platform.jvm.ProductionEnvironment;
import dev.huck.raft.core.platform.storage.NodeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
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

    /**
     * Opens a node's directory, or a backup file.
     *
     * @param directory the node's own, or a snapshot file
     * @return the opened directory, which no node can use until it is closed
     * @throws HuckException.StartFailed if it is not a node's directory, or in use
     */
    public static NodeDirectory open(Path directory) {
        try {
            if (Files.isRegularFile(directory)) {
                return new OfflineBackupInspector(directory);
            }
            Path real = directory.toRealPath();
            if (!isNodeDirectory(real)) {
                Optional<ArchiveFolder> archive = Files.isDirectory(real) ? ArchiveFolder.find(real) : Optional.empty();
                if (archive.isPresent()) {
                    return new OfflineArchiveInspector(archive.get());
                }
                Path above = real.getParent();
                boolean within = above != null && isNodeDirectory(above);
                throw new HuckException.StartFailed(
                        "ERR " + directory + " is not a node's directory: it contains no file 'node'"
                                + (within ? "; it is part of " + above : ""),
                        null);
            }
            return new OfflineNodeDirectory(real, DirectoryLock.forReading(real));
        } catch (IOException e) {
            throw new HuckException.StartFailed("ERR " + IoErrors.describe(e), e);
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

    private @Nullable TemporaryLogCopy copyOfLog() throws IOException {
        return TemporaryLogCopy.of(LogFolder.in(directory));
    }

    @Override
    public DirectoryInfo info() {
        List<DirectoryDamage> damages = new ArrayList<>();
        return scan(damages::add).info(directory, damages);
    }

    @Override
    public DirectoryCheck verify(Consumer<DirectoryDamage> found) {
        return scan(found).check();
    }

    private DataDirectoryScan scan(Consumer<DirectoryDamage> damages) {
        ensureLocked();
        try {
            return DataDirectoryScan.scan(disk, this::copyOfLog, damages);
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    /** Wraps an I/O error that is not damage: the directory's state is unknown, and nothing was changed. */
    private static HuckException unreadable(IOException e) {
        return new HuckException.StartFailed("ERR " + IoErrors.describe(e), e);
    }

    @Override
    public void read(long from, long to, Consumer<LoggedEntry> sink) {
        ensureLocked();
        try (TemporaryLogCopy log = copyOfLog()) {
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
            throw unreadable(e);
        }
    }

    @Override
    public DirectoryChange repair() {
        List<DirectoryDamage> damages = new ArrayList<>();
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
    public DirectoryChange convert(String backend) {
        List<DirectoryDamage> damages = new ArrayList<>();
        DataDirectoryScan found = scan(damages::add);
        if (!damages.isEmpty()) {
            DirectoryDamage first = damages.get(0);
            throw new HuckException.StorageFailed(
                    "ERR a damaged directory can't be converted (" + first.file() + ": " + first.what()
                            + "); repair it first",
                    null);
        }
        return LogStoreConversion.plan(this, found, backend);
    }

    @Override
    public DirectoryChange forceConfiguration() {
        return ForceNewCluster.plan(this, scan(damage -> {}), null);
    }

    @Override
    public DirectoryChange forceConfigurationBefore(long index, int ordinal) {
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
            throw new HuckException.StorageFailed("ERR " + IoErrors.describe(e), e);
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
