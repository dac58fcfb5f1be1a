package dev.huck.runtime.backup;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.admin.RestorePoint;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.apply.LogReplayer;
import dev.huck.runtime.disk.FileSystemDisk;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.entry.LoggedEntryDecoder;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.machine.MachineSource;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.snapshot.file.BackupFile;
import dev.huck.runtime.snapshot.file.CorruptSnapshotException;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import dev.huck.runtime.user.AclUserTable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Computes the state at a {@link RestorePoint} from the last backup before the point and the archived log. */
final class ArchiveReplay {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");
    private static final long MAX_UNFLUSHED_BYTES = 4 << 20;
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ArchiveFolder archive;
    private final @Nullable RestorePoint point;

    /** The last entry to replay, and how many of its commands. */
    private long lastIndex;

    private int lastCommands = Integer.MAX_VALUE;

    /** The wall time of the last command to replay, and how far replicated time was ahead of it. */
    private long lastTime;

    private long lastLead;

    /** Where a point that is a time lies; null until that is known, and for other points. */
    private TimeSearch.@Nullable Result search;

    private boolean isPointFound;
    private long unflushedBytes;
    private long lastTerm;
    private List<NodeDirectory.Damage> damages = List.of();
    private BooleanSupplier isCancelled = () -> false;
    private Consumer<Machine> check = machine -> {};
    private UnaryOperator<AclUserTable> users = UnaryOperator.identity();
    private long reportedAt;

    /** The refusal of a point outside the archive. */
    static final class OutOfRange extends IOException {
        private static final long serialVersionUID = 1L;

        private final String reason;

        OutOfRange(String reason) {
            super(reason + "; omit --restore-before to restore all of it");
            this.reason = reason;
        }

        /** Returns the refusal in the words of {@code RAFT GROUP RESTORE}. */
        IOException forOneGroup() {
            return new IOException(reason + "; omit BEFORE to restore all of it", this);
        }
    }

    /** Creates a replay up to a point, or up to the archive's end if the point is null. */
    ArchiveReplay(ArchiveFolder archive, @Nullable RestorePoint point) {
        this.archive = archive;
        this.point = point;
    }

    /** Ends the replay with an exception once a condition holds. */
    ArchiveReplay cancelWhen(BooleanSupplier condition) {
        isCancelled = condition;
        return this;
    }

    /** Passes the state machine to a check once the replay has ended. */
    ArchiveReplay checkWith(Consumer<Machine> resultCheck) {
        check = resultCheck;
        return this;
    }

    /** Replaces the users once the replay has ended. The replayed commands are checked against the users of their time. */
    ArchiveReplay replaceUsers(UnaryOperator<AclUserTable> replacement) {
        users = replacement;
        return this;
    }

    /** Finds the end of the replay. An archive that ends early or has lost entries is refused only if the point is a position. */
    ArchiveEnd findEnd() throws IOException {
        return findEnd(header(chooseBackup()));
    }

    /** Verifies the files that {@link #run} would read. */
    void verify() throws IOException {
        ArchiveFolder.Backup base = chooseBackup();
        try (Disk.File file = new BackupSource(base.file()).open()) {
            findPoint(check(base, file).info());
        }
    }

    /** Like {@link #run}, but returns the resulting backup file, which lies within a new folder. */
    BackupPath runInto(
            Path folder,
            MachineSource machines,
            Function<Machine, Function<Command, @Nullable CommandSpec>> nodeCommands)
            throws IOException {
        try (FileSystemDisk disk = new FileSystemDisk(folder);
                SnapshotStore result = SnapshotStore.open(disk, 1)) {
            return BackupPath.of(
                    folder.resolve(run(machines, nodeCommands, result).name()));
        }
    }

