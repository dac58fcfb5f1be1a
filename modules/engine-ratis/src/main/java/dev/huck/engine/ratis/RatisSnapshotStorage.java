package dev.huck.engine.ratis;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.offline.ReadOnlyDisk;
import dev.huck.raft.core.platform.env.Disk;
import dev.huck.raft.core.platform.storage.BackupFile;
import dev.huck.raft.core.platform.storage.SnapshotStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.jspecify.annotations.Nullable;

/**
 * Exposes the state machine's snapshots to Ratis, which sends them to lagging members. Ratis sends and receives files
 * only in its own folder, so the newest snapshot is hard-linked into that folder.
 */
final class RatisSnapshotStorage implements StateMachineStorage {
    private final SnapshotStore snapshots;
    private final Path data;
    private @Nullable Path folder;
    /** The position of the newest snapshot at the last cleanup. */
    private @Nullable LogPosition newestAtLastCleanup;

    /**
     * @param snapshots the state machine's snapshot files
     * @param data the folder against which the snapshots' file names are resolved
     */
    RatisSnapshotStorage(SnapshotStore snapshots, Path data) {
        this.snapshots = snapshots;
        this.data = data;
    }

    @Override
    public synchronized void init(RaftStorage storage) {
        folder = storage.getStorageDir().getStateMachineDir().toPath();
    }

    /** Converts a log position: Huck numbers entries from 1, and Ratis from 0. */
    static TermIndex toRatis(LogPosition position) {
        return TermIndex.valueOf(position.term(), position.index() - 1);
    }

    @Override
    public synchronized @Nullable SnapshotInfo getLatestSnapshot() {
        SnapshotStore.SnapshotInfo newest = snapshots.newest();
        if (newest == null || folder == null) {
            return null;
        }
        Path file = data.resolve(newest.name());
        Path link = folder.resolve(file.getFileName());
        try {
            if (!Files.exists(link)) {
                Files.createDirectories(folder);
                link(file, link);
            }
            return new SingleFileSnapshotInfo(new FileInfo(link, null), toRatis(newest.position()));
        } catch (IOException e) {
            throw new UncheckedIOException("can't show the snapshot " + file + " to Ratis", e);
        }
    }

    private static void link(Path file, Path link) throws IOException {
        try {
            Files.createLink(link, file);
        } catch (IOException | UnsupportedOperationException e) {
            Files.copy(file, link); // Not every file system supports hard links.
        }
    }

    /**
     * Copies a snapshot that Ratis has received into the state machine's snapshot files.
     *
     * @return the description of the copied snapshot
     */
    synchronized SnapshotStore.SnapshotInfo importReceived() throws IOException {
        try (Stream<Path> received = Files.list(folder)) {
            Path newest = received.filter(file -> file.getFileName().toString().matches("\\d+-\\d+"))
                    .max(Path::compareTo)
                    .orElseThrow(() -> new IOException("Ratis has received a snapshot without a file"));
            try (Disk.File file = ReadOnlyDisk.openFile(newest)) {
                return BackupFile.check(file, newest.toString()).copyTo(snapshots);
            }
        }
    }

    /** Deletes the links to all snapshots but the newest from Ratis's folder. */
    @Override
    public synchronized void cleanupOldSnapshots(SnapshotRetentionPolicy policy) throws IOException {
        SnapshotStore.SnapshotInfo newest = snapshots.newest();
        if (folder == null || newest == null || newest.position().equals(newestAtLastCleanup)) {
            return;
        }
        newestAtLastCleanup = newest.position();
        String kept = Path.of(newest.name()).getFileName().toString();
        try (Stream<Path> files = Files.list(folder)) {
            List<Path> old = files.filter(file -> !file.getFileName().toString().startsWith(kept))
                    .toList();
            for (Path file : old) {
                Files.deleteIfExists(file);
            }
        }
    }

    @Override
    public void format() {}
}
