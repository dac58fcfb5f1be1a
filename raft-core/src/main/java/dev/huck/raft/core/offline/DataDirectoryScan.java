package dev.huck.raft.core.offline;

import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.core.consensus.RaftStateLoader;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.entry.LoggedEntryDecoder;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import dev.huck.runtime.snapshot.file.SnapshotVerification;
import dev.huck.runtime.storage.CorruptSalvagedTailException;
import dev.huck.runtime.storage.NodeFile;
import dev.huck.runtime.storage.NodeRecord;
import dev.huck.runtime.storage.SalvagedTailFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The result of reading a node's directory from beginning to end: its content and any damage. */
final class DataDirectoryScan {
    private static final String NODE = "node";
    private static final String LOG = "log";
    /** The name under which damage is reported in log store files other than entries, such as an index. */
    static final String LOG_FILES = "log/";
    /** The name of the file with the salvaged tail of a truncated log. */
    static final String SALVAGED_TAIL = "remnant";

    private final Consumer<NodeDirectory.Damage> damages;
    private final List<SnapshotInfo> snapshots = new ArrayList<>();
    private @Nullable NodeRecord record;
    private @Nullable String backend;
    private LogPosition base = LogPosition.START;
    private LogPosition last = LogPosition.START;
    private Configuration configuration = Configuration.EMPTY;
    private long bytes;
    private long entries;
    private long lastStamp;
    private long stampEnd;
    private long corrupt;
    private boolean isLogIntact = true;
    private boolean isNodeFileMissing;
    /** The last entry that the newest intact snapshot covers, or that follows it without a gap. */
    private LogPosition usable = LogPosition.START;

    private boolean contradicts;
    /** Where the log ended before it was truncated because of damage; only set until the log is complete again. */
    private LogPosition endBeforeDamage = LogPosition.START;

    private DataDirectoryScan(Consumer<NodeDirectory.Damage> damages) {
        this.damages = damages;
    }

    /**
     * Reads and verifies all files in a node's directory.
     *
     * @param log the log's folder
     * @throws IOException if something can't be read for another reason than damage
     */
    static DataDirectoryScan scan(Disk disk, Path log, Consumer<NodeDirectory.Damage> damages) throws IOException {
        DataDirectoryScan found = new DataDirectoryScan(damages);
        found.readIdentity(disk);
        found.readSnapshots(disk);
        try (TemporaryLogCopy copy = TemporaryLogCopy.of(log)) {
            if (copy != null) {
                found.readLog(copy);
            }
        }
        found.readSalvagedTail(disk);
        found.checkConsistency();
        return found;
    }

    private void report(String file, long index, String what) {
        report(new NodeDirectory.Damage(file, index, index, what));
    }

    private void report(NodeDirectory.Damage damage) {
        corrupt += damage.through() - damage.index() + 1;
        isLogIntact &= !damage.file().equals(LOG);
        damages.accept(damage);
    }

    private void readIdentity(Disk disk) throws IOException {
        NodeFile.NodeRecordCopies copies = NodeFile.readCopies(disk);
        if (copies == null) {
            isNodeFileMissing = true;
            report(NODE, 0, "it is missing, and with it this node's identity and vote");
            return;
        }
        record = copies.newest();
        if (copies.first() == null) {
            report(NODE, 0, "the first of its two copies, at 0, is damaged");
        }
        if (copies.second() == null) {
            report(NODE, 0, "the second of its two copies, at " + NodeFile.SECOND_COPY + ", is damaged");
        }
    }

    private void readSnapshots(Disk disk) throws IOException {
        for (SnapshotVerification check : SnapshotVerification.all(disk)) {
            SnapshotInfo info = check.info();
            if (info == null) {
                report(check.name(), 0, check.damage());
            } else {
                snapshots.add(info);
            }
        }
        if (!snapshots.isEmpty()) {
            usable = snapshots.get(0).position();
            configuration = snapshots.get(0).configuration();
            stampEnd = snapshots.get(0).stamp();
        }
    }

    private void readLog(TemporaryLogCopy copy) throws IOException {
        backend = copy.backend();
        bytes = copy.bytes();
        LogStore store = copy.store();
        if (store == null) {
            report(LOG, copy.damagedIndex(), copy.damage());
            return;
        }
        if (!copy.repaired().isEmpty()) {
            report(LOG_FILES, 0, copy.repaired() + "; the next start repairs that, and names the lost entries");
        }
        base = store.base();
        last = store.last();
        contradicts = base.index() == usable.index() && base.term() != usable.term();
        long[] term = {base.term()};
        LogScanner.read(store, 0, Long.MAX_VALUE, new LogScanner.EntryVisitor() {
            @Override
            public void intact(LogEntry entry) {
                entries++;
                if (entry.term() < term[0]) {
                    report(
                            LOG,
                            entry.index(),
                            "entry " + entry.index() + " has term " + entry.term() + ", but the one before has "
                                    + term[0]);
                }
                term[0] = entry.term();
                extendUsable(new LogPosition(entry.index(), entry.term()));
                recordEntry(entry);
            }

            @Override
            public void damaged(long index, long through, String what) {
                report(new NodeDirectory.Damage(LOG, index, through, copy.withOriginalPath(what)));
            }
        });
    }

    private void readSalvagedTail(Disk disk) throws IOException {
        try (SalvagedTailFile file = SalvagedTailFile.open(disk)) {
            if (file == null
                    || !file.salvagedTail().isAheadOf(last)
                    || !file.salvagedTail().contained(last)) {
                return;
            }
            endBeforeDamage = file.salvagedTail().last();
            boolean more = isLogIntact && usable.index() >= last.index();
            while (more) {
                long reached = usable.index();
                file.read(reached + 1, LogCopier.CHUNK_BYTES).forEach(entry -> {
                    extendUsable(new LogPosition(entry.index(), entry.term()));
                    recordEntry(entry);
                });
                more = usable.index() > reached;
            }
        } catch (CorruptSalvagedTailException e) {
            report(SALVAGED_TAIL, 0, String.valueOf(e.getMessage()));
        }
    }

