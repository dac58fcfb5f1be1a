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
import dev.huck.raft.core.env.Disk;
import dev.huck.raft.core.host.DirectoryLock;
import dev.huck.raft.core.host.FileTrouble;
import dev.huck.raft.core.host.LogFolder;
import dev.huck.raft.core.host.RealEnvironment;
import dev.huck.raft.core.storage.NodeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Lets the offline tools inspect and change the directory of a stopped node. */
public final class StoppedNode implements NodeDirectory {
    private final Path directory;
    private final Disk disk;
    private @Nullable DirectoryLock lock;

    private StoppedNode(Path directory, DirectoryLock lock) {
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
                return new StoppedBackup(directory);
            }
            Path real = directory.toRealPath();
            if (!isNodes(real)) {
                Path above = real.getParent();
                boolean within = above != null && isNodes(above);
                throw new HuckException.StartFailed(
                        "ERR " + directory + " is not a node's directory: it contains no file 'node'"
                                + (within ? "; it is part of " + above : ""),
                        null);
            }
            return new StoppedNode(real, DirectoryLock.forReading(real));
        } catch (IOException e) {
            throw new HuckException.StartFailed("ERR " + FileTrouble.describe(e), e);
        }
    }

    /**
     * Whether this is a node's directory. A log without the file {@code node} belongs to a node that has lost that
     * file.
     */
    private static boolean isNodes(Path directory) throws IOException {
        return Files.exists(directory.resolve("node")) || RealEnvironment.logStoreIn(LogFolder.in(directory)) != null;
    }

    /** Takes the read lock again if a change has released it, because the node may have been started since. */
    private void hold() {
        if (lock == null) {
            lock = DirectoryLock.forReading(directory);
        }
    }

    /** Returns the directory's real path. */
    Path directory() {
        return directory;
    }

    private @Nullable LogCopy copyOfLog() throws IOException {
        return LogCopy.of(LogFolder.in(directory));
    }

    @Override
    public DirectoryInfo info() {
        List<DirectoryDamage> damages = new ArrayList<>();
        return look(damages::add).info(directory, damages);
    }

    @Override
    public DirectoryCheck verify(Consumer<DirectoryDamage> found) {
        return look(found).check();
    }

    private Found look(Consumer<DirectoryDamage> damages) {
        hold();
        try {
            return Found.in(disk, this::copyOfLog, damages);
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    /** Wraps an I/O error that is not damage: the directory's state is unknown, and nothing was changed. */
    private static HuckException unreadable(IOException e) {
        return new HuckException.StartFailed("ERR " + FileTrouble.describe(e), e);
    }

    @Override
    public void read(long from, long to, Consumer<LoggedEntry> sink) {
        hold();
        try (LogCopy log = copyOfLog()) {
            if (log == null) {
                return;
            }
            LogStore store = log.store();
            if (store == null) {
                sink.accept(LoggedEntries.damaged(log.damagedIndex(), log.damage()));
                return;
            }
            LogScan.read(store, from, to, new LogScan.Sink() {
                @Override
                public void whole(LogEntry entry) {
                    sink.accept(LoggedEntries.of(entry));
                }

                @Override
                public void damaged(long index, long through, String what) {
                    for (long lost = index; lost <= through; lost++) {
                        sink.accept(LoggedEntries.damaged(lost, log.ofOriginal(what)));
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
        Found found = look(damages::add);
        if (found.record() == null && !damages.isEmpty()) {
            throw new HuckException.StorageFailed(
                    "ERR " + (found.isNodeFileMissing() ? NodeFile.MISSING : NodeFile.LOST), null);
        }
        String outdated = found.outdated();
        if (outdated != null) {
            throw new HuckException.StorageFailed("ERR " + outdated, null);
        }
        return new DirectoryRepair(this, found.isLogOpened(), damages);
    }

    @Override
    public DirectoryChange convert(String backend) {
        List<DirectoryDamage> damages = new ArrayList<>();
        Found found = look(damages::add);
        if (!damages.isEmpty()) {
            DirectoryDamage first = damages.get(0);
            throw new HuckException.StorageFailed(
                    "ERR a damaged directory can't be converted (" + first.file() + ": " + first.what()
                            + "); repair it first",
                    null);
        }
        return Conversion.plan(this, found, backend);
    }

    @Override
    public DirectoryChange forceConfiguration() {
        return ForcedConfiguration.plan(this, look(damage -> {}), null);
    }

    @Override
    public DirectoryChange forceConfigurationBefore(long index, int ordinal) {
        Found found = look(damage -> {});
        return ForcedConfiguration.plan(this, found, DroppedCommands.from(this, found, index, ordinal));
    }

    /** An operation that changes the directory, using the same environment as a starting node. */
    interface Work {
        List<String> in(RealEnvironment environment) throws IOException;
    }

    /** Releases the read lock, locks the directory as a node does, and makes the change. */
    List<String> change(Work work) {
        close();
        Options options = Options.builder().directory(directory).build();
        try (RealEnvironment environment = new RealEnvironment(options, cause -> {})) {
            return work.in(environment);
        } catch (IOException e) {
            throw new HuckException.StorageFailed("ERR " + FileTrouble.describe(e), e);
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
