package dev.huck.raft.core.boot;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.NodeEvent;
import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.core.cluster.Loss;
import dev.huck.raft.core.entry.Remnant;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.storage.CorruptNodeFileException;
import dev.huck.raft.core.storage.CorruptRemnantException;
import dev.huck.raft.core.storage.NodeFile;
import dev.huck.raft.core.storage.NodeRecord;
import dev.huck.raft.core.storage.RemnantFile;
import dev.huck.raft.core.storage.SnapshotFiles.SnapshotInfo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens and repairs the log while a node starts. If entries are damaged, the log is truncated before the first damaged
 * entry, and the node fetches the entries from other nodes. If the end of the log is unknown, the log is set aside, and
 * the node receives everything again from a leader. So damage does not prevent a start, as long as the node's identity
 * is known and another node may have the entries. Other errors are thrown to the caller.
 *
 * <p>A crash may interrupt any step. The possible loss of entries is recorded on disk before anything is removed, and
 * the next start finds the damaged log, no log, or an empty log.
 */
public final class StartingLog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("dev.huck.raft");

    private static final long PIECE = 1 << 20;

    private final Environment environment;
    private final NodeFile file;
    private final Durability level;
    private final List<NodeEvent> events = new ArrayList<>();
    private @Nullable LogStore store;
    private @Nullable RemnantFile remnant;
    private boolean isCut;
    private boolean isReplaced;

    private StartingLog(Environment environment, NodeFile file, Durability level) {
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
    public static StartingLog open(Environment environment, NodeFile file, Durability option) throws IOException {
        NodeRecord record = file.record();
        StartingLog log = new StartingLog(environment, file, record == null ? option : record.lastDurability());
        boolean opened = false;
        try {
            log.open();
            if (record != null) {
                log.openRemnant();
                checkVote(record, log.store().last());
            } else if (!environment.forgetsLog() && log.isSomebodys()) {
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
    private boolean isSomebodys() throws IOException {
        return store().last().index() > 0
                || !environment.disk().list("snapshots").isEmpty()
                || RemnantFile.isIn(environment.disk());
    }

    /**
     * Refuses a node file with an older term than the log, since term and vote are always synced before any entry of
     * that term is written.
     */
    private static void checkVote(NodeRecord record, LogPosition last) throws IOException {
        String outdated = NodeFile.outdated(record, last.term());
        if (outdated != null) {
            throw new CorruptNodeFileException(outdated);
        }
    }

    private void openRemnant() throws IOException {
        try {
            remnant = RemnantFile.open(environment.disk());
        } catch (CorruptRemnantException e) {
            // Without the salvaged tail, the node can't know which entries of the damaged log it had acknowledged.
            file.write(record().withLoss(Loss.CORRUPTION));
            LOG.error(
                    "{}. It is kept as {}. This node gets everything again from a leader, and until then neither votes"
                            + " nor counts towards a commit",
                    e.getMessage(),
                    RemnantFile.setAside(environment.disk()));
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
    public RemnantFile remnant() {
        return remnant;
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
    boolean cut(CorruptLogException damage, @Nullable SnapshotInfo newest) throws IOException {
        NodeRecord record = file.record();
        if (damage.index() == 0 || isCut || isReplaced || record == null || record.loss() == Loss.CORRUPTION) {
            return false;
        }
        isCut = true;
        RemnantFile earlier = remnant;
        if (!LogCut.cut(
                environment.disk(),
                store(),
                newest == null ? LogPosition.START : newest.position(),
                earlier,
                damage.index(),
                mayLackEntries(record, newest))) {
            throw nobodyElse(damage);
        }
        if (earlier != null) {
            earlier.close();
        }
        remnant = RemnantFile.open(environment.disk());
        long lost = remnant == null ? 0 : remnant.remnant().lost();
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
    void writeAnew(@Nullable SnapshotInfo newest) throws IOException {
        LogStore log = store();
        LogPosition base = log.base();
        if (remnant != null && isCopy(remnant.remnant(), log)) {
            log.truncateSuffix(base.index() + 1);
        } else if (remnant != null || !log.last().equals(base)) {
            copy(log, mayLackEntries(record(), newest));
        }
        RemnantFile copy = remnant;
        if (copy == null) {
            return;
        }
        List<LogEntry> piece = copy.read(log.last().index() + 1, PIECE);
        while (!piece.isEmpty()) {
            log.append(piece);
            piece = copy.read(log.last().index() + 1, PIECE);
        }
        sync();
        // If entries were lost earlier, they are still missing: keep the salvaged tail, so that the repair can
        // continue.
        if (!copy.remnant().isBehind(log.last())) {
            copy.delete();
            remnant = null;
        }
    }

    /** Whether an interrupted rewrite has left a complete copy of the log in the salvaged tail. */
    private static boolean isCopy(Remnant left, LogStore log) {
        return left.lost() == 0 && left.before().equals(log.base()) && left.held(log.last());
    }

    /** Moves all entries of the log into a salvaged tail. */
    private void copy(LogStore log, boolean mayLack) throws IOException {
        RemnantFile earlier = remnant;
        long first = log.base().index() + 1;
        if (!LogCut.cut(environment.disk(), log, LogPosition.START, earlier, first, mayLack)) {
            throw nobodyElse(new CorruptLogException("an entry at or after index " + first + " can't be read", first));
        }
        if (earlier != null) {
            earlier.close();
        }
        remnant = RemnantFile.open(environment.disk());
    }

    /**
     * Whether other nodes may have this node's entries. An existing salvaged tail shows that an earlier start has
     * already decided so.
     */
    private boolean mayLackEntries(NodeRecord record, @Nullable SnapshotInfo newest) throws IOException {
        return !record.seen().isEmpty() && (remnant != null || OtherMembers.exist(record, store(), newest));
    }

    private static HuckException nobodyElse(CorruptLogException damage) {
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
        NodeRecord record = file.record();
        if (record == null || isReplaced) {
            throw damage;
        }
        if (record.founded() && record.seen().isEmpty()) {
            throw nobodyElse(damage);
        }
        // A node that never received an entry has acknowledged none, so it has no loss to record.
        if (record.founded()) {
            file.write(record.withLoss(Loss.CORRUPTION));
        }
        closeStore();
        // If the log is set aside twice in a row, keep the first log, which is the complete one.
        String name = environment.setLogAside(record.loss() == Loss.CORRUPTION);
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
    void sync() throws IOException {
        try {
            store().sync();
        } catch (CorruptLogException e) {
            throw e;
        } catch (IOException e) {
            untrust();
            throw e;
        }
    }

    private void untrust() {
        NodeRecord record = file.record();
        if (record != null && record.founded()) {
            Loss loss = record.loss() == Loss.NONE ? Loss.POWER : record.loss();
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
        if (remnant != null) {
            remnant.close();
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
