package dev.huck.runtime.backup;

import dev.huck.common.PathNames;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.LeaseAware;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.VersionLimit;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.env.FoundingTime;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.logging.AuditLog;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.machine.MachineSource;
import dev.huck.runtime.process.VersionHold;
import dev.huck.runtime.snapshot.file.BackupFile;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import dev.huck.runtime.storage.BootstrapVoteFile;
import dev.huck.runtime.storage.NodeFile;
import dev.huck.runtime.storage.NodeRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Starts a new cluster of one node with the data, the replicated time and the client sessions of a backup.
 *
 * <p>The file {@code node} is written last. Until that file exists, the restore can be repeated after a crash, and a
 * start without the backup is refused. The file {@code node.restored} says which backup the directory comes from, so
 * that an interrupted restore is not continued with another.
 */
public final class BackupRestorer {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");
    private static final String ORIGIN = "node.restored";
    private static final String BOOTSTRAP_ORIGIN = "bootstrap";

    private final NodeEnvironment environment;
    private final Options options;

    private BackupRestorer(NodeEnvironment environment, Options options) {
        this.environment = environment;
        this.options = options;
    }

    /**
     * Restores the backup that the options name, if they name one and the directory has no node yet.
     *
     * @param environment the node's environment, with the locked directory
     * @param address at which others reach the node
     * @param input the node's options and state machines
     * @throws HuckException.StartFailed if the directory has other data, or the backup can't be used
     */
    public static void restoreIfRequested(NodeEnvironment environment, String address, RestoreInput input)
            throws IOException {
        Options options = input.options();
        if (options.restore().isEmpty()) {
            return;
        }
        BackupRestorer restore = new BackupRestorer(environment, options);
        try (NodeFile node = NodeFile.open(environment.disk())) {
            NodeRecord record = node.record();
            if (record != null) {
                checkExistingNode(environment.disk(), options, record);
                if (record.clusterId() == 0 || !new RestoreRecord(environment.disk(), options).exists()) {
                    restore.recordOptions();
                }
            }
            if (record == null && options.expect() > 0) {
                // Only the node that is elected to create the cluster restores the backup, when it is opened again.
                restore.writeOrigin(BOOTSTRAP_ORIGIN);
                restore.recordOptions();
            } else if (record == null || isElectedFounder(environment.disk(), record)) {
                try {
                    input.restoreWith(backup -> restore.restoreInto(backup, node, address, input.machines()));
                } catch (IOException | RuntimeException e) {
                    restore.audit(e);
                    throw e;
                }
                restore.audit(null);
                if (record != null) {
                    new BootstrapVoteFile(environment.disk(), record.storeId()).delete();
                }
            } else if (record.clusterId() != 0) {
                // The backup file is not read again: it may have been replaced by a newer backup, or deleted.
                LOG.info("a backup was restored here earlier; this node continues with its own data");
            }
        }
    }

    /** The node restores the other groups by itself, after an option or a command that has its own line. */
    private void audit(@Nullable Throwable failure) {
        if (environment.replica() == null) {
            AuditLog.writeRestore(options, failure);
        }
    }

    private static boolean isElectedFounder(Disk disk, NodeRecord record) throws IOException {
        BootstrapVoteFile.BootstrapVote vote =
                record.clusterId() == 0 ? new BootstrapVoteFile(disk, record.storeId()).read() : null;
        return vote != null && vote.createsCluster();
    }

