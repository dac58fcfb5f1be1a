package dev.huck.raft.testkit.sim.faults;

import dev.huck.raft.api.Node;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.testkit.sim.cluster.SimCluster;
import dev.huck.raft.testkit.sim.world.SimEvent;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimNodeHandle;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The simulated human operator of the cluster: transfers leadership, takes snapshots, restarts nodes, and adds and
 * removes members.
 */
public final class SimOperator {
    private static final long MILLI = 1_000_000L;

    /** Another leader usually delivers a snapshot before the leadership returns to the corrupted node. */
    private static final int TRANSFERS_BEFORE_PAUSE = 2;

    /** Suffices for an election, and for a snapshot to a node that ignores the first chunks because it was downgraded. */
    private static final long SNAPSHOT_PAUSE_NANOS = 6_000 * MILLI;

    private final SimWorld world;
    private final SimCluster cluster;
    private final SimRandom random;
    private final RandomMembershipChanges walk;
    /**
     * For each host, when its node started joining or waiting to be added; 0 if the node is a member or was never told
     * to join.
     */
    private final long[] joining;
    /** For each host, whether its node waits to be added by the operator. */
    private final boolean[] waits;
    /**
     * For each host with empty disks, the deadline by which its node may be readmitted; 0 if that is not decided yet.
     */
    private final long[] readmitDeadlines;

    private long corruptedNodeHandledAt;

    /** How often the healed cluster had a leader whose snapshots are not delivered. */
    private int withholdingLeaders;

    public SimOperator(SimWorld world, SimCluster cluster) {
        this.world = world;
        this.cluster = cluster;
        this.random = world.random("operator");
        this.joining = new long[cluster.hosts().size()];
        this.waits = new boolean[cluster.hosts().size()];
        this.readmitDeadlines = new long[cluster.hosts().size()];
        this.walk = new RandomMembershipChanges(world, cluster, this);
    }

    boolean transfer() {
        return act(cluster.leader(), "is asked to transfer leadership", Node::transferLeadership);
    }

    boolean transfer(SimHost transferee) {
        return act(
                cluster.leader(),
                "is asked to transfer leadership to n" + (transferee.number() + 1),
                node -> node.transferLeadership(transferee.address()));
    }

    boolean removeMember(String id) {
        SimHost leader = cluster.leader();
        SimProcess process = leader == null ? null : leader.process();
        if (process == null || cluster.hosts().stream().anyMatch(SimHost::hasPendingFailure)) {
            return false;
        }
        cluster.budget().onChangeRequested(process);
        return act(
                leader,
                "is asked to remove " + id,
                node -> node.removeMember(id)
                        .whenComplete((done, failure) -> cluster.budget().onChangeAnswered(process)));
    }

    boolean takeSnapshot(SimRandom random) {
        return takeSnapshot(any(random));
    }

    boolean takeSnapshot(@Nullable SimHost host) {
        SimProcess process = host == null ? null : host.process();
        if (process != null) {
            process.allowSnapshots();
        }
        return act(host, "is asked for a snapshot", Node::snapshot);
    }

    boolean restart(SimRandom random) {
        return stop(random.nextBoolean() ? cluster.leader() : any(random), random);
    }

    private SimHost any(SimRandom random) {
        return cluster.hosts().get(random.nextInt(cluster.hosts().size()));
    }

    interface OperatorRequest {
        CompletionStage<?> of(Node node);
    }

    /** Sends a request to a host's node; returns false if no node is running there. */
    boolean act(@Nullable SimHost host, String what, OperatorRequest request) {
        SimProcess process = host == null ? null : host.process();
        SimNodeHandle handle = process == null || !process.isAlive() ? null : process.node();
        if (host == null || process == null || handle == null) {
            return false;
        }
        int number = host.number();
        world.trace(number, what);
        process.run(
                "operator",
                () -> request.of(handle.node()).whenComplete((done, failure) -> {
                    if (world.isTraced()) {
                        world.trace(number, what + ": " + (failure == null ? "done" : SimCluster.message(failure)));
                    }
                }));
        return true;
    }

    private boolean stop(@Nullable SimHost host, SimRandom random) {
        SimProcess process = host == null ? null : host.process();
        SimNodeHandle handle = process == null || !process.isAlive() ? null : process.node();
        if (host == null || process == null || handle == null || host.isReverted()) {
            return false;
        }
        world.trace(host.number(), "is asked to stop");
        process.stopping();
        process.run("operator", handle::stop);
        // The node is restarted after this delay, and killed first if it has not stopped by then.
        world.scheduleIn(300 * MILLI + random.nextLong(3_000 * MILLI), SimEvent.EventType.FAULT, host.number(), () -> {
            if (process.isAlive()) {
                cluster.crash(host, false);
            }
            cluster.startIn(random.nextLong(500 * MILLI), host);
        });
        return true;
    }

