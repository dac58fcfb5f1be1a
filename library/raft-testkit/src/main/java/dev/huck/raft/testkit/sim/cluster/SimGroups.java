package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.admin.GroupInfo;
import dev.huck.raft.api.admin.GroupPlacement;
import dev.huck.raft.api.spi.Gateway;
import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.world.IoCrashInjector;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimIoModel;
import dev.huck.raft.testkit.sim.world.SimNodeHandle;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimWorld;
import dev.huck.runtime.env.ReplicaIdentity;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.storage.NodeRecord;
import dev.huck.runtime.storage.ReplicaFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Watches the groups of a simulated cluster other than the default group. It passes the events of each replica to the checks of
 * its group, and checks what concerns several groups. It knows nothing about the groups' state machines.
 */
public final class SimGroups {
    private final SimWorld world;
    private final SimulationRunProfile profile;
    private final SimCluster cluster;
    private final InvariantChecker home;
    private final Map<Long, SimGroup> byId = new TreeMap<>();
    private final Map<String, SimGroup> byOwnKind = new HashMap<>();
    /** The folders that have held a replica. Never iterated. */
    private final Map<SimHost, SimGroup> groupOfFolder = new HashMap<>();

    private final Map<Long, SimHost> folderOfStore = new HashMap<>();
    private final Set<String> askedToDrop = new HashSet<>();
    /** The replicas that are checked after each event of their host, by the host's number. */
    private final Map<Integer, List<Watched>> watched = new HashMap<>();

    private final Map<String, Long> counts = new TreeMap<>();

    private boolean isHomeTransferring;

    private record Watched(SimGroup group, SimReplica replica) {}

    SimGroups(SimWorld world, SimulationRunProfile profile, SimCluster cluster, InvariantChecker home) {
        this.world = world;
        this.profile = profile;
        this.cluster = cluster;
        this.home = home;
    }

    /** Returns the group of a kind that no other group has. That group need not exist yet. */
    public SimGroup withOwnKind(String kind) {
        return byOwnKind.computeIfAbsent(kind, unused -> new SimGroup(world, profile));
    }

    /** Returns a group of which some node has opened a replica; otherwise null. */
    public @Nullable SimGroup withId(long id) {
        return byId.get(id);
    }

    /** Counts an event for the statistics of the run. */
    public void count(String what) {
        counts.merge(what, 1L, Long::sum);
    }

    public Map<String, Long> counts() {
        return counts;
    }

    /** Returns whether the leader of the group with an id has begun to transfer its leadership since the last call. */
    public boolean takeTransfer(long id) {
        if (id == 0) {
            boolean was = isHomeTransferring;
            isHomeTransferring = false;
            return was;
        }
        SimGroup group = byId.get(id);
        return group != null && group.takeTransfer();
    }

    void homeTransferBegins() {
        isHomeTransferring = true;
    }

    /** Records that the voters of a group of this name may be deleted from now on. */
    public void allowDrop(String name) {
        askedToDrop.add(name);
    }

    /** Returns the default group's leader; null if there is none. */
    public @Nullable Node homeLeader() {
        SimHost leader = cluster.leader();
        SimProcess process = leader == null ? null : leader.process();
        SimNodeHandle handle = process == null ? null : process.node();
        return handle == null ? null : handle.node();
    }

    /** Returns the groups as the default group's leader knows them, without the default group. */
    public List<GroupInfo> directory() {
        Node leader = homeLeader();
        return leader == null
                ? List.of()
                : leader.groups().list().stream()
                        .filter(group -> group.id() != 0)
                        .toList();
    }

    // ---- folders