    /**
     * Replays the archive, and saves the result in a store.
     *
     * @param nodeCommands returns the descriptions of the commands that a node has beside a state machine
     * @throws IOException if the archive lacks something; the message says what
     */
    SnapshotInfo run(
            MachineSource machines,
            Function<Machine, Function<Command, @Nullable CommandSpec>> nodeCommands,
            SnapshotStore result)
            throws IOException {
        ArchiveFolder.Backup base = chooseBackup();
        machines.getEmpty();
        ReplicatedState state = new ReplicatedState(machines, result, () -> 0, () -> 0);
        LogReplayer replayer = new LogReplayer(state, nodeCommands.apply(state.machine()));
        BackupSource source = new BackupSource(base.file());
        try (Disk.File file = source.open()) {
            BackupFile backup = check(base, file);
            findPoint(backup.info());
            LOG.info("loading {}, then replaying the entries up to {}", base.file(), lastIndex);
            source.loadForReplay(backup, state);
        }
        if (lastIndex > base.index()) {
            reportedAt = System.nanoTime();
            readDecisions(replayer, base.index());
            long lastComplete = lastCommands == Integer.MAX_VALUE ? lastIndex : lastIndex - 1;
            ArchivedOutcomes outcomes = new ArchivedOutcomes(archive, base.index() + 1, lastComplete);
            replayer.expect(outcomes.byNode());
            ArchiveRun run = ArchiveRun.read(archive, base.index() + 1, entry -> {
                outcomes.advanceTo(entry.index());
                return replay(entry, replayer, state);
            });
            if (run.next() <= lastIndex) {
                throw new IOException("the archive has changed during the restore: " + run.describeBreak());
            }
        }
        check.accept(state.machine());
        state.clients().users().set(users.apply(state.users()));
        return state.saveReplay();
    }

    /** Returns the last backup before the point. */
    ArchiveFolder.Backup chooseBackup() throws IOException {
        List<ArchiveFolder.Backup> backups = archive.backups();
        if (backups.isEmpty()) {
            throw new IOException("it has no full backup, only a log");
        }
        RestorePoint.Position before = firstExcluded();
        for (int i = backups.size() - 1; i >= 0; i--) {
            ArchiveFolder.Backup backup = backups.get(i);
            if ((before == null || backup.index() < before.index())
                    && (!(point instanceof RestorePoint.Time time)
                            || backup.index() <= search(time).lastEarlier()
                            || timeOf(archive, backup) < nanos(time))) {
                return backup;
            }
        }
        throw outOfRange("is not after the oldest backup");
    }

    /** Returns the first archived command that the point excludes; null for none. */
    RestorePoint.@Nullable Position firstExcluded() throws IOException {
        return point instanceof RestorePoint.Time time ? search(time).before() : (RestorePoint.Position) point;
    }

    private TimeSearch.Result search(RestorePoint.Time time) throws IOException {
        if (search == null) {
            search = TimeSearch.find(archive, nanos(time));
        }
        return search;
    }

    /** Whether an archive has a full backup from a time or later. */
    static boolean hasBackupFrom(ArchiveFolder archive, RestorePoint.Time time) throws IOException {
        ArchiveFolder.Backup newest = archive.newestBackup().orElse(null);
        return newest != null && timeOf(archive, newest) >= nanos(time);
    }

    /** Returns the wall time of a backup's last entry. */
    static long timeOf(ArchiveFolder archive, ArchiveFolder.Backup backup) throws IOException {
        return header(backup).stamp() - leadAt(archive, backup.index());
    }

    /** A backup has only its replicated time, so its lead is taken from the log. */
    private static long leadAt(ArchiveFolder archive, long index) throws IOException {
        LogEntry entry = ArchiveRun.readOne(archive, index);
        entry = entry == null ? ArchiveRun.readOne(archive, index + 1) : entry;
        return entry == null ? 0 : LogEntryCodec.lead(entry.payload());
    }

    private static SnapshotInfo header(ArchiveFolder.Backup backup) throws IOException {
        try {
            return backup.readHeader();
        } catch (CorruptSnapshotException e) {
            throw damaged(e);
        }
    }

