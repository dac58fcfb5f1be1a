package dev.huck.raft.core.replica.recovery;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.core.consensus.RaftStateLoader;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.env.FoundingTime;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.env.ReplicaIdentity;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import dev.huck.runtime.storage.NodeFile;
import dev.huck.runtime.storage.NodeRecord;
import dev.huck.runtime.storage.SalvagedTailFile;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Prepares the data directory before a node participates in its cluster: reads or creates the node's identity,
 * reconciles log and snapshot, and detects possible data loss. A crash may interrupt any step; the next start repeats
 * the step.
 */
public final class NodeStartup {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    private NodeStartup() {}

    /**
     * Reads or creates the node's identity, records whether the node may have lost entries, and syncs the node file.
     */
    public static NodeRecord loadOrCreateIdentity(
            NodeEnvironment environment,
            Options options,
            NodeFile file,
            @Nullable NodeRecord before,
            StartupLogRecovery log,
            String address)
            throws IOException {
        boolean abandonedCluster = UnusedClusterMarker.abandonIfMarked(environment.disk(), file.record(), log);
        if (abandonedCluster) {
            CreatedClusterMarker.delete(environment.disk());
        } else if (file.record() != null) {
            CreatedClusterMarker.requireNoCaller(environment.disk(), options.directory());
        }
        NodeRecord record = abandonedCluster ? null : before;
        String boot = environment.bootId();
        if (record == null) {
            ReplicaIdentity replica = environment.replica();
            boolean joins = options.join().isPresent()
                    || options.discover().isPresent()
                    || (replica != null && !replica.isFounder());
            if (options.learner() && !joins) {
                throw new HuckException.StartFailed(
                        "ERR a learner can't create a cluster: name a member of the one to join (--join)", null);
            }
            if (options.readmit() && !joins) {
                throw new HuckException.StartFailed(
                        "ERR this directory is empty, so a node that is to be readmitted (--readmit) needs the address"
                                + " of a member (--join); without it, it would create a new cluster",
                        null);
            }
            long clusterId = joins || abandonedCluster ? 0 : environment.randomId();
            record = NodeRecord.create(
                    clusterId,
                    options.id().orElse(address),
                    environment.randomId(),
                    address,
                    clusterId == 0 ? 0 : 1,
                    boot,
                    options.durability());
        }
        checkOptions(options, record);
        DataLossCause loss = detectLoss(record, boot, log);
        // Also start a new incarnation if the node knows no peers: then no peer has a recorded incarnation that a copy
        // could overtake.
        if (record.heard() || record.seen().isEmpty()) {
            record = record.withIncarnation(
                    new DataDirectoryIncarnation(record.incarnation().number() + 1, environment.randomId()));
        }
        // The record is marked unclean and synced before any entry is acknowledged. Until it has recovered, a node
        // keeps the boot id of the last run in which it had lost nothing.
        record = record.withAddress(address)
                .withLoss(loss)
                .withBootId(loss == DataLossCause.NONE ? boot : record.bootId())
                .withClean(false);
        file.write(record);
        if (abandonedCluster) {
            UnusedClusterMarker.removeMarker(environment.disk());
        }
        return record;
    }

    /** Refuses options that contradict the node file. */
    public static void checkOptions(Options options, NodeRecord record) {
        if (options.id().isPresent() && !options.id().get().equals(record.nodeId())) {
            throw new HuckException.StartFailed(
                    "ERR this directory belongs to node '" + record.nodeId() + "', not '"
                            + options.id().get() + "': omit --id, or choose another directory",
                    null);
        }
    }

