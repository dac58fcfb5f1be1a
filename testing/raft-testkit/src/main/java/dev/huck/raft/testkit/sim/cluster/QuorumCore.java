package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.core.check.CoreView;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.testkit.sim.profile.FaultKind;
import dev.huck.raft.testkit.sim.profile.Profile;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.List;

/** Reduces the cluster to a bare quorum; all other nodes stay down or unreachable for the rest of the run. */
public final class QuorumCore {
    private final SimWorld world;
    private final SimCluster cluster;
    private final Profile profile;
    private final Invariants invariants;

    QuorumCore(SimWorld world, SimCluster cluster, Profile profile, Invariants invariants) {
        this.world = world;
        this.cluster = cluster;
        this.profile = profile;
        this.invariants = invariants;
    }

    /**
     * Chooses the nodes that stay and takes down all others; returns false if the cluster is not in a suitable state.
     */
    public boolean keep(SimRandom choice) {
        SimHost leader = cluster.leader();
        CoreView core = leader == null ? null : cluster.core(leader);
        if (core == null
                || cluster.budget()
                        // A node that is taken down by a hanging disk can still send messages, and would continue the
                        // membership change.
                        .isChanging()
                || core.configuration().isJoint()
                || !cluster.addresses().isFoundByAll(core)
                || invariants.newestConfiguration() > core.configuration().index()) {
            return false;
        }
        List<SimHost> voters = new ArrayList<>();
        for (Member member : core.configuration().members()) {
            if (member.part() != Member.Part.VOTER || !cluster.health().hasWholeStore(member.storeId())) {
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
                sendAway(host, choice);
            }
        }
        return true;
    }

    private void sendAway(SimHost host, SimRandom choice) {
        world.trace(host.number(), "is taken down permanently");
        host.goAway();
        if (profile.rate(FaultKind.HANG) > 0 && choice.nextBoolean()) {
            host.trouble().stick(); // The node stays connected to all other nodes.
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
