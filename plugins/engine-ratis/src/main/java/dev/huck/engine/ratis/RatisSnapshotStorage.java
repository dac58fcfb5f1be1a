package dev.huck.engine.ratis;

import dev.huck.raft.api.spi.LogDirectory;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.node.EngineResources;
import dev.huck.runtime.snapshot.file.CorruptSnapshotException;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.FileUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Exposes the state machine's snapshots to Ratis, which sends them to lagging members. Ratis sends and receives files
 * only in its own folder, so the newest snapshot is hard-linked into that folder. A marker is shown without a file, so
 * that Ratis can't send it.
 */
final class RatisSnapshotStorage implements StateMachineStorage {
    /** Ratis writes a file with this suffix beside each snapshot that it has received. */
    private static final String RECEIVED_SUFFIX = ".md5";

    private static final Pattern RECEIVED = Pattern.compile("(\\d+)-(\\d+)" + Pattern.quote(RECEIVED_SUFFIX));

    private final SnapshotStore snapshots;
    private final Path data;
    private @Nullable Path folder;
    /** The folder in which Ratis receives snapshots, and leaves unfinished transfers behind. */
    private @Nullable File transfers;
    /** The position of the newest snapshot at the last cleanup. */
    private @Nullable LogPosition newestAtLastCleanup;
    /** The received snapshot that is being copied. Ratis has already purged the entries that it covers. */
    private @Nullable SnapshotInfo importing;

    /**
     * @param snapshots the state machine's snapshot files
     * @param data the folder against which the snapshots' file names are resolved
     */
    RatisSnapshotStorage(SnapshotStore snapshots, Path data) {
        this.snapshots = snapshots;
        this.data = data;
    }

    @Override
    public synchronized void init(RaftStorage storage) throws IOException {
        transfers = storage.getStorageDir().getTmpDir();
        FileUtils.deleteFully(transfers);
        folder = storage.getStorageDir().getStateMachineDir().toPath();
    }

    /** Converts a log position: Huck numbers entries from 1, and Ratis from 0. */
    static TermIndex toRatis(LogPosition position) {
        return TermIndex.valueOf(position.term(), position.index() - 1);
    }

    @Override
    public synchronized @Nullable SnapshotInfo getLatestSnapshot() {
        if (importing != null) {
            return importing;
        }
        SnapshotStore.SnapshotInfo newest = snapshots.newest();
        if (newest == null || folder == null) {
            return null;
        }
        if (newest.isMarker()) {
            return new FileListSnapshotInfo(List.of(), toRatis(newest.position()));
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
     * Copies a snapshot that Ratis has received into the state machine's snapshot files. Ratis keeps answering its
     * leader meanwhile.
     *
     * @return the description of the copied snapshot
     */
    SnapshotStore.SnapshotInfo importReceived() throws IOException {
        SingleFileSnapshotInfo received = beginImport();
        try {
            deleteUnfinishedTransfers();
            return copy(received);
        } finally {
            synchronized (this) {
                importing = null;
            }
        }
    }

    private void deleteUnfinishedTransfers() {
        try {
            FileUtils.deleteFully(RatisReplicator.requireWired(transfers));
        } catch (IOException e) {
            LoggerFactory.getLogger("dev.huck.raft").warn("can't delete {}: {}", transfers, e.toString());
        }
    }

    /** Syncs the received file, which Ratis does not. The lock keeps Ratis from appending later entries before that. */
    private synchronized SingleFileSnapshotInfo beginImport() throws IOException {
        SingleFileSnapshotInfo received = findReceived(RatisReplicator.requireWired(folder))
                .orElseThrow(() -> new IOException("Ratis has received a snapshot without a file"));
        Path file = received.getFile().getPath();
        for (Path each : List.of(file, Path.of(file + RECEIVED_SUFFIX))) {
            try (FileChannel channel = FileChannel.open(each, StandardOpenOption.WRITE)) {
                channel.force(true);
            }
        }
        LogDirectory.sync(file.resolveSibling("."));
        LogDirectory.sync(file.resolveSibling(".."));
        importing = received;
        return received;
    }

    /** Repeats an import that a crash has interrupted. Called at startup, before the snapshots are used. */
    void resumeImport(UUID cluster) throws IOException {
        Path own = data.resolve(RatisServer.LOG_FOLDER)
                .resolve(cluster.toString())
                .resolve(RaftStorageDirectory.STATE_MACHINE_DIR_NAME);
        SingleFileSnapshotInfo received =
                Files.isDirectory(own) ? findReceived(own).orElse(null) : null;
        SnapshotStore.SnapshotInfo newest = snapshots.newest();
        if (received != null
                && (newest == null || received.getIndex() >= newest.position().index())) {
            try {
                copy(received);
            } catch (CorruptSnapshotException e) {
                LoggerFactory.getLogger("dev.huck.raft").warn("ignoring a received snapshot: {}", e.getMessage());
            }
        }
    }

    /** Ratis replaces the whole folder with each received snapshot, so there is at most one. */
    private static Optional<SingleFileSnapshotInfo> findReceived(Path in) throws IOException {
        try (Stream<Path> files = Files.list(in)) {
            return files.map(file -> RECEIVED.matcher(file.getFileName().toString()))
                    .filter(Matcher::matches)
                    .map(name -> new SingleFileSnapshotInfo(
                            new FileInfo(in.resolve(name.group(1) + "-" + name.group(2)), null),
                            toRatis(new LogPosition(Long.parseLong(name.group(2)), Long.parseLong(name.group(1))))))
                    .filter(received -> Files.exists(received.getFile().getPath()))
                    .findAny();
        }
    }

    private SnapshotStore.SnapshotInfo copy(SingleFileSnapshotInfo received) throws IOException {
        return EngineResources.importSnapshot(received.getFile().getPath(), snapshots);
    }

    /** Deletes the links to older snapshots from Ratis's folder. A newer file has just been received. */
    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) throws IOException {
        deleteOldLinks();
    }

    synchronized void deleteOldLinks() throws IOException {
        SnapshotStore.SnapshotInfo newest = snapshots.newest();
        if (folder == null || newest == null || newest.position().equals(newestAtLastCleanup)) {
            return;
        }
        newestAtLastCleanup = newest.position();
        String kept = Path.of(newest.name()).getFileName().toString();
        try (Stream<Path> files = Files.list(folder)) {
            List<Path> old = files.filter(file -> file.getFileName().toString().compareTo(kept) < 0)
                    .toList();
            for (Path file : old) {
                Files.deleteIfExists(file);
            }
        }
    }

    @Override
    public void format() {}
}