    /** Returns the reason why this node may have lost entries that it acknowledged, or {@code NONE}. */
    static DataLossCause detectLoss(NodeRecord record, String boot, StartupLogRecovery log) {
        SalvagedTailFile remnant = log.salvagedTail();
        boolean wasTruncatedToEmpty =
                remnant != null && remnant.salvagedTail().before().index() == 0;
        boolean logIsMissing = log.store().last().index() == 0 && !wasTruncatedToEmpty;
        if (record.founded() && logIsMissing && record.loss() != DataLossCause.CORRUPTION) {
            CoverageMark.LOG_MISSING.reach();
            LOG.error("the log of this node is missing although its node file exists. The node gets all entries again"
                    + " from a leader and until then neither votes nor counts towards a commit. If no other node"
                    + " has them, stop this one and restore the log");
            return DataLossCause.CORRUPTION;
        }
        boolean sameBoot = !boot.isEmpty() && boot.equals(record.bootId());
        if (record.loss() == DataLossCause.NONE
                && record.founded()
                && !record.clean()
                && record.lastDurability() != Durability.HIGH
                && !sameBoot) {
            LOG.warn(
                    "the computer stopped while this node ran at durability {}: the last entries that it acknowledged"
                            + " may be missing. Until a leader has sent them again, this node neither votes nor counts"
                            + " towards a commit",
                    record.lastDurability());
            return DataLossCause.POWER;
        }
        if (record.loss() != DataLossCause.NONE) {
            LOG.warn("this node is still recovering entries that it may have lost (cause: {})", record.loss());
        }
        return record.loss();
    }

    /**
     * Drops the log entries that a failed write or sync has left in doubt. After such a failure, the operating system
     * may return data that is not on disk and report it as synced. So the entries after the last trusted index are
     * dropped, and written again when a leader sends them. If no entry is trusted, the whole log is rewritten.
     */
    public static NodeRecord dropUntrusted(
            NodeRecord record, NodeFile file, StartupLogRecovery log, @Nullable SnapshotInfo newest)
            throws IOException {
        if (record.trusted() == NodeRecord.ALL) {
            return record;
        }
        try {
            if (record.trusted() == NodeRecord.NOTHING) {
                LOG.warn("a sync of this node's log failed during its last start: rewriting the log");
                log.rewrite(newest);
            } else {
                dropUntrusted(record, log.store());
            }
            log.sync();
        } catch (CorruptLogException e) {
            log.replace(e);
        }
        NodeRecord trusted = log.record().withTrusted(NodeRecord.ALL);
        file.write(trusted);
        return trusted;
    }

    private static void dropUntrusted(NodeRecord record, LogStore store) throws IOException {
        long keep = Math.max(record.trusted(), store.base().index());
        if (store.last().index() > keep) {
            CoverageMark.UNTRUSTED_ENTRIES_DROPPED.reach();
            LOG.warn(
                    "a write to this node's log failed earlier: dropping entries {} to {}, which may not be on disk",
                    keep + 1,
                    store.last().index());
            store.truncateSuffix(keep + 1);
        }
    }

    /**
     * Writes the first entry of a new cluster, if this node creates one. The cluster uses the newest command version
     * that its founder offers.
     *
     * @param founder supplies this node's versions; called only for a new cluster
     */
    public static NodeRecord createClusterIfNew(
            NodeRecord record,
            Options options,
            NodeFile file,
            LogStore store,
            boolean hasSnapshot,
            Supplier<Member.SupportedVersions> founder,
            NodeEnvironment environment)
            throws IOException {
        boolean empty = store.last().index() == 0 && !hasSnapshot;
        if (record.founded()) {
            return record;
        }
        ReplicaIdentity replica = environment.replica();
        if (empty
                && record.clusterId() != 0
                && (record.hardState().term() == 1 || (replica != null && replica.isFounder()))) {
            if (replica == null) {
                CreatedClusterMarker.create(environment.disk());
            }
            Member.SupportedVersions versions = founder.get();
            Configuration first = new Configuration(
                    1,
                    List.of(new Member(
                            record.storeId(), record.nodeId(), record.address(), Member.VotingStatus.VOTER, versions)),
                    Configuration.Settings.of(options),
                    versions.machineMax());
            FoundingTime time = environment.foundingTime();
            if (time.firstTerm() > record.hardState().term()) {
                record = record.withHardState(new HardState(time.firstTerm(), 0));
                file.write(record);
            }
            long stamp = time.stampAfter(0);
            long lead = stamp - time.wall();
            byte[] payload = LogEntryCodec.withLead(LogEntryCodec.configuration(stamp, first), lead);
            store.append(List.of(new LogEntry(1, record.hardState().term(), payload)));
            store.sync();
            LOG.info("created a new {} in {}", replica == null ? "cluster" : "group", options.directory());
        } else if (empty) {
            return record; // This is a new node that has not received any entry yet.
        } else {
            // A killed process may have left the log unsynced, and once the node is marked as founded an empty log
            // counts as data loss.
            CoverageMark.FIRST_ENTRIES_SYNCED_AT_START.reach();
            store.sync();
        }
        NodeRecord founded = record.withFounded(true);
        file.write(founded);
        return founded;
    }

