package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;

/** Answers questions about the simulated cluster: whether it has a leader, has converged, and has all its data. */
public final class SimClusterHealth {
    /** The number of voters that a large cluster with groups keeps. */
    public static final int MAX_VOTERS = 5;

    private final SimCluster cluster;
    private final SimulationRunProfile profile;
    private final InvariantChecker invariants;
    private final StateMachineCorruptionFault corruption;

    SimClusterHealth(
            SimCluster cluster,
            SimulationRunProfile profile,
            InvariantChecker invariants,
            StateMachineCorruptionFault corruption) {
        this.cluster = cluster;
        this.profile = profile;
        this.invariants = invariants;
        this.corruption = corruption;
    }

    /** Whether all nodes run in their usual roles with intact data, and none is recovering. */
    public boolean isFullyHealthy() {
        for (SimHost host : cluster.hosts()) {
            ConsensusView core = cluster.core(host);
            if (core == null
                    || core.isRecovering()
                    || host.isReverted()
                    || host.isDamaged()
                    || !core.configuration().members().stream().allMatch(m -> hasUsualRole(m, core.configuration()))
                    || core.configuration().member(core.storeId()) == null) {
                return false;
            }
        }
        return true;
    }

    /** Whether a member is a voter, or one of the learners that a cluster with groups has beside its five voters. */
    public boolean hasUsualRole(Member member, Configuration configuration) {
        return member.votingStatus() == Member.VotingStatus.VOTER
                || (profile.hasGroups
                        && member.votingStatus() == Member.VotingStatus.LEARNER
                        && configuration.members().stream()
                                        .filter(each -> each.votingStatus() == Member.VotingStatus.VOTER)
                                        .count()
                                == MAX_VOTERS);
    }

    /** Whether every host runs a node that is in the leader's committed configuration, and is not being stopped. */
    public boolean haveAllJoined() {
        SimHost leader = cluster.leader();
        ConsensusView leading = leader == null ? null : cluster.core(leader);
        if (leading == null
                || leading.configuration().isJoint()
                || leading.configuration().index() > leading.commitIndex()) {
            return false;
        }
        return cluster.hosts().stream().allMatch(host -> {
            ConsensusView core = cluster.core(host);
            SimProcess process = host.process();
            return core != null
                    && process != null
                    && !process.isStopping()
                    && leading.configuration().member(core.storeId()) != null;
        });
    }

    /** Whether there is a leader that a quorum follows. */
    public boolean hasLeader() {
        SimHost leader = cluster.leader();
        ConsensusView core = leader == null ? null : cluster.core(leader);
        if (core == null) {
            return false;
        }
        int voters = 0;
        int following = 0;
        for (Member member : core.configuration().members()) {
            SimHost host = cluster.host(member.storeId());
            ConsensusView other = host == null || host.isPermanentlyDown() ? null : cluster.core(host);
            if (member.votingStatus() == Member.VotingStatus.VOTER) {
                voters++;
                following += other != null && other.term() == core.term() ? 1 : 0;
            }
        }
        return 2 * following > voters;
    }

    /**
     * Whether there is a leader, its configuration has no pending changes or outdated addresses, and all members have
     * the same log and have applied it.
     */
    public boolean isConverged() {
        SimHost leader = cluster.leader();
        ConsensusView core = leader == null ? null : cluster.core(leader);
        if (core == null || core.commitIndex() != core.last().index()) {
            return false;
        }
        for (Member member : core.configuration().members()) {
            SimHost host = cluster.host(member.storeId());
            if (invariants.isGone(member.storeId())) {
                continue;
            }
            ConsensusView other = host == null ? null : cluster.core(host);
            if (host == null
                    || other == null
                    || (member.votingStatus() != Member.VotingStatus.VOTER
                            && member.votingStatus() != Member.VotingStatus.LEARNER)
                    || other.isRecovering()
                    || host.isReverted()
                    || !other.last().equals(core.last())
                    || other.commitIndex() != core.commitIndex()
                    || !hasAppliedAll(host, core.configuration())) {
                return false;
            }
        }
        // A member that is gone may still be listed at an address that another member has taken.
        return cluster.addresses().areAllAddressesCurrent(core)
                || core.configuration().members().stream().anyMatch(member -> invariants.isGone(member.storeId()));
    }

    private boolean hasAppliedAll(SimHost host, Configuration configuration) {
        SimProcess process = host.process();
        return process != null
                && cluster.application().isUpToDate(process)
                && !(isDivergenceDetectable(host, configuration)
                        && corruption.mustBeDetected(host, cluster.comparesOften()));
    }

    /**
     * Whether a majority of voters, and more than one node, are available to detect that a host's state machine has
     * diverged. Nodes that are permanently down don't count.
     */
    private boolean isDivergenceDetectable(SimHost host, Configuration configuration) {
        long voters = 0;
        long others = 0;
        long otherVoters = 0;
        for (Member member : configuration.members()) {
            SimHost other = invariants.host(member.storeId());
            int speaks = other == null || other.equals(host) || other.isPermanentlyDown() ? 0 : 1;
            others += speaks;
            if (configuration.isVoter(member.storeId())) {
                voters++;
                otherVoters += speaks;
            }
        }
        return others > 1 && 2 * otherVoters > voters;
    }

    /**
     * Estimates how long the largest snapshot takes to reach a node. Chunks are sent one at a time, and each needs
     * three frames when the leader delegates the transfer to another member. The worst case is 18 seconds: a list that
     * has grown for half a minute, in the smallest chunks, on a slow network.
     */
    public long snapshotNanos() {
        long largest = 0;
        for (SimHost host : cluster.hosts()) {
            for (String name : host.disk().names()) {
                largest =
                        Math.max(largest, SimHost.isSnapshot(name) ? host.disk().length(name) : 0);
            }
        }
        return (largest / profile.limits.chunkBytes() + 1) * 3 * (profile.minDelay + profile.meanDelay);
    }

    /** Whether some host has the disks with this store id, and no data on them is damaged. */
    public boolean hasIntactStore(long storeId) {
        SimHost host = invariants.host(storeId);
        return invariants.hasIntactStore(storeId) && (host == null || !corruption.affects(host));
    }

    /** Whether some host has the disks with this store id. */
    public boolean hasStore(long storeId) {
        return invariants.hasStore(storeId);
    }

    /** Describes the state of each node, for failure messages. */
    public String describeNodes() {
        StringBuilder text = new StringBuilder();
        for (SimHost host : cluster.hosts()) {
            ConsensusView core = cluster.core(host);
            text.append(" n").append(host.number() + 1).append(": ");
            if (core == null) {
                text.append("down;");
            } else {
                text.append(core.isRecovering() ? "recovering " : "")
                        .append(core.role())
                        .append(" term ")
                        .append(core.term())
                        .append(" last ")
                        .append(core.last())
                        .append(" commit ")
                        .append(core.commitIndex())
                        .append(';');
            }
        }
        return text.toString();
    }
}