    /** Called before a replica opens its log. */
    void opening(SimReplica replica) throws IOException {
        SimHost folder = replica.run.host();
        ReplicaIdentity identity = Objects.requireNonNull(
                ReplicaFile.read(folder.disk().mount(new IoCrashInjector(() -> {}), SimIoModel.NONE)));
        SimGroup group = byId.get(identity.groupId());
        if (group == null) {
            group = byOwnKind.containsKey(identity.kind())
                    ? withOwnKind(identity.kind())
                    : new SimGroup(world, profile);
            byId.put(identity.groupId(), group);
            count("groups founded");
        }
        world.trace(folder.number(), "opens " + replica.folderName + " of group " + identity.groupId());
        group.opening(identity, replica);
        groupOfFolder.put(folder, group);
        watchedOn(folder).add(new Watched(group, replica));
    }

    private List<Watched> watchedOn(SimHost host) {
        return watched.computeIfAbsent(host.number(), number -> new ArrayList<>());
    }

    /** Called before a node deletes a folder. */
    void deleting(SimProcess process, String name) {
        SimHost folder = process.host().replicaFolders().get(name);
        SimGroup group = folder == null ? null : groupOfFolder.get(folder);
        SimNodeHandle node = process.node();
        world.trace(process.host().number(), "deletes " + name);
        if (folder == null || group == null || node == null) {
            return;
        }
        boolean isDropped = askedToDrop.contains(group.name())
                && node.node().groups().list().stream().noneMatch(each -> each.id() == group.id());
        count(isDropped ? "replicas of dropped groups deleted" : "replicas moved away");
        if (!isDropped) {
            group.checkDeletion(name + " on " + process.host().nodeId(), storeOf(folder));
        }
    }