    /**
     * Raises the node's term to the term of the newest snapshot. Snapshots are not ordered with the other durable
     * writes, so after a power failure a snapshot may have a later term than the node file. The node has sent no vote
     * in that term, because votes are sent only after the node file is synced; so the vote is cleared.
     */
    public static NodeRecord raiseTerm(NodeRecord record, NodeFile file, @Nullable SnapshotInfo newest)
            throws IOException {
        if (newest == null || newest.position().term() <= record.hardState().term()) {
            return record;
        }
        NodeRecord raised = record.withHardState(new HardState(newest.position().term(), 0));
        file.write(raised);
        return raised;
    }

    /**
     * Creates the consensus core's initial state. A damaged log is truncated first. If the log is still damaged then,
     * or starts after the newest snapshot, it is set aside and replaced by an empty log.
     */
    public static RaftStateLoader recover(StartupLogRecovery log, @Nullable SnapshotInfo newest, ConsensusLimits limits)
            throws IOException {
        while (true) {
            try {
                return load(log, newest, limits);
            } catch (CorruptLogException e) {
                if (!log.truncateAtDamage(e, newest)) {
                    log.replace(e);
                }
            }
        }
    }

    private static RaftStateLoader load(StartupLogRecovery log, @Nullable SnapshotInfo newest, ConsensusLimits limits)
            throws IOException {
        NodeRecord record = log.record();
        LogStore store = log.store();
        // A killed process may have written entries without syncing them, and the entries loaded here count as durable.
        log.sync();
        LogPosition snapshot = newest == null ? LogPosition.START : newest.position();
        long[] termAtSnapshot = {snapshot.equals(store.base()) ? snapshot.term() : 0};
        if (snapshot.index() > store.base().index()) {
            store.read(snapshot.index(), entry -> {
                termAtSnapshot[0] = entry.term();
                return false;
            });
        }
        switch (RaftStateLoader.decide(store.base(), store.last(), termAtSnapshot[0], snapshot)) {
            case USE -> {}
            case RESET_LOG -> {
                CoverageMark.LOG_RESET_TO_SNAPSHOT.reach();
                store.reset(snapshot);
                log.sync();
            }
            case GAP ->
                throw new CorruptLogException(
                        "the log starts after index " + store.base().index()
                                + " but the newest readable snapshot covers only "
                                + snapshot.index(),
                        0);
        }
        RaftStateLoader initial = new RaftStateLoader(
                record.storeId(),
                record.hardState(),
                snapshot,
                newest == null ? Configuration.EMPTY : newest.configuration(),
                newest == null ? 0 : newest.stamp(),
                store.base(),
                limits);
        initial.markRecovering(record.loss());
        SalvagedTailFile remnant = log.salvagedTail();
        if (remnant != null) {
            initial.setSalvagedTail(remnant.salvagedTail());
        }
        long entries = store.read(store.base().index() + 1, entry -> {
            initial.load(entry);
            return true;
        });
        long expected = store.last().index() - store.base().index();
        if (entries != expected) {
            throw new CorruptLogException(
                    "of " + expected + " entries after " + store.base().index() + " only " + entries + " are readable",
                    0);
        }
        return initial;
    }
}