    /**
     * Replaces a member's disk by an empty one, if all other members have intact data. The member is then removed and
     * added again.
     */
    boolean loseDisk(SimHost host) {
        if (!areOthersIntact(host) || !cluster.groups().mayLose(host)) {
            return false;
        }
        wipeHost(host);
        return true;
    }

    /**
     * Whether a host runs from an old copy of its disks. Such a node is left running until the other nodes reject it.
     */
    private static boolean runsOldCopy(SimHost host) {
        return host.isReverted() && host.isUp();
    }

    private void wipeHost(SimHost host) {
        if (runsOldCopy(host)) {
            return;
        }
        cluster.crash(host, true);
        cluster.loseDisks(host);
        readmitDeadlines[host.number()] = 0;
        monitorUntilMember(host);
    }

    /** Checks a host every second until its node is a member again. */
    private void monitorUntilMember(SimHost host) {
        world.scheduleIn(1_000 * MILLI, SimEvent.EventType.CONTROL, host.number(), () -> {
            boolean returning = world.now() < readmitDeadlines[host.number()] + 4_000 * MILLI;
            if ((host.isLost() || returning) && !host.isPermanentlyDown()) {
                repairMembership();
                monitorUntilMember(host);
            }
        });
    }

    /**
     * Whether all members except the given one have all their data and can continue without it, even after pending
     * changes.
     */
    boolean areOthersIntact(SimHost host) {
        SimHost leader = cluster.leader();
        ConsensusView core = leader == null ? null : cluster.core(leader);
        if (core == null
                || cluster.budget().isChanging()
                || core.configuration().isJoint()
                // Otherwise the other nodes may know only this node's address.
                || !cluster.addresses().areAllAddressesCurrent(core)
                || core.configuration().members().size() < 3) {
            return false;
        }
        for (Member member : core.configuration().members()) {
            boolean isWhole = cluster.health().hasUsualRole(member, core.configuration())
                    && cluster.health().hasIntactStore(member.storeId());
            if (!isWhole && !member.address().equals(host.address())) {
                return false;
            }
        }
        return true;
    }

    /** Makes the next membership change: adds a node that is not a member, or makes a random change. */
    boolean changeMembers(SimRandom random) {
        return repairMembership() || (mayChangeMembers() && walk.step(random));
    }

    /** Replaces a voter by a node that waits to be added, and disturbs that change. */
    boolean replaceVoter(SimRandom random) {
        return !repairMembership() && mayChangeMembers() && walk.replaceVoter(random);
    }

    private boolean mayChangeMembers() {
        // While a state machine is corrupted, the membership must not change, because only the agreeing majority
        // identifies the corrupted node. A leader does not know about hidden damage, and would accept a change after
        // which the damaged node is needed.
        return !cluster.corruption().affectsAnyHost()
                && cluster.hosts().stream().noneMatch(host -> host.isDamaged() || host.hasPendingFailure());
    }

    /** Returns the hosts whose nodes wait to be added. */
    List<SimHost> waiting(Configuration configuration) {
        return cluster.hosts().stream()
                .filter(host -> waits[host.number()] && host.isUp() && isOutside(host, configuration))
                .toList();
    }

    /**
     * Repairs the membership: removes members whose disks are lost, and adds nodes that are not members.
     *
     * @return whether a repair was needed
     */
    public boolean repairMembership() {
        SimHost leader = cluster.leader();
        ConsensusView core = leader == null ? null : cluster.core(leader);
        if (handleCorruptedNode(leader, core)) {
            return true;
        }
        if (leader == null) {
            cluster.addresses().fixJoinAddresses();
        }
        if (leader == null
                || core == null
                || core.commitIndex() < core.configuration().index()) {
            return false;
        }
        for (Member member : core.configuration().members()) {
            // This includes a node that had asked to join and then lost its disk.
            if (!cluster.health().hasStore(member.storeId())) {
                if (willBeReadmitted(member, leader) || cancelPlannedChange(member, leader, core.configuration())) {
                    return true;
                }
                act(
                        leader,
                        "is asked to remove the lost member " + member.nodeId(),
                        node -> node.removeMember(member.nodeId()));
                return true;
            }
        }
        for (SimHost host : cluster.hosts()) {
            // An outdated leader may not know that a node was added again.
            if (isOutside(host, core.configuration()) && !core.configuration().isJoint() && !cluster.isMember(host)) {
                return joinCluster(host, leader);
            }
        }
        return false;
    }

    /**
     * Sends a write to each leader that was taken down permanently. Such a leader may still be connected, and its
     * hanging disk goes unnoticed while there is nothing to write.
     */
    public void probeDownedLeaders() {
        for (SimHost host : cluster.hosts()) {
            ConsensusView core = host.isPermanentlyDown() ? cluster.core(host) : null;
            if (core != null && core.role() == Role.LEADER) {
                // There is no such session, so the write changes nothing.
                act(host, "gets a write", node -> node.client().send("RAFT", "SESSION", "CLOSE", "1"));
            }
        }
    }

