package dev.huck.raft.core.offline;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.LogStoreProvider;
import dev.huck.raft.core.replica.recovery.CreatedClusterMarker;
import dev.huck.raft.core.replica.recovery.OfflineRecovery;
import dev.huck.raft.core.replica.recovery.StartupLogRecovery;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.SupportedVersions;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.disk.LogFolder;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.entry.LoggedEntryDecoder;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.env.FoundingTime;
import dev.huck.runtime.process.ProductionEnvironment;
import dev.huck.runtime.storage.CommitFile;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import dev.huck.runtime.storage.NodeFile;
import dev.huck.runtime.storage.NodeRecord;
import dev.huck.runtime.storage.SalvagedTailFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Turns the only survivor of a cluster that has lost its majority for good into a new cluster of one node, with all
 * data that this node has.
 *
 * <p>The new cluster gets a new id. With the old id, two of three nodes that were not lost after all could elect a
 * leader among themselves, and each side would accept the other's messages. With different ids, they refuse each other
 * and log why.
 *
 * <p>The new cluster id is written first, together with a term that no other node knows; then the entry that makes this
 * node the only voter. After a crash between the two writes, the node can't win an election, as no other node is in its
 * cluster, and the operation can be repeated. In the opposite order, the old cluster would have a leader that was never
 * elected.
 */