    private void restoreInto(PreparedBackup prepared, NodeFile node, String address, MachineSource machines)
            throws IOException {
        BackupSource source = prepared.source();
        Disk disk = environment.disk();
        try (Disk.File file = source.open();
                SnapshotStore snapshots = SnapshotStore.open(disk, Integer.MAX_VALUE)) {
            BackupFile backup = source.check(file);
            SnapshotInfo info = backup.info();
            Machine machine = machines.getEmpty();
            List<Command> first = load(source, backup, machine);
            boolean interrupted = RestoreRecord.readText(disk, ORIGIN).equals(prepared.id(info));
            if (!interrupted && !snapshots.all().isEmpty()) {
                throw source.refused("the directory " + options.directory() + " is not empty: choose another");
            }
            try (LogStore log = environment.openLog(Durability.HIGH)) {
                if (environment.isLogVolatile()) {
                    throw source.refused("the log store does not keep its data: choose another --backend");
                }
                if (!interrupted && log.last().index() > 0) {
                    throw source.refused("the directory " + options.directory() + " is not empty: choose another");
                }
                if (interrupted && log.last().index() > info.position().index() + (first.isEmpty() ? 1 : 2)) {
                    // The node has run since the restore and then lost its node file; the normal start reports what to
                    // do.
                    return;
                }
                writeOrigin(prepared.id(info));
                recordOptions();
                SnapshotInfo saved = prepared.save(backup, snapshots);
                node.write(write(log, info, address, first));
                // A program that has built a first command may have changed this instance in doing so.
                if (first.isEmpty()) {
                    machines.keepLoaded(saved, machine);
                }
            }
            LOG.info(
                    "restored the backup {}: a new cluster with the data up to entry {} of the old one",
                    PathNames.describe(options.restore().orElseThrow()),
                    info.position().index());
        }
    }

    /** Loads the backup into a state machine, and returns the commands that must precede those of all clients. */
    private List<Command> load(BackupSource source, BackupFile backup, Machine machine) throws IOException {
        List<Command> first = new ArrayList<>();
        source.loadIntoMachine(backup, machine).ifPresent(first::add);
        if (!environment.formerLease().isZero()) {
            machine.capability(LeaseAware.class)
                    .ifPresent(leases -> first.add(leases.holdGrants(environment.formerLease())));
        }
        return first;
    }

    /** Writes a configuration that makes the node the only voter, and returns the node's new identity. */
    private NodeRecord write(LogStore log, SnapshotInfo info, String address, List<Command> first) throws IOException {
        Configuration old = info.configuration();
        FoundingTime time = environment.foundingTime();
        long stamp = time.stampAfter(info.stamp());
        long term = Math.max(info.position().term() + 1, FoundingTime.termAt(stamp));
        long index = info.position().index() + 1;
        long storeId = environment.randomId();
        String nodeId = options.id().orElse(address);
        // A held cluster keeps the backup's protocol, so that the program which wrote the backup can take over.
        VersionLimit limit = options.holdVersion()
                ? new VersionHold(options).limit(environment.versionLimit(), null, old)
                : environment.versionLimit();
        Member self = new Member(
                storeId,
                nodeId,
                address,
                Member.VotingStatus.VOTER,
                limit.apply(Member.SupportedVersions.of(
                        options.protocolMax(), new VersionRange(old.machine(), old.machine()))));
        Configuration alone = new Configuration(0, List.of(self), old.settings(), old.machine());
        log.reset(info.position());
        long lead = stamp - time.wall();
        List<LogEntry> entries = new ArrayList<>();
        entries.add(new LogEntry(
                index, term, LogEntryCodec.withLead(LogEntryCodec.configuration(stamp, alone.at(index)), lead)));
        if (!first.isEmpty()) {
            byte[] commands =
                    LogEntryCodec.commands(stamp + 1, environment.random().nextLong(), first);
            entries.add(new LogEntry(index + 1, term, LogEntryCodec.withLead(commands, lead)));
        }
        log.append(entries);
        log.sync();
        long clusterId = environment.randomId();
        return NodeRecord.create(clusterId, nodeId, storeId, address, term, environment.bootId(), Durability.HIGH)
                .withFounded(true);
    }

    /** Refuses {@code --restore} for the directory of a node, unless that restore has created it. Changes nothing. */
    public static void checkExistingNode(Disk disk, Options options, NodeRecord node) throws IOException {
        if (options.restore().isEmpty()) {
            return;
        }
        RestoreRecord recorded = new RestoreRecord(disk, options);
        if (RestoreRecord.readText(disk, ORIGIN).isEmpty()) {
            throw recorded.alreadyHasData("");
        }
        // Until the cluster exists, the options may be corrected. Release 1.0.0 did not record them.
        if (node.clusterId() != 0 && recorded.exists()) {
            recorded.requireSame();
        }
    }

    private void writeOrigin(String id) throws IOException {
        RestoreRecord.writeText(environment.disk(), ORIGIN, id);
    }

    /** A replica gets the path of its backup from its node, and that path changes when the node's directory is moved. */
    private void recordOptions() throws IOException {
        if (environment.replica() == null) {
            new RestoreRecord(environment.disk(), options).write();
        }
    }
}