    /** Returns 0 for a folder that has no store id yet. */
    private static long storeOf(SimHost folder) {
        try {
            NodeRecord record = NodeFileReader.read(folder.disk());
            return record == null ? 0 : record.storeId();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether the group of a folder can continue without that folder. */
    public boolean mayLose(SimHost host, String name) {
        SimGroup group = groupOfFolder.get(host.replicaFolders().get(name));
        return group == null || group.mayLoseFolder();
    }

    /** Whether all groups can continue without a host's folders. */
    public boolean mayLose(SimHost host) {
        return host.replicaFolders().names().stream().allMatch(name -> mayLose(host, name));
    }

    /** Removes a folder from a host whose node does not run. */
    public void lose(SimHost host, String name) {
        SimHost folder = Objects.requireNonNull(host.replicaFolders().get(name));
        world.trace(host.number(), "loses the folder " + name);
        count("folders lost");
        host.replicaFolders().lose(name);
        SimGroup group = groupOfFolder.get(folder);
        if (group != null) {
            group.lost(folder, storeOf(folder));
            detectLostEntries();
        }
    }

    /** Whether no group would lose a committed entry if a host lost power now. */
    boolean survivePowerCut(SimHost host) {
        return host.replicaFolders().names().stream().allMatch(name -> {
            SimHost folder = Objects.requireNonNull(host.replicaFolders().get(name));
            SimGroup group = groupOfFolder.get(folder);
            return group == null || group.survivesPowerCut(folder);
        });
    }

    /** Called when a process has crashed, before its unsynced data is lost. */
    void onProcessDied(SimProcess process) {
        for (Watched each : watchedOn(process.host())) {
            if (each.replica.process.equals(process)) {
                each.group.invariants.onProcessDied(each.replica.run);
            }
        }
    }

    /** Called after data may have been lost. */
    void detectLostEntries() {
        for (SimGroup group : byId.values()) {
            if (profile.durability != Durability.HIGH && group.detectLostEntries()) {
                world.trace(-1, "the group " + group + " has lost committed entries");
                count("groups that lost entries");
            }
        }
    }

    // ---- events

    /** Runs the checks of a process's replicas after one of its events. */
    void afterEvent(SimProcess process) {
        List<Watched> replicas = watchedOn(process.host());
        boolean isLoop = process.runningThread().startsWith("group-loop");
        for (int i = replicas.size() - 1; i >= 0; i--) {
            SimReplica replica = replicas.get(i).replica;
            SimGroup group = replicas.get(i).group;
            if (replica.process.equals(process) && group.isChecked()) {
                check(group, replica, isLoop);
            }
            if (!replica.run.isAlive()) {
                replicas.remove(i);
            }
        }
    }

    private void check(SimGroup group, SimReplica replica, boolean mayHaveChangedCore) {
        boolean isNew = replica.run.node() == null;
        if (isNew) {
            attach(group, replica);
        }
        ConsensusView core = replica.run.core();
        if (core != null && (isNew || mayHaveChangedCore)) {
            group.invariants.afterEvent(replica.run, true);
            group.observe(core);
        }
    }

    private void attach(SimGroup group, SimReplica replica) {
        SimNodeHandle host = replica.process.node();
        Node node = host == null || !replica.run.isAlive()
                ? null
                : host.node().groups().replica(group.name()).orElse(null);
        if (node == null) {
            return;
        }
        SimNodeHandle handle = RaftNodeFactory.handleOf(node);
        replica.run.opened(handle);
        replica.run.started((Gateway) node);
        long store = handle.core().storeId();
        SimHost earlier = folderOfStore.putIfAbsent(store, replica.run.host());
        if ((earlier != null && !earlier.equals(replica.run.host())) || home.hasStore(store)) {
            world.violated("no store id is reused", replica + " has the store id " + store + " of another folder");
        }
    }

    /** Checks a frame that is not for the default group, when it is sent. */
    void sent(SimProcess from, byte[] frame) {
        for (byte[] part : SimFrames.parts(frame)) {
            SimGroup group = byId.get(SimFrames.groupOf(part));
            SimReplica sender = group == null ? null : group.replicaOn(from.host());
            if (group != null
                    && sender != null
                    && group.isChecked()
                    && group.persistence.sent(sender.run, part) instanceof RaftMessage.TimeoutNow) {
                group.transferBegins();
            }
        }
    }

    /** Records that a frame that is not for the default group has arrived. */
    void received(SimProcess by, SimProcess from, byte[] frame, long left) {
        for (byte[] part : SimFrames.parts(frame)) {
            SimGroup group = byId.get(SimFrames.groupOf(part));
            SimReplica receiver = group == null ? null : group.replicaOn(by.host());
            SimReplica sender = group == null ? null : group.replicaOn(from.host());
            if (group != null && receiver != null && sender != null) {
                group.invariants.onFrameReceived(receiver.run, sender.run, left);
            }
        }
    }

    void onProcessResumed(SimProcess process) {
        watchedOn(process.host()).forEach(each -> each.group.invariants.onProcessResumed(each.replica.run));
    }

    // ---- after healing

    /** Returns what keeps the groups from being settled; null if no move is left and no folder is missing or surplus. */
    public @Nullable String unsettled() {
        Node leader = homeLeader();
        SimHost leaderHost = cluster.leader();
        ConsensusView core = leaderHost == null ? null : cluster.core(leaderHost);
        if (leader == null
                || core == null
                || core.termAt(core.commitIndex()) != core.term() // Its log may have changes of earlier terms.
                || leader.status().appliedIndex() < core.commitIndex()) {
            return "the default group has no leader, or its leader lags";
        }
        List<GroupInfo> directory = directory();
        for (GroupInfo info : directory) {
            SimGroup group = byId.get(info.id());
            if (group == null || info.state() != GroupInfo.State.READY || !group.isSettledOn(info.nodes())) {
                return info + (group == null ? "" : " has" + group.describeReplicas());
            }
        }
        for (SimHost host : cluster.hosts()) {
            List<String> folders = host.replicaFolders().names();
            if (folders.size()
                    != directory.stream()
                            .filter(group -> group.nodes().contains(host.nodeId()))
                            .count()) {
                return host.nodeId() + " has the folders " + folders + " for " + directory;
            }
        }
        GroupPlacement placement = leader.groups().placement();
        return placement.isRebalancing() || placement.movesLeft() > 0 ? placement + " for " + directory : null;
    }

    /** Whether every replica has applied the whole log of its group. */
    public boolean areConverged() {
        return directory().stream()
                .map(info -> byId.get(info.id()))
                .allMatch(group -> group != null && group.isConverged());
    }
}