    private static BackupFile check(ArchiveFolder.Backup backup, Disk.File file) throws IOException {
        try {
            BackupFile checked = BackupFile.check(file, backup.file().toString());
            if (checked.info().position().index() != backup.index()) {
                throw new IOException(backup.file() + " covers other entries than its name says");
            }
            return checked;
        } catch (CorruptSnapshotException e) {
            throw damaged(e);
        }
    }

    private static IOException damaged(CorruptSnapshotException cause) {
        return new IOException(
                cause.getMessage() + ". Move that file away, so that the backup before it is used", cause);
    }

    static long nanos(RestorePoint.Time time) {
        return Duration.between(Instant.EPOCH, time.time()).toNanos();
    }

    /** Finds the last command to replay, and verifies the log up to it. */
    private void findPoint(SnapshotInfo base) throws IOException {
        requireWhole(findEnd(base));
        for (NodeDirectory.Damage damage : damages) {
            LOG.warn("{} is damaged at entry {}; using another copy of the log", damage.file(), damage.index());
        }
    }

    /** Refuses an end that is not the one that was asked for, with the remedies for a cluster of one group. */
    void requireWhole(ArchiveEnd end) throws IOException {
        if (end.loss() != null) {
            throw new IOException(end.loss() + ". Add the files of another node, or restore the data up to "
                    + end.time() + " with --restore-before " + end.position().index());
        }
        if (point != null && !end.reachesPoint()) {
            throw outOfRange("is after the archive's end");
        }
    }

    private ArchiveEnd findEnd(SnapshotInfo base) throws IOException {
        lastIndex = base.position().index();
        lastTerm = base.position().term();
        lastLead = leadAt(archive, lastIndex);
        lastTime = base.stamp() - lastLead;
        RestorePoint.Position before = firstExcluded();
        isPointFound = isAtPosition();
        String loss = null;
        if (!isPointFound) {
            ArchiveRun run = ArchiveRun.read(archive, lastIndex + 1, entry -> advance(entry, before));
            damages = run.damages();
            loss = run.isBroken() ? run.describeBreak() : describeMissingEnd();
        }
        ConfirmedTime confirmed = ConfirmedTime.of(archive);
        long completeUntil = lastTime + 1;
        if (loss == null && !isPointFound && confirmed.index() <= lastIndex) {
            completeUntil = Math.max(completeUntil, confirmed.nanos());
        }
        String doubt = null;
        if (point instanceof RestorePoint.Time time && isPointFound) {
            completeUntil = nanos(time);
            lastLead = search(time).lead();
            doubt = confirmed.logAhead() == 0 ? null : ArchiveEnd.describeAhead(confirmed.logAhead());
        } else if (confirmed.logAhead() > 0) {
            long believed = loss == null && !isPointFound ? confirmed.nanos() : completeUntil - confirmed.logAhead();
            lastLead += completeUntil - believed;
            completeUntil = believed;
        }
        if (point instanceof RestorePoint.Time time) {
            isPointFound |= completeUntil >= nanos(time);
            completeUntil = Math.min(completeUntil, nanos(time));
            if (search(time).stepBackIndex() > 0) {
                doubt = "its clock was set back at entry " + search(time).stepBackIndex()
                        + ", so that this time occurs more than once";
            }
        }
        ArchiveEnd end = new ArchiveEnd(
                lastCommands == Integer.MAX_VALUE
                        ? new RestorePoint.Position(lastIndex + 1, 0)
                        : new RestorePoint.Position(lastIndex, lastCommands),
                completeUntil,
                Math.min(lastTime, completeUntil),
                isPointFound,
                !archive.ownProgress().isEmpty(),
                isPointFound ? null : loss,
                lastLead,
                confirmed,
                doubt);
        if (point instanceof RestorePoint.Position) {
            requireWhole(end);
        }
        return end;
    }