record ForceNewCluster(
        OfflineNodeDirectory node,
        NodeRecord record,
        DataDirectoryScan found,
        @Nullable OperatorDroppedCommands dropped)
        implements NodeDirectory.Change {
    /** The name given to a node whose identity is lost. */
    private static final String SURVIVOR = "survivor";

    static ForceNewCluster plan(
            OfflineNodeDirectory node, DataDirectoryScan found, @Nullable OperatorDroppedCommands dropped) {
        NodeRecord known = found.record();
        NodeRecord record =
                known == null ? replacementIdentity(found.configuration(), node.nodeIdOfOtherGroups()) : known;
        if (!record.founded()) {
            throw noClusterData();
        }
        if (found.usable().index() == 0) {
            throw new HuckException.StorageFailed(
                    "ERR this node has no intact snapshot, and its log is damaged at the beginning: there is no data"
                            + " to continue from",
                    null);
        }
        if (found.configuration().members().isEmpty()) {
            throw noClusterData();
        }
        return new ForceNewCluster(node, record, found, dropped);
    }

    /**
     * Creates an identity for a node whose file {@code node} is lost. Its votes only mattered in the old cluster. If it
     * was the only member, or the node's other groups know its id, its data tells its identity. Otherwise it gets a new
     * name, and its next start corrects the address.
     */
    private static NodeRecord replacementIdentity(Configuration configuration, @Nullable String nodeId) {
        List<Member> named = configuration.members().stream()
                .filter(member -> member.nodeId().equals(nodeId))
                .toList();
        List<Member> members = named.isEmpty() ? configuration.members() : named;
        boolean alone = members.size() == 1;
        long store = alone ? members.get(0).storeId() : new SecureRandom().nextLong();
        String id = alone ? members.get(0).nodeId() : SURVIVOR;
        String address = members.isEmpty() ? "" : members.get(0).address();
        return NodeRecord.create(0, id, store == 0 ? 1 : store, address, 0, "", Durability.HIGH)
                .withIncarnation(new DataDirectoryIncarnation(1, 1))
                .withHeard()
                .withFounded(true)
                .withClean(false);
    }

    private static HuckException noClusterData() {
        return new HuckException.StartFailed(
                "ERR this node has no data of a cluster yet: empty its directory and start it without --join", null);
    }

    private boolean isIdentityLost() {
        return found.record() == null;
    }

    private Member self() {
        Member present = found.configuration().member(record.storeId());
        return present == null
                ? new Member(
                        record.storeId(),
                        record.nodeId(),
                        record.address(),
                        VotingStatus.VOTER,
                        SupportedVersions.CURRENT)
                : present.withVotingStatus(VotingStatus.VOTER);
    }

    private List<Member> others() {
        return found.configuration().members().stream()
                .filter(member -> member.storeId() != record.storeId())
                .toList();
    }

    /** Returns the index of the last entry that is kept. */
    private long end() {
        return dropped == null ? found.usable().index() : dropped.index();
    }

    private String oldLogName() {
        return LogFolder.freeName(node.directory(), LogFolder.NAME + ".bad");
    }

    @Override
    public List<String> steps() {
        List<String> steps = new ArrayList<>();
        if (isIdentityLost()) {
            steps.add("Create the missing file node: from now on, this node is " + record.nodeId()
                    + ", in a cluster with a new id.");
        } else {
            steps.add("Give this node, " + record.nodeId() + ", a new cluster id to replace "
                    + Long.toHexString(record.clusterId()) + ".");
        }
        if (dropped != null) {
            steps.add("Keep the log as " + oldLogName() + ", and continue with what comes before " + dropped.first()
                    + ".");
        } else if (!found.isLogIntact()) {
            steps.add("Keep the damaged log as " + oldLogName()
                    + ", and continue with the intact entries before the first damaged one.");
        }
        steps.add(
                "Append an entry to its log, after entry " + end() + ", that makes it the only voter of its cluster.");
        return steps;
    }

    @Override
    public List<String> losses() {
        List<String> losses = dropped == null ? describeLosses() : new ArrayList<>(List.of(dropped.loss()));
        if (record.loss() != DataLossCause.NONE) {
            losses.add(
                    "This node may itself have lost the last entries that it acknowledged, and had not recovered them"
                            + " yet.");
        } else if (!record.clean() && record.lastDurability() != Durability.HIGH) {
            losses.add("This node last ran at durability " + record.lastDurability()
                    + " and was not stopped cleanly: if its machine"
                    + " lost power, the last entries that it acknowledged are missing here too.");
        }
        Member present = found.configuration().member(record.storeId());
        if (isIdentityLost() && present == null) {
            losses.add("It is unknown which member this was, and whether it was lagging: check the other remaining"
                    + " directories first.");
        } else if (present == null || !present.votesInNew()) {
            losses.add("This node was not a voter in its cluster, so it may be lagging: check the other remaining"
                    + " directories first.");
        }
        if (!others().isEmpty() && node.isReplica()) {
            losses.add(
                    "The group's other replicas are removed for good: " + names(others())
                            + ". If such a node returns, it renames its folder of this group, and keeps it until you delete it.");
        } else if (!others().isEmpty()) {
            losses.add("The other members are removed for good: " + names(others())
                    + ". Never start one of them with its old directory again: a majority of them would continue as"
                    + " the old cluster, with other data under the same addresses.");
        }
        return losses;
    }

    private List<String> describeLosses() {
        List<String> losses = new ArrayList<>();
        losses.add("Every write that is not on this node is lost for good, including acknowledged ones. Its data"
                + " ends with entry " + found.usable().index() + " of term "
                + found.usable().term() + ", proposed at "
                + LoggedEntryDecoder.time(found.stampEnd())
                + "; how many later entries the other nodes had is unknown.");
        if (!found.isLogIntact()) {
            losses.add("Its log is damaged: everything after entry "
                    + found.usable().index()
                    + " is lost, including intact entries. If another directory of the cluster still exists, check"
                    + " that one first.");
        }
        losses.add("Uncommitted writes at the end of its log become part of the data: some that were answered UNKNOWN,"
                + " or not at all, will have taken effect.");
        return losses;
    }

    private static String names(List<Member> members) {
        return members.stream()
                .map(member -> member.nodeId() + " at " + member.address())
                .collect(Collectors.joining(", "));
    }

    @Override
    public List<String> carryOut() {
        String kept = oldLogName();
        boolean hasGroups = node.hasGroups();
        List<String> nextSteps = nextSteps();
        return node.change(environment -> {
            // The lost nodes may have had later terms.
            long term = Math.max(
                    found.newestTerm() + 1,
                    FoundingTime.termAt(environment.foundingTime().stampAfter(found.stampEnd())));
            if (isIdentityLost()) {
                NodeFile.setAside(environment.disk());
            }
            try (NodeFile file = NodeFile.open(environment.disk())) {
                if (hasGroups) {
                    file.markGroups(); // A new file would have the format of a cluster without groups.
                }
                CommitFile.delete(environment.disk());
                CreatedClusterMarker.delete(environment.disk());
                file.write(singleNodeRecord(environment.randomId(), term));
                if (found.isLogIntact() && dropped == null) {
                    // An existing salvaged tail does not belong to the intact log that was checked.
                    SalvagedTailFile.delete(environment.disk());
                } else {
                    salvage(environment, kept);
                }
                ForcedClusterMarker.create(environment.disk());
                try (StartupLogRecovery log = OfflineRecovery.open(environment, file)) {
                    append(environment, log, term);
                }
                // If the log was missing, opening it has recorded a data loss, which is cleared here.
                file.write(Objects.requireNonNull(file.record()).withLoss(DataLossCause.NONE));
            }
            return nextSteps;
        });
    }

    private List<String> nextSteps() {
        if (node.isReplica()) {
            return List.of(
                    "Start this node as usual. The group serves the data that it has here, and gets new replicas.");
        }
        String start = "Start this node without --join. It serves the data that it has.";
        String join = "--join " + record.address() + ": they get all data, and vote once they have caught up.";
        return List.of(
                start,
                node.hasGroups()
                        ? "On every other node, move everything except the folder groups out of the directory: that folder"
                                + " may have the only copy of a group. Then start those nodes with their old ids and "
                                + join
                        : "Then start every other node with an empty directory and " + join);
    }

    /**
     * Creates the node record for the new one-node cluster. The incarnations of the old members and any pending
     * recovery are cleared, as no other node could send missing entries.
     */
    private NodeRecord singleNodeRecord(long clusterId, long term) {
        return record.withCluster(clusterId)
                .withHardState(new HardState(term, 0))
                .withLoss(DataLossCause.NONE)
                .withClean(true)
                // Entries that may not be on disk are rewritten instead of dropped, as no other node has them.
                .withTrusted(record.trusted() == NodeRecord.ALL ? NodeRecord.ALL : NodeRecord.NOTHING)
                .withSeen(Map.of());
    }

    /** Creates a new log from the intact entries. */
    private void salvage(ProductionEnvironment environment, String kept) throws IOException {
        Path log = node.directory().resolve(LogFolder.NAME);
        LogStoreProvider provider = ProductionEnvironment.logStoreIn(log);
        if (provider == null) {
            return; // The log is missing; the node creates a new log at its next start.
        }
        Path fresh = node.directory().resolve(LogStoreConversion.NEW_LOG_FOLDER);
        environment.disk().deleteFolder(LogStoreConversion.NEW_LOG_FOLDER);
        try (LogStore to = provider.open(fresh, Durability.HIGH)) {
            try (LogStore from = provider.open(log, Durability.HIGH)) {
                long through = Math.min(from.last().index(), end());
                LogCopier.copy(from, found.snapshot(), through, to);
            } catch (CorruptLogException e) {
                // The log can't be opened, so the scan counted none of its entries as usable.
                to.reset(found.snapshot());
            }
            appendSalvagedTail(environment.disk(), to);
            if (dropped != null) {
                dropped.removeFrom(to);
            }
            to.sync();
        }
        LogFolder.replace(environment.disk(), LogStoreConversion.NEW_LOG_FOLDER, kept);
        // Delete the salvaged tail, or the node would wait for entries that no node has any more.
        SalvagedTailFile.delete(environment.disk());
    }

    /** Appends the entries that an earlier repair has left in the salvaged tail. */
    private void appendSalvagedTail(Disk disk, LogStore to) throws IOException {
        if (to.last().index() < end()) {
            try (SalvagedTailFile remnant = Objects.requireNonNull(SalvagedTailFile.open(disk))) {
                while (to.last().index() < end()) {
                    to.append(remnant.read(to.last().index() + 1, LogCopier.CHUNK_BYTES));
                }
            }
        }
    }

    private void append(ProductionEnvironment environment, StartupLogRecovery log, long term) throws IOException {
        Configuration old = found.configuration();
        Configuration alone = new Configuration(0, List.of(self()), old.settings(), old.machine());
        long wall = environment.wallNanos();
        long stamp = Math.max(wall, found.stampEnd());
        long lead = old.protocol() >= LogEntryCodec.LEAD_PROTOCOL ? stamp - wall : 0;
        long index = log.store().last().index() + 1;
        byte[] payload = LogEntryCodec.withLead(LogEntryCodec.configuration(stamp, alone.at(index)), lead);
        log.store().append(List.of(new LogEntry(index, term, payload)));
        log.sync();
    }
}
