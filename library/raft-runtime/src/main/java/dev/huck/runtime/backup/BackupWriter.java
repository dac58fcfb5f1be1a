package dev.huck.runtime.backup;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.ConfigurationInfo;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.Role;
import dev.huck.runtime.disk.ContentFile;
import dev.huck.runtime.disk.IoErrors;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.snapshot.file.BackupFile;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Writes a full backup when the newest one in the folder is too old, has an older version of the commands, or is
 * followed by a gap in the archived log or by writes of an earlier program. One thread calls {@link #writeIfDue}.
 */
final class BackupWriter {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    private static final long POLL_MILLIS = 10;

    /** A snapshot that takes longer is left for a later call, so that a stalled group does not hold up the others. */
    private static final long SNAPSHOT_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Followers wait longer by this part of the interval, so that a shared folder usually gets one backup. */
    private static final int FOLLOWER_DELAY_DIVISOR = 4;

    /** After this many backups within an interval, a start gets its backup only once it has lasted for this part of the interval. */
    private static final int MAX_PROMPT_BACKUPS = 10;

    private final long createdAt = System.nanoTime();
    private final BackupPath folder;
    private final long cluster;
    private final Options options;
    private final ClusterAdmin admin;
    private final SnapshotStore snapshots;
    private final LongSupplier lastIndexOfEarlierProgram;
    private final BooleanSupplier isStopped;
    private final BackupRetention retention;

    private long firstIndex;
    private long checkedDiscontinuities;
    /** A version of the state machine's commands that the newest backup is known to have. */
    private int backedUpVersion;

    private @Nullable CompletableFuture<Long> pendingSnapshot;
    private volatile @Nullable SeenBackup newestSeen;

    /** The age of the backup that was there at the start, as far as the log shows it. */
    private volatile Duration initialAge = Duration.ZERO;

    private boolean hasListed;
    private boolean isRestartingOften;

    /** The replicated time of the newest backup while that is the one that was there at the start; otherwise null. */
    private @Nullable Long initialStamp;

    /**
     * The newest backup in the folder.
     *
     * @param version changes when an idle group's backup is written again; it is never read as a time
     * @param since the monotonic time at which this node first saw that version
     */
    private record SeenBackup(long index, Instant version, long since) {
        Duration age() {
            return Duration.ofNanos(System.nanoTime() - since);
        }
    }

    private interface SnapshotSource {
        /** Returns null if the snapshot is not ready yet. */
        @Nullable
        SnapshotInfo get() throws IOException;
    }

    BackupWriter(
            BackupPath folder,
            long cluster,
            Options options,
            ClusterAdmin admin,
            SnapshotStore snapshots,
            LongSupplier lastIndexOfEarlierProgram,
            BooleanSupplier isStopped) {
        this.lastIndexOfEarlierProgram = lastIndexOfEarlierProgram;
        this.folder = folder;
        this.retention = new BackupRetention(options.backupInterval(), options.backupRetention(), System::nanoTime);
        this.cluster = cluster;
        this.options = options;
        this.admin = admin;
        this.snapshots = snapshots;
        this.isStopped = isStopped;
    }

    /** Returns the age of the newest backup that was last seen in the folder. No wall clock is involved. Thread-safe. */
    Optional<Duration> age() {
        return Optional.ofNullable(newestSeen).map(seen -> Collections.max(List.of(seen.age(), initialAge)));
    }

    private void see(ArchiveFolder.@Nullable Backup newest) throws IOException {
        SeenBackup old = newestSeen;
        SeenBackup seen = newest == null
                ? null
                : new SeenBackup(newest.index(), newest.file().modified(), System.nanoTime());
        if (seen == null
                || old == null
                || old.index() != seen.index()
                || !old.version().equals(seen.version())) {
            initialStamp = newest == null || hasListed
                    ? null
                    : newest.readHeaderIfIntact().map(SnapshotInfo::stamp).orElse(0L);
            initialAge = Duration.ZERO;
            newestSeen = seen;
        }
        hasListed = true;
    }

    /**
     * Ages the backup that was there at the start by the entries after it, so that frequent restarts do not postpone the next one. That
     * can make a backup due, but not overdue, because the group may have been idle.
     */
    void onLogTime(long stamp) {
        if (initialStamp != null) {
            initialAge = Duration.ofNanos(Math.max(
                    0, Math.min(stamp - initialStamp, followerInterval().toNanos())));
        }
    }

    private Duration followerInterval() {
        return options.backupInterval().plus(options.backupInterval().dividedBy(FOLLOWER_DELAY_DIVISOR));
    }

    /** Whether a backup may be due, judging by what was last seen in the folder. */
    boolean mayBeDue(long discontinuities) {
        NodeStatus status = admin.status();
        return pendingSnapshot != null
                || discontinuities != checkedDiscontinuities
                || isTooOld(status)
                || precedesThisProgram()
                || status.configuration().machine() > backedUpVersion;
    }

    /** Whether the version in use has risen since a backup, so that a restore would need a program with both versions. */
    private boolean hasOlderVersion(ArchiveFolder.Backup backup, NodeStatus status) throws IOException {
        ConfigurationInfo current = status.configuration();
        if (current.machine() > backedUpVersion) {
            SnapshotInfo header = backup.readHeaderIfIntact().orElse(null);
            if (header == null) {
                return false;
            }
            backedUpVersion = header.configuration().machine();
        }
        return current.machine() > backedUpVersion && status.appliedIndex() >= current.index();
    }

    /** Whether a restore from the newest backup would replay writes of two programs, which neither may be able to repeat. */
    private boolean precedesThisProgram() {
        SeenBackup seen = newestSeen;
        Duration delay = isRestartingOften ? options.backupInterval().dividedBy(MAX_PROMPT_BACKUPS) : Duration.ZERO;
        return seen != null
                && seen.index() < lastIndexOfEarlierProgram.getAsLong()
                && Duration.ofNanos(System.nanoTime() - createdAt).compareTo(delay) >= 0;
    }

    /** Copies the snapshot that this process started with. A new one might include wrong writes of a changed program. */
    private void backUpStart(long writer, @Nullable CompletableFuture<Long> requested) throws IOException {
        SnapshotInfo start = snapshots.all().stream()
                .filter(snapshot -> snapshot.position().index() == lastIndexOfEarlierProgram.getAsLong())
                .findFirst()
                .orElse(null);
        List<ArchiveFolder.Backup> backups = start == null ? List.of() : backupsOfLastInterval(start);
        if (start != null && backups.size() >= MAX_PROMPT_BACKUPS) {
            isRestartingOften = backups.get(backups.size() - MAX_PROMPT_BACKUPS)
                    .readHeaderIfIntact()
                    .map(older -> Duration.ofNanos(start.stamp() - older.stamp()))
                    .filter(span -> span.compareTo(options.backupInterval()) < 0)
                    .isPresent();
        }
        if (precedesThisProgram()) {
            writeOrFreeSpace(writer, 0, () -> start == null ? newSnapshot(requested) : start);
        }
    }

    /** May also return earlier backups, or only as many as can be prompt. */
    private List<ArchiveFolder.Backup> backupsOfLastInterval(SnapshotInfo start) throws IOException {
        long begin = start.stamp() - options.backupInterval().toNanos();
        return ArchiveFolder.listBack(
                        folder,
                        cluster,
                        start.position().index(),
                        listed -> listed.backups().size() >= MAX_PROMPT_BACKUPS
                                || (!listed.backups().isEmpty()
                                        && listed.backups()
                                                .get(0)
                                                .readHeaderIfIntact()
                                                .filter(oldest -> oldest.stamp() < begin)
                                                .isPresent()))
                .backups();
    }

    private boolean isTooOld(NodeStatus status) {
        Duration maxAge = status.role() == Role.LEADER ? options.backupInterval() : followerInterval();
        return age().map(age -> age.compareTo(maxAge) >= 0).orElse(true);
    }

    /** Writes a backup if one is due. The arguments are those of the {@link LogArchiver}. */
    void writeIfDue(long discontinuities, long archivedIndex) throws IOException {
        CompletableFuture<Long> requested = pendingSnapshot;
        if (requested != null && !requested.isDone()) {
            return;
        }
        pendingSnapshot = null;
        SeenBackup known = newestSeen;
        ArchiveFolder archive = ArchiveFolder.listBack(
                folder,
                cluster,
                known == null ? admin.status().appliedIndex() : known.index(),
                listed -> !listed.backups().isEmpty());
        ArchiveFolder.Backup newest = archive.newestBackup().orElse(null);
        see(newest);
        NodeStatus status = admin.status();
        // A node that is cut off would make old data look like a new backup.
        if (status.leader().isEmpty()
                || status.appliedIndex() < Math.max(1, newest == null ? firstIndex(archivedIndex) : newest.index())) {
            return;
        }
        long mustCover = 0;
        if (newest != null && discontinuities != checkedDiscontinuities) {
            mustCover = endOfLastGap(archive, newest.index());
        }
        boolean canCover = status.appliedIndex() >= mustCover;
        if (mustCover > 0 && canCover) {
            writeOrFreeSpace(status.storeId(), mustCover, () -> newSnapshot(requested));
        } else if (newest == null || isTooOld(status) || hasOlderVersion(newest, status)) {
            writeOrFreeSpace(status.storeId(), 0, () -> newSnapshot(requested));
        } else if (precedesThisProgram()) {
            backUpStart(status.storeId(), requested);
        }
        if (canCover && pendingSnapshot == null) {
            checkedDiscontinuities = discontinuities;
        }
    }

    /** The first backup covers what was archived when it became due, because a new history lacks those entries. */
    private long firstIndex(long archivedIndex) {
        firstIndex = firstIndex == 0 ? archivedIndex : firstIndex;
        return firstIndex;
    }

    /** Returns the last index after a backup that the archive lacks; 0 if the archive has no gap there. */
    private static long endOfLastGap(ArchiveFolder archive, long backupIndex) throws IOException {
        if (archive.path().isInStore()) {
            return SkipMarkers.endOfLastGap(archive, backupIndex);
        }
        long missing = 0;
        ArchiveRun run = ArchiveRun.read(archive, backupIndex + 1, entry -> true);
        while (run.resumesAt() > 0) {
            missing = run.resumesAt() - 1;
            run = ArchiveRun.read(archive, run.resumesAt(), entry -> true);
        }
        return run.isBroken() ? run.next() : missing;
    }

    private void writeOrFreeSpace(long writer, long mustCover, SnapshotSource source) throws IOException {
        try {
            write(writer, mustCover, source);
        } catch (IOException e) {
            if (folder.isInStore()) {
                throw e; // Each retry would list the whole archive, and a store is rarely full.
            }
            try {
                SeenBackup seen = newestSeen;
                retention.apply(ArchiveFolder.listBackups(folder), 0, seen == null ? Duration.ZERO : seen.age());
            } catch (IOException alsoFailed) {
                e.addSuppressed(alsoFailed);
            }
            throw e;
        }
    }

    private void write(long writer, long mustCover, SnapshotSource source) throws IOException {
        BackupPath temporary = BackupRetention.temporaryFile(folder, writer);
        boolean isLocal = !folder.isInStore();
        if (isLocal && Files.getFileStore(folder.local()).getUsableSpace() < snapshots.newestBytes()) {
            throw new IOException(folder + " has no space for " + snapshots.newestBytes() + " bytes");
        }
        long index;
        try {
            // The file is created first, so that an unusable folder or store costs no snapshot.
            temporary.write(new byte[0]);
            SnapshotInfo snapshot = source.get();
            if (snapshot == null) {
                return;
            }
            index = snapshot.position().index();
            if (index < mustCover) {
                throw new IOException("the snapshot does not cover the gap in the archived log yet");
            }
            BackupPath file = ArchiveFolder.backupFile(folder, cluster, index);
            copy(snapshot, temporary, file);
            LOG.info("wrote the backup {}", file);
        } finally {
            deleteTemporary(temporary);
        }
        ArchiveFolder archive = ArchiveFolder.listBackups(folder);
        // A file server's times may be too coarse to tell this version from the last.
        ArchiveFolder.Backup newest =
                archive.newestBackup().orElseThrow(() -> new NoSuchFileException(folder.toString()));
        newestSeen = new SeenBackup(newest.index(), newest.file().modified(), System.nanoTime());
        initialStamp = null;
        initialAge = Duration.ZERO;
        retention.apply(archive, index, Duration.ZERO);
    }

    private void deleteTemporary(BackupPath temporary) throws IOException {
        try {
            temporary.deleteIfExists();
        } catch (IOException e) {
            if (folder.isInStore() && temporary.exists()) {
                throw new IOException(
                        "the store does not let this node delete its own objects. A write-once bucket can't hold the backups:"
                                + " use one with versioning instead. " + IoErrors.describe(e),
                        e);
            }
            throw e;
        }
    }

    /**
     * Returns null if the snapshot is left for a later call.
     *
     * @param requested the completed snapshot that the previous call has left; null for none
     */
    private @Nullable SnapshotInfo newSnapshot(@Nullable CompletableFuture<Long> requested) throws IOException {
        CompletableFuture<Long> taken = requested == null ? admin.snapshot().toCompletableFuture() : requested;
        long start = System.nanoTime();
        while (!taken.isDone()) {
            checkRunning();
            if (System.nanoTime() - start > SNAPSHOT_WAIT_NANOS) {
                pendingSnapshot = taken;
                return null;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
        }
        SnapshotInfo snapshot = snapshots.newestWithData();
        // An idle group refuses to take another snapshot. Writing its last one again shows that the backup is up to
        // date.
        boolean isUpToDate = snapshot != null
                && snapshot.position().index() >= admin.status().appliedIndex();
        if (taken.isCompletedExceptionally() && !isUpToDate) {
            Throwable cause = taken.handle((index, failure) -> failure).join();
            if (String.valueOf(cause.getMessage()).endsWith("Nothing new to snapshot")) {
                // Entries were applied after the refusal, as happens when a restored group starts.
                pendingSnapshot = admin.snapshot().toCompletableFuture();
                return null;
            }
            throw new IOException("no snapshot was taken: " + cause.getMessage(), cause);
        }
        if (snapshot == null) {
            throw new IOException("the snapshot was deleted before it could be copied: raise --snapshots-kept");
        }
        return snapshot;
    }

    /** Only a verified copy gets the name of a backup. */
    private void copy(SnapshotInfo snapshot, BackupPath temporary, BackupPath file) throws IOException {
        // Reading the first byte verifies the whole snapshot, so that is done once, although a store may read
        // repeatedly.
        byte[] first = snapshots.read(snapshot, 0, 1);
        ContentFile source = new ContentFile(snapshot.length(), (at, count) -> {
            checkRunning();
            return at == 0 && count > 0
                    ? ByteBuffer.allocate(count)
                            .put(first)
                            .put(snapshots.read(snapshot, 1, count - 1))
                            .array()
                    : snapshots.read(snapshot, at, count);
        });
        if (file.isInStore()) {

            file.store().write(file.key(), source.length(), source.content());
        } else {
            FolderStore.copy(source, temporary.local());
            try (Disk.File copy = temporary.open()) {
                BackupFile.check(copy, temporary.toString());
            }
            FolderStore.rename(temporary.local(), file.local());
        }
    }

    private void checkRunning() throws IOException {
        if (isStopped.getAsBoolean()) {
            throw new IOException("the node is stopping");
        }
    }
}
