package dev.huck.raft.core.replica.recovery;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.admin.NodeEvent;
import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.entry.SalvagedTail;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import dev.huck.runtime.storage.CorruptNodeFileException;
import dev.huck.runtime.storage.CorruptSalvagedTailException;
import dev.huck.runtime.storage.NodeFile;
import dev.huck.runtime.storage.NodeRecord;
import dev.huck.runtime.storage.SalvagedTailFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Opens and repairs the log while a node starts. If entries are damaged, the log is truncated before the first damaged
 * entry, and the node fetches the entries from other nodes. If the end of the log is unknown, the log is set aside, and
 * the node receives everything again from a leader. So damage does not prevent a start, as long as the node's identity
 * is known and another node may have the entries. Other errors are thrown to the caller.
 *
 * <p>A crash may interrupt any step. The possible loss of entries is recorded on disk before anything is removed, and
 * the next start finds the damaged log, no log, or an empty log.
 */
public final class StartupLogRecovery implements AutoCloseable {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    private static final long COPY_BATCH_BYTES = 1 << 20;

    private final NodeEnvironment environment;
    private final NodeFile file;
    private final Durability level;
    private final List<NodeEvent> events = new ArrayList<>();
    private @Nullable LogStore store;
    private @Nullable SalvagedTailFile salvagedTail;
    private boolean isTruncated;
    private boolean isReplaced;

    private StartupLogRecovery(NodeEnvironment environment, NodeFile file, Durability level) {
        this.environment = environment;
        this.file = file;
        this.level = level;
    }

    /**
     * Opens the log.
     *
     * @param file holds the node's identity and the durability of its last run
     * @param option the durability for a node that has never run
     * @throws IOException if the log can't be opened for a reason other than damage, if the node file is missing, or if
     *     the log has a later term than the node file
     */
    public static StartupLogRecovery open(NodeEnvironment environment, NodeFile file, Durability option)
            throws IOException {
        NodeRecord record = file.record();
        StartupLogRecovery log =
                new StartupLogRecovery(environment, file, record == null ? option : record.lastDurability());
        boolean opened = false;
        try {
            log.open();
            if (record != null) {
                log.openSalvagedTail();
                checkVote(record, log.store().last());
            } else if (!environment.isLogVolatile() && log.hasDataOfEarlierRun()) {
                throw new CorruptNodeFileException(NodeFile.MISSING);
            }
            opened = true;
            return log;
        } finally {
            if (!opened) {
                log.close();
            }
        }
    }

    private void open() throws IOException {
        try {
            store = environment.openLog(level);
        } catch (CorruptLogException e) {
            if (file.record() == null) {
                throw new CorruptNodeFileException(NodeFile.MISSING + ". The log is damaged, too: " + e.getMessage());
            }
            replace(e);
        }
    }

    /**
     * Whether the directory holds data of an earlier run. Without its node file, such a node would start as a new
     * member that the others do not know, on top of what may be the only copy of the data.
     */
    private boolean hasDataOfEarlierRun() throws IOException {
        return store().last().index() > 0
                || !environment.disk().list("snapshots").isEmpty()
                || SalvagedTailFile.existsIn(environment.disk());
    }

    /**
     * Refuses a node file with an older term than the log, since term and vote are always synced before any entry of
     * that term is written.
     */
    private static void checkVote(NodeRecord record, LogPosition last) throws IOException {
        String outdated = NodeFile.checkNotOutdated(record, last.term());
        if (outdated != null) {
            throw new CorruptNodeFileException(outdated);
        }
    }

    private void openSalvagedTail() throws IOException {
        try {
            salvagedTail = SalvagedTailFile.open(environment.disk());
        } catch (CorruptSalvagedTailException e) {
            // Without the salvaged tail, the node can't know which entries of the damaged log it had acknowledged.
            CoverageMark.SALVAGED_TAIL_DAMAGED.reach();
            file.write(record().withLoss(DataLossCause.CORRUPTION));
            LOG.error(
                    "{}. It is kept as {}. This node gets everything again from a leader, and until then neither votes"
                            + " nor counts towards a commit",
                    e.getMessage(),
                    SalvagedTailFile.setAside(environment.disk()));
        }
    }

    public LogStore store() {
        return Objects.requireNonNull(store);
    }

    /** Returns the node's identity as currently stored on disk. */
    public NodeRecord record() {
        return Objects.requireNonNull(file.record());
    }

    /** Returns the salvaged tail of a damaged log, which exists until the log is repaired; null if there is none. */
    @Nullable
    public SalvagedTailFile salvagedTail() {
        return salvagedTail;
    }

    /** Returns the events to report to listeners. */
    public List<NodeEvent> events() {
        return events;
    }

    /**
     * Truncates the log before its first damaged entry, and salvages the intact entries after the damage.
     *
     * @param damage what is wrong with the log
     * @param newest the newest snapshot, whose entries are not needed; null if there is none
     * @return false if truncation does not help, and the log has to be {@linkplain #replace replaced}
     * @throws IOException if the truncation failed; the next start tries again
     */
    boolean truncateAtDamage(CorruptLogException damage, @Nullable SnapshotInfo newest) throws IOException {
        if (damage.index() == 0 || isTruncated || isReplaced || record().loss() == DataLossCause.CORRUPTION) {
            return false;
        }
        CoverageMark.LOG_TRUNCATED_AT_DAMAGE.reach();
        isTruncated = true;
        moveToSalvagedTail(damage, newest == null ? LogPosition.START : newest.position(), newest);
        long lost = salvagedTail == null ? 0 : salvagedTail.salvagedTail().lostCount();
        events.add(new NodeEvent.LogDamaged(lost, String.valueOf(damage.getMessage())));
        LOG.error(
                "the log of this node is damaged ({}): {} entries are lost here, and the node gets them back from other"
                        + " nodes. Until then it does not lead. If this happens again, replace the disk",
                damage.getMessage(),
                lost);
        return true;
    }

