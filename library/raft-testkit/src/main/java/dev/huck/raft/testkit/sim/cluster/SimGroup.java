package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.testkit.check.StateMachineSafetyCheck;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimLog;
import dev.huck.raft.testkit.sim.world.SimWorld;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.env.ReplicaIdentity;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A group other than the default group, with its own instance of every check of the Raft invariants. */
public final class SimGroup {
    private final SimWorld world;
    final InvariantChecker invariants;
    final PersistBeforeSendCheck persistence;
    /** The latest run of a replica on each host, by the host's number. */
    private final Map<Integer, SimReplica> replicas = new TreeMap<>();
    /** The stores whose folders a fault has removed. */
    private final Set<Long> lostStores = new HashSet<>();

    private String name = "";
    private long id;
    private @Nullable SimHost founderFolder;
    private long founderStore;
    private Configuration committed = Configuration.EMPTY;
    private Configuration newest = Configuration.EMPTY;
    /** Whether the founder's folder was lost before the group had another member, so the group may be founded again. */
    private boolean hasLostFounder;

    private boolean isTransferring;

    /** Whether the voters have lost a committed entry, as durability below HIGH allows if a majority loses power. */
    private boolean hasLostEntries;

    private Runnable onEntriesLost = () -> {};

    SimGroup(SimWorld world, SimulationRunProfile profile) {
        this.world = world;
        this.invariants = new InvariantChecker(
                world, this::logViolated, profile.durability, profile.syncWindow(), profile.isDriftWithinBound());
        this.persistence = new PersistBeforeSendCheck(world, invariants.votes(), profile.durability == Durability.HIGH);
    }

    void violated(String invariant, String message) {
        if (!hasLostFounder) {
            world.violated(invariant, "in the group " + this + ", " + message);
        }
    }

    /** The checks of the log and of the state machines assume that committed entries stay. */
    private void logViolated(String invariant, String message) {
        if (!hasLostEntries) {
            violated(invariant, message);
        }
    }

    /** Sets what happens when the group loses committed entries. */
    public void onEntriesLost(Runnable action) {
        onEntriesLost = action;
    }

    /** Called after a process has died or a folder was lost; returns whether the group has just lost committed entries. */
    boolean detectLostEntries() {
        if (hasLostEntries
                || committed.index() == 0
                || (invariants.isCommittedLogHeld(committed) && invariants.isCommittedLogHeld(newest))) {
            return false;
        }
        hasLostEntries = true;
        onEntriesLost.run();
        return true;
    }

    /** Whether a folder's unsynced entries are on another voter too. */
    boolean survivesPowerCut(SimHost folder) {
        LogPosition last = folder.log().last();
        return folder.durableLast() >= last.index()
                || (invariants.isHeldByVoter(committed, last, folder)
                        && invariants.isHeldByVoter(newest, last, folder));
    }

    /** Returns the group's id; 0 until a node has opened a replica. */
    public long id() {
        return id;
    }

    public String name() {
        return name;
    }

    public StateMachineSafetyCheck applied() {
        return invariants.applied();
    }

    /** Returns the latest run of a replica on a host, which may have ended; null if there was none. */
    public @Nullable SimReplica replicaOn(SimHost host) {
        return replicas.get(host.number());
    }

    /** Returns the replicas that run now. */
    public List<SimReplica> running() {
        return replicas.values().stream().filter(each -> each.core() != null).toList();
    }

    /** Returns the core of the leader with the highest term; null if there is no leader. */
    public @Nullable ConsensusView leader() {
        ConsensusView best = null;
        for (SimReplica replica : replicas.values()) {
            ConsensusView core = replica.core();
            if (core != null && core.role() == Role.LEADER && (best == null || core.term() > best.term())) {
                best = core;
            }
        }
        return best;
    }

    /** Returns whether a leader has begun to transfer its leadership since the last call. */
    public boolean takeTransfer() {
        boolean was = isTransferring;
        isTransferring = false;
        return was;
    }

    void transferBegins() {
        isTransferring = true;
    }

    /** Whether faults have removed so many folders that the group can't continue, and has to be dropped. */
    public boolean hasLostQuorum() {
        // A power failure may have erased the newest configuration, unless it was committed.
        return hasLostFounder || lacksQuorum(newest) || (lacksQuorum(committed) && !newest.isQuorum(this::isIntact));
    }

    private boolean lacksQuorum(Configuration configuration) {
        return lostStores.stream().anyMatch(configuration::isVoter) && !configuration.isQuorum(this::isIntact);
    }