    /**
     * Cancels a planned membership change that may need a node that never returns. The change would wait forever and
     * block all other changes.
     */
    private boolean cancelPlannedChange(Member gone, SimHost leader, Configuration configuration) {
        for (Member member : configuration.members()) {
            if (member.votingStatus() == Member.VotingStatus.AWAITED && member.storeId() != gone.storeId()) {
                MembershipChange change =
                        MembershipChange.builder().demote(member.nodeId()).build();
                return act(
                        leader,
                        "is asked not to wait for " + member.nodeId() + " any more",
                        node -> node.changeMembers(change));
            }
        }
        return false;
    }

    /**
     * Handles a corrupted state machine: wipes its node if the state can't be rebuilt. If there are too few nodes to
     * identify the corrupted node, leadership is moved away from it, because lagging nodes would receive its state.
     */
    private boolean handleCorruptedNode(@Nullable SimHost leader, @Nullable ConsensusView core) {
        SimHost wrong = cluster.corruption().unrecoverableHost();
        if (wrong != null && core != null && othersAreQuorum(wrong, core)) {
            world.trace(wrong.number(), "has a corrupted state machine that can't be rebuilt");
            wipeHost(wrong);
            corruptedNodeHandledAt = world.now();
            return true;
        }
        if (leader == null) {
            return false;
        }
        boolean isWithholding = cluster.corruption().withholdsSnapshot(leader);
        if (isWithholding && !cluster.areFaultsActive() && withholdingLeaders++ == TRANSFERS_BEFORE_PAUSE) {
            // The cluster returns the leadership to the only replica that serves, unless that replica is silent.
            cluster.pause(leader, SNAPSHOT_PAUSE_NANOS);
            corruptedNodeHandledAt = world.now();
        } else if (isWithholding || cluster.corruption().isDetectedOn(leader)) {
            transfer();
        }
        return false;
    }

    /** Returns when a node was last wiped or paused because its state machine was corrupted; 0 if none was. */
    public long corruptedNodeHandledAt() {
        return corruptedNodeHandledAt;
    }

    private boolean othersAreQuorum(SimHost host, ConsensusView core) {
        Configuration current = core.configuration();
        return !current.isJoint()
                && core.commitIndex() >= current.index()
                && current.isQuorum(
                        store -> cluster.health().hasIntactStore(store) && !host.equals(cluster.host(store)));
    }

    /**
     * Returns whether a member with a lost disk will be readmitted in its old place. The first call decides this, and
     * restarts the node with that option.
     */
    private boolean willBeReadmitted(Member member, SimHost leader) {
        for (SimHost host : cluster.hosts()) {
            if (!host.nodeId().equals(member.nodeId())) {
                continue;
            }
            if (readmitDeadlines[host.number()] != 0 || !host.isLost()) {
                return world.now() < readmitDeadlines[host.number()];
            }
            boolean returning = cluster.areFaultsActive() && random.chance(0.5);
            readmitDeadlines[host.number()] = returning ? world.now() + 6_000 * MILLI : 1;
            if (returning) {
                cluster.crash(host, true);
                world.trace(host.number(), "is restarted for readmission");
                host.learner(false);
                host.readmitted(true);
                host.join(leader.address());
                host.lost(false);
                cluster.startIn(random.nextLong(500 * MILLI), host);
            }
            return returning;
        }
        return false;
    }

    private boolean isOutside(SimHost host, Configuration configuration) {
        for (Member member : configuration.members()) {
            if (member.nodeId().equals(host.nodeId())) {
                joining[host.number()] = 0;
                return false;
            }
        }
        return true;
    }

    /**
     * Lets a host with empty disks join the cluster. If joining takes too long, the host is given another member's
     * address.
     */
    private boolean joinCluster(SimHost host, SimHost through) {
        if (runsOldCopy(host)) {
            return false;
        }
        long since = joining[host.number()];
        if (since != 0 && world.now() - since < (waits[host.number()] ? 8_000 : 4_000) * MILLI) {
            return false;
        }
        waits[host.number()] = since == 0 && cluster.areFaultsActive() && random.chance(0.4);
        host.learner(cluster.areFaultsActive() && random.chance(0.25));
        joining[host.number()] = world.now();
        cluster.crash(host, true);
        // A node may have joined and been removed again between two checks.
        boolean hasJoined =
                !cluster.areFaultsActive() && !host.configuration().members().isEmpty();
        if (since == 0 || hasJoined) {
            world.trace(
                    host.number(),
                    "gets empty disks and is told to "
                            + (waits[host.number()] ? "wait" : host.isLearner() ? "join as a learner" : "join"));
            cluster.wipe(host);
        } else if (!cluster.areFaultsActive()) {
            // The join may wait for the promotion of a moved member, which knows only the joining node's address.
            cluster.addresses().fixJoinAddresses();
        }
        host.readmitted(false);
        // No node has the fixed address, so a node that is given it waits to be added.
        host.join(waits[host.number()] ? "10.255.0.1:7481" : through.address());
        host.lost(false);
        cluster.startIn(random.nextLong(500 * MILLI), host);
        return true;
    }
}
