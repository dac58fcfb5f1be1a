package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.testkit.sim.profile.SimFaultKind;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import dev.huck.runtime.cluster.Member;
import java.util.ArrayList;
import java.util.List;

/** Reduces the cluster to a bare quorum; all other nodes stay down or unreachable for the rest of the run. */
public final class BareQuorumFault {
    private final SimWorld world;
    private final SimCluster cluster;
    private final SimulationRunProfile profile;
    private final InvariantChecker invariants;

    BareQuorumFault(SimWorld world, SimCluster cluster, SimulationRunProfile profile, InvariantChecker invariants) {
        this.world = world;
        this.cluster = cluster;
        this.profile = profile;
        this.invariants = invariants;
    }

    /**
     * Chooses the nodes that stay and takes down all others; returns false if the cluster is not in a suitable state.
     */
    public boolean reduceToQuorum(SimRandom choice) {
        SimHost leader = cluster.leader();
        ConsensusView core = leader == null ? null : cluster.core(leader);
        if (core == null
                || cluster.budget()
                        // A node that is taken down by a hanging disk can still send messages, and would continue the
                        // membership change.
                        .isChanging()
                || core.configuration().isJoint()
                || !cluster.addresses().areAllAddressesCurrent(core)
                || invariants.newestConfiguration() > core.configuration().index()) {
            return false;
        }
        List<SimHost> voters = new ArrayList<>();
        for (Member member : core.configuration().members()) {
            if (member.votingStatus() != Member.VotingStatus.VOTER
                    || !cluster.health().hasIntactStore(member.storeId())) {
                return false;
            }
            voters.add(invariants.host(member.storeId()));
        }
        int kept = voters.size() / 2 + 1;
        while (voters.size() > kept) {
            voters.remove(choice.nextInt(voters.size()));
        }
        for (SimHost host : cluster.hosts()) {
            if (!voters.contains(host)) {
                takeDown(host, choice);
            }
        }
        return true;
    }

    private void takeDown(SimHost host, SimRandom choice) {
        world.trace(host.number(), "is taken down permanently");
        host.markPermanentlyDown();
        if (profile.rate(SimFaultKind.HANG) > 0 && choice.nextBoolean()) {
            host.diskFaults().hangForever(); // The node stays connected to all other nodes.
            return;
        }
        if (choice.nextBoolean()) {
            cluster.crash(host, true);
            return;
        }
        for (SimHost other : cluster.hosts()) {
            cluster.network().isolate(host.number(), other.number());
        }
    }
}