    private @Nullable String describeMissingEnd() {
        long recorded = archive.lastRecordedIndex(lastTerm);
        return recorded > lastIndex
                ? "entries " + (lastIndex + 1) + " to " + recorded + " were archived, but are missing"
                : null;
    }

    private boolean isAtPosition() {
        return new RestorePoint.Position(lastIndex + 1, 0).equals(point);
    }

    private boolean advance(LogEntry entry, RestorePoint.@Nullable Position excluded) throws IOException {
        byte[] payload = entry.payload();
        long commands = LogEntryCodec.stampEnd(payload) - LogEntryCodec.stamp(payload);
        long before = excluded != null && excluded.index() == entry.index() ? excluded.ordinal() : -1;
        if (before >= commands) {
            throw new IOException("there is no command " + point + ", as the entry has " + commands
                    + ": take the position from huck-log commands");
        }
        before = before < 0 ? commands : before;
        if (before > 0) {
            lastIndex = entry.index();
            lastTerm = entry.term();
            lastCommands = before < commands ? (int) before : Integer.MAX_VALUE;
            if (LogEntryCodec.stamp(payload) != 0) { // Ratis's own entries have no time.
                lastTime = LogEntryCodec.wallStamp(payload) + before - 1;
                lastLead = LogEntryCodec.lead(payload);
            }
        }
        isPointFound = before < commands || isAtPosition();
        return !isPointFound;
    }

    private IOException outOfRange(String why) throws IOException {
        ArchiveFolder.Backup oldest = archive.backups().get(0);
        ArchiveFolder.Backup newest = archive.newestBackup().orElseThrow();
        long[] end = {timeOf(archive, newest)};
        ArchiveRun run = ArchiveRun.read(archive, newest.index() + 1, entry -> {
            if (LogEntryCodec.stamp(entry.payload()) != 0) {
                end[0] = LogEntryCodec.stampEnd(entry.payload()) - 1 - LogEntryCodec.lead(entry.payload());
            }
            return true;
        });
        return new OutOfRange(point + " " + why + ". The archive reaches from entry " + oldest.index() + " at "
                + LoggedEntryDecoder.time(timeOf(archive, oldest)) + " to entry " + (run.next() - 1) + " at "
                + LoggedEntryDecoder.time(end[0]));
    }

    /**
     * Reads the decisions about failed steps, which may follow the point. No state is saved between a dropped step and
     * its decision, so the search ends at the next backup.
     */
    private void readDecisions(LogReplayer replayer, long baseIndex) throws IOException {
        long end = archive.backups().stream()
                .mapToLong(ArchiveFolder.Backup::index)
                .filter(index -> index > lastIndex)
                .min()
                .orElse(Long.MAX_VALUE);
        ArchiveRun.read(archive, baseIndex + 1, entry -> {
            replayer.readDecisions(entry);
            return entry.index() < end;
        });
    }

    private boolean replay(LogEntry entry, LogReplayer replayer, ReplicatedState state) throws IOException {
        if (isCancelled.getAsBoolean()) {
            throw new InterruptedIOException("the node has stopped");
        }
        if (System.nanoTime() - reportedAt > REPORT_NANOS) {
            reportedAt = System.nanoTime();
            LOG.info("replaying the entry {} of {}", entry.index(), lastIndex);
        }
        byte[] payload = entry.payload();
        if (entry.index() == lastIndex && lastCommands != Integer.MAX_VALUE) {
            payload = LogEntryCodec.replaceLastCommands(payload, lastCommands, LogEntryCodec.DROPPED);
        }
        replayer.apply(new LogEntry(entry.index(), entry.term(), payload));
        unflushedBytes += LogEntryCodec.uncompressedLength(payload);
        if (unflushedBytes >= MAX_UNFLUSHED_BYTES) {
            state.flushReplay();
            unflushedBytes = 0;
        }
        return entry.index() < lastIndex;
    }
}