    /** Extends the usable entries by the next one, unless the log has a different entry at the snapshot's position. */
    private void extendUsable(LogPosition next) {
        contradicts |= next.index() == usable.index() && next.term() != usable.term();
        if (next.index() == usable.index() + 1 && !contradicts) {
            usable = next;
        }
    }

    private void recordEntry(LogEntry entry) {
        try {
            lastStamp = LogEntryCodec.stamp(entry.payload());
            stampEnd = Math.max(stampEnd, LogEntryCodec.stampEnd(entry.payload()));
            if (LogEntryCodec.type(entry.payload()) == LogEntryCodec.CONFIGURATION) {
                Configuration carried = LogEntryCodec.configuration(entry.index(), entry.payload());
                if (carried.index() > configuration.index()) {
                    configuration = carried;
                }
            }
        } catch (RuntimeException e) {
            // The entry's checksum is correct, so a newer version wrote the entry, or there is a bug.
            report(LOG, entry.index(), "entry " + entry.index() + " can't be decoded by this version of Huck: " + e);
        }
    }

    /**
     * Checks, as a starting node does, whether the intact node file, snapshots and log are consistent with each other.
     */
    private void checkConsistency() {
        NodeRecord node = record;
        if (node == null || (backend == null && !node.founded())) {
            return;
        }
        if (node.founded()
                && last.index() == 0
                && endBeforeDamage.index() == 0
                && node.loss() != DataLossCause.CORRUPTION
                && isLogIntact) {
            report(LOG, 0, "it is missing or empty, although this node has had entries");
        }
        LogPosition snapshot = snapshot();
        if (RaftStateLoader.decide(base, last, snapshot.term(), snapshot) == RaftStateLoader.LogStartupAction.GAP) {
            report(
                    LOG,
                    0,
                    "it starts after entry " + base.index() + ", but the newest intact snapshot covers "
                            + (snapshot.index() == 0 ? "nothing" : "only " + snapshot.index()));
        }
        String outdated = outdated();
        if (outdated != null) {
            report(NODE, 0, outdated);
        }
    }

    /** Returns the error if the node's newest term and vote are lost; else null. */
    @Nullable
    String outdated() {
        return record == null ? null : NodeFile.checkNotOutdated(record, last.term());
    }

    /** Returns the node's identity; null if neither copy can be read. */
    @Nullable
    NodeRecord record() {
        return record;
    }

    /** Whether the node file is missing, rather than damaged. */
    boolean isNodeFileMissing() {
        return isNodeFileMissing;
    }

    /** Returns the log store's name; null if there is no log. */
    @Nullable
    String backend() {
        return backend;
    }

    /** Whether the log is undamaged, and complete again after earlier damage. */
    boolean isLogIntact() {
        return isLogIntact && endBeforeDamage.index() == 0;
    }

    /** Whether there is a log whose beginning and end are known. */
    boolean isLogOpened() {
        return last.index() > 0;
    }

    /** Returns the position of the last entry that the newest intact snapshot covers. */
    LogPosition snapshot() {
        return snapshots.isEmpty() ? LogPosition.START : snapshots.get(0).position();
    }

    /** Returns the last entry up to which the state can be restored from intact files. */
    LogPosition usable() {
        return usable;
    }

    /** Returns the newest term in the node file, the log and the snapshots. */
    long newestTerm() {
        long logged = Math.max(last.term(), snapshot().term());
        return record == null ? logged : Math.max(logged, record.hardState().term());
    }

    /** Returns the newest configuration in the log and snapshots. */
    Configuration configuration() {
        return configuration;
    }

    /** Returns one more than the last timestamp used in the log and snapshots. */
    long stampEnd() {
        return stampEnd;
    }

    NodeDirectory.Check check() {
        boolean empty = last.index() == base.index();
        return new NodeDirectory.Check(
                entries, empty ? 0 : base.index() + 1, empty ? 0 : last.index(), last.term(), corrupt);
    }

    NodeDirectory.Info info(Path directory, List<NodeDirectory.Damage> found) {
        return new NodeDirectory.Info(
                directory.toString(),
                false,
                Optional.ofNullable(record).map(DataDirectoryScan::identity),
                Optional.ofNullable(backend).map(this::log),
                snapshots.stream().map(SnapshotInfo::describe).toList(),
                configuration.describe(0),
                configuration.members().stream()
                        .map(member -> member.describe(OptionalLong.empty()))
                        .toList(),
                found);
    }

    private static NodeDirectory.Info.Identity identity(NodeRecord node) {
        return new NodeDirectory.Info.Identity(
                node.nodeId(),
                node.storeId(),
                node.clusterId(),
                node.address(),
                node.hardState().term(),
                node.hardState().vote(),
                node.incarnation().number(),
                node.lastDurability(),
                node.clean(),
                node.loss() == DataLossCause.NONE ? "no" : node.loss().name().toLowerCase(Locale.ROOT));
    }

    private NodeDirectory.Info.Log log(String name) {
        NodeDirectory.Check check = check();
        Optional<Instant> time = entries == 0 ? Optional.empty() : Optional.of(LoggedEntryDecoder.time(lastStamp));
        return new NodeDirectory.Info.Log(
                name, check.first(), check.last(), check.term(), time, bytes, endBeforeDamage.index());
    }
}