    /**
     * Rewrites the whole log. A salvaged tail holds all entries until the new log is synced, so a crash or a full disk
     * loses nothing, and the next start continues the rewrite.
     *
     * @param newest the newest snapshot; null if there is none
     * @throws IOException if the rewrite failed; the next start tries again
     */
    void rewrite(@Nullable SnapshotInfo newest) throws IOException {
        LogStore log = store();
        LogPosition base = log.base();
        if (salvagedTail != null && isCompleteCopy(salvagedTail.salvagedTail(), log)) {
            log.truncateSuffix(base.index() + 1);
        } else if (salvagedTail != null || !log.last().equals(base)) {
            long first = base.index() + 1;
            CorruptLogException ifUnreadable =
                    new CorruptLogException("an entry at or after index " + first + " can't be read", first);
            moveToSalvagedTail(ifUnreadable, LogPosition.START, newest);
        }
        SalvagedTailFile copy = salvagedTail;
        if (copy == null) {
            return;
        }
        List<LogEntry> piece = copy.read(log.last().index() + 1, COPY_BATCH_BYTES);
        while (!piece.isEmpty()) {
            log.append(piece);
            piece = copy.read(log.last().index() + 1, COPY_BATCH_BYTES);
        }
        sync();
        // If entries were lost earlier, they are still missing: keep the salvaged tail, so that the repair can
        // continue.
        if (!copy.salvagedTail().isAheadOf(log.last())) {
            copy.delete();
            salvagedTail = null;
        }
    }

    /** Whether an interrupted rewrite has left a complete copy of the log in the salvaged tail. */
    private static boolean isCompleteCopy(SalvagedTail left, LogStore log) {
        return left.lostCount() == 0 && left.before().equals(log.base()) && left.contained(log.last());
    }

    /** Moves the entries from the index of the damage on into a salvaged tail. */
    private void moveToSalvagedTail(CorruptLogException damage, LogPosition snapshot, @Nullable SnapshotInfo newest)
            throws IOException {
        SalvagedTailFile earlier = salvagedTail;
        boolean mayLack = othersMayHaveEntries(record(), newest);
        if (!DamagedLogTruncator.truncate(environment.disk(), store(), snapshot, earlier, damage.index(), mayLack)) {
            throw noOtherCopyError(damage);
        }
        if (earlier != null) {
            earlier.close();
        }
        salvagedTail = SalvagedTailFile.open(environment.disk());
    }

    /**
     * Whether other nodes may have this node's entries. An existing salvaged tail shows that an earlier start has
     * already decided that they may.
     */
    private boolean othersMayHaveEntries(NodeRecord record, @Nullable SnapshotInfo newest) throws IOException {
        return !record.seen().isEmpty()
                && (salvagedTail != null || MembershipLogScanner.hasOtherMembers(record, store(), newest));
    }

    private static HuckException noOtherCopyError(CorruptLogException damage) {
        return new HuckException.StorageFailed(
                "ERR the log of this node is damaged (" + damage.getMessage()
                        + "), and no other node is known to have it; nothing was changed. Restore the directory from a"
                        + " backup, or empty it to start afresh",
                damage);
    }

    /**
     * Sets the damaged log aside and opens an empty log.
     *
     * @param damage what is wrong with the log
     * @throws CorruptLogException the given damage, if this start itself created the damaged log
     * @throws IOException if the replacement failed; the next start tries again
     */
    void replace(CorruptLogException damage) throws IOException {
        if (isReplaced) {
            throw damage;
        }
        NodeRecord record = record();
        if (record.founded() && record.seen().isEmpty()) {
            throw noOtherCopyError(damage);
        }
        // A node that never received an entry has acknowledged none, so it has no loss to record.
        if (record.founded()) {
            file.write(record.withLoss(DataLossCause.CORRUPTION));
        }
        CoverageMark.LOG_SET_ASIDE.reach();
        closeStore();
        // If the log is set aside twice in a row, keep the first log, which is the complete one.
        String name = environment.setLogAside(record.loss() == DataLossCause.CORRUPTION);
        String what = String.valueOf(damage.getMessage());
        isReplaced = true;
        events.add(new NodeEvent.LogSetAside(name, what));
        LOG.error(
                "the log of this node is damaged and kept as {} ({}): this node gets everything again from a leader,"
                        + " and until then neither votes nor counts towards a commit",
                name,
                what);
        store = environment.openLog(level);
    }

    /** Syncs the log. A failure is recorded, as the next sync may succeed although the data never reached the disk. */
    public void sync() throws IOException {
        try {
            store().sync();
        } catch (CorruptLogException e) {
            throw e;
        } catch (IOException e) {
            recordSyncFailure();
            throw e;
        }
    }

    private void recordSyncFailure() {
        NodeRecord record = record();
        if (record.founded()) {
            DataLossCause loss = record.loss() == DataLossCause.NONE ? DataLossCause.POWER : record.loss();
            try {
                file.write(record.withTrusted(NodeRecord.NOTHING).withLoss(loss));
            } catch (IOException | RuntimeException e) {
                LOG.error("can't record that a sync failed: {}", e.getMessage());
            }
        }
    }

    /** Closes the log and the salvaged tail. Idempotent. */
    @Override
    public void close() throws IOException {
        if (salvagedTail != null) {
            salvagedTail.close();
        }
        closeStore();
    }

    private void closeStore() throws IOException {
        LogStore open = store;
        store = null;
        if (open != null) {
            open.close();
        }
    }
}