    /** Without a quorum of intact voters, those that have lost power wait for all voters, and so also for a lost one. */
    private boolean isIntact(long store) {
        SimHost folder = invariants.host(store);
        return !lostStores.contains(store) && (folder == null || !folder.needsRecovery());
    }

    /** Whether the group has all its folders, and a quorum without any one of them. */
    boolean mayLoseFolder() {
        return newest.index() == committed.index()
                && !newest.isJoint()
                && newest.members().stream()
                        .allMatch(member -> !lostStores.contains(member.storeId())
                                && newest.isQuorum(store -> store != member.storeId() && isIntact(store)));
    }

    boolean isChecked() {
        return !hasLostFounder;
    }

    void opening(ReplicaIdentity identity, SimReplica replica) {
        if (id != 0 && id != identity.groupId()) {
            violated("a group is founded once", "one request has also created the id " + identity.groupId());
        }
        id = identity.groupId();
        name = identity.group();
        replicas.put(replica.host().number(), replica);
        SimHost folder = replica.run.host();
        folder.process(replica.run);
        folder.log().observer(new SimLog.LogObserver() {
            @Override
            public void appended(LogPosition previous, LogEntry entry) {
                if (entry.index() == 1) {
                    firstEntry(folder, entry);
                }
                invariants.appended(previous, entry);
            }

            @Override
            public void dropped(LogEntry entry) {
                invariants.dropped(entry);
            }
        });
    }

    private void firstEntry(SimHost folder, LogEntry entry) {
        long founder =
                LogEntryCodec.configuration(1, entry.payload()).members().get(0).storeId();
        if (founderFolder == null) {
            founderFolder = folder;
            founderStore = founder;
        } else if (founder != founderStore) {
            violated("a group is founded once", "the stores " + founderStore + " and " + founder + " are founders");
        } else if (folder.equals(founderFolder) && committed.index() == 0) {
            invariants.resetAfterLostBootstrap();
        }
    }

    /** Follows the configurations, after a step of a replica's core. */
    void observe(ConsensusView core) {
        Configuration active = core.configuration();
        if (active.index() > committed.index() && active.index() <= core.commitIndex()) {
            committed = active;
        }
        if (active.index() > newest.index() || (core.role() == Role.LEADER && active.index() >= committed.index())) {
            newest = active;
        }
    }

    /** Checks that a node may delete a replica of this group, which has not been dropped. */
    void checkDeletion(String replica, long storeId) {
        if (committed.isVoter(storeId)) {
            violated("no voter is deleted", replica + " is deleted, and votes in " + committed);
        }
    }

    /** Records that a fault has removed a folder. */
    void lost(SimHost folder, long storeId) {
        lostStores.add(storeId);
        hasLostFounder |= folder.equals(founderFolder)
                && committed.members().stream().allMatch(member -> member.storeId() == founderStore);
        invariants.wiped(folder);
    }

    /** Whether exactly the given nodes vote, and all of them run and follow a leader. */
    boolean isSettledOn(List<String> nodes) {
        ConsensusView leader = leader();
        if (leader == null || leader.configuration().index() > leader.commitIndex()) {
            return false;
        }
        List<Member> members = leader.configuration().members();
        List<SimReplica> running = running();
        return members.size() == nodes.size()
                && running.size() == nodes.size()
                && members.stream()
                        .allMatch(member ->
                                member.votingStatus() == Member.VotingStatus.VOTER && nodes.contains(member.nodeId()))
                && running.stream()
                        .map(SimReplica::core)
                        .allMatch(core -> core != null
                                && core.term() == leader.term()
                                && leader.configuration().isVoter(core.storeId()));
    }

    /** Whether all running replicas have applied the leader's whole log. */
    boolean isConverged() {
        ConsensusView leader = leader();
        return leader != null
                && running().stream()
                        .map(SimReplica::node)
                        .allMatch(node -> node != null
                                && node.status().appliedIndex() == leader.last().index());
    }

    /** Describes the running replicas, for failure messages. */
    String describeReplicas() {
        StringBuilder text = new StringBuilder();
        for (SimReplica replica : replicas.values()) {
            ConsensusView core = replica.core();
            if (core != null) {
                text.append(" " + replica + " " + core.role() + " term " + core.term() + " last "
                        + core.last().index() + " commit " + core.commitIndex() + " of "
                        + core.configuration().members().stream()
                                .map(member -> member.nodeId() + " " + member.votingStatus())
                                .toList()
                        + ";");
            }
        }
        return text.toString();
    }

    @Override
    public String toString() {
        return name + " (id " + id + ")";
    }
}
