package dev.huck.raft.testkit.sim.faults;

import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.testkit.sim.cluster.SimCluster;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.world.SimEvent.EventType;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import dev.huck.runtime.cluster.Member;
import java.util.ArrayList;
import java.util.List;

/**
 * Stresses leader leases: disconnects the leader while it has a lease, under conditions in which the other nodes elect
 * a new leader as soon as possible. Random faults rarely coincide like this within half a second.
 */
final class LeaseStressScenarios {
    private static final long MILLI = 1_000_000L;
    /** The maximum election timeout: a node that has not heard from a leader for this long starts an election. */
    private static final long ELECTION = 1_200 * MILLI;
    /** How long links stay cut: long enough for an election with a split vote. */
    private static final long OUTAGE_NANOS = 3 * ELECTION;

    private final SimWorld world;
    private final SimCluster cluster;
    private final SimOperator operator;
    private final SimulationRunProfile profile;
    /** The end of the current scenario. Two scenarios at once would leave no node to elect. */
    private long until;

    LeaseStressScenarios(SimWorld world, SimCluster cluster, SimOperator operator, SimulationRunProfile profile) {
        this.profile = profile;
        this.world = world;
        this.cluster = cluster;
        this.operator = operator;
    }

    /** Starts a random scenario; returns false if none could be started. */
    boolean begin(SimRandom random) {
        SimHost leader = cluster.leader();
        if (leader == null || voters(leader).size() < 2 || world.now() < until) {
            return false;
        }
        SimHost slowest = cluster.slowest();
        if (slowest != null && slowest != leader && random.nextBoolean()) {
            // This prepares the next scenario: the lease of the node with the slowest clock lasts longest.
            return operator.transfer(slowest);
        }
        until = world.now() + OUTAGE_NANOS;
        switch (random.nextInt(6)) {
            case 0, 1 -> cutOff(leader);
            case 2 -> delayReplies(leader, random);
            case 3 -> transferUnnoticed(leader, random);
            case 4 -> restartVoters(leader, random);
            default -> blockIncoming(leader);
        }
        return true;
    }

    /** Isolates the leader, so that the end of its lease and the next election depend only on clocks. */
    private void cutOff(SimHost leader) {
        world.trace(leader.number(), "is cut off with its lease");
        cut(leader, true, true);
    }

    /** Stops the leader from sending, and delays the replies to its earlier messages. */
    private void delayReplies(SimHost leader, SimRandom random) {
        long late = 100 * MILLI + random.nextLong(450 * MILLI);
        world.trace(leader.number(), "is cut off, and hears late answers");
        clog(leader, late);
        world.scheduleIn(random.nextLong(late), EventType.FAULT, 5, () -> cut(leader, true, false));
    }

    /** Transfers leadership, while delaying the messages from which the old leader would learn of its successor. */
    private void transferUnnoticed(SimHost leader, SimRandom random) {
        clog(leader, 200 * MILLI + random.nextLong(500 * MILLI));
        operator.transfer();
    }

    /**
     * Cuts one voter off from the leader, so that it soon starts an election, and then restarts the other voters, which
     * had still heard from the leader. No client writes meanwhile, because a node that lacks entries would not be
     * elected.
     */
    private void restartVoters(SimHost leader, SimRandom random) {
        List<SimHost> voters = voters(leader);
        SimHost rival = voters.remove(random.nextInt(voters.size()));
        profile.silentUntil = world.now() + ELECTION + ELECTION / 2;
        world.scheduleIn(ELECTION / 4, EventType.FAULT, 6, () -> {
            world.trace(leader.number(), "has lost n" + (rival.number() + 1));
            cut(leader, rival, true, true);
        });
        world.scheduleIn(ELECTION / 2 + random.nextLong(ELECTION / 2), EventType.FAULT, 8, () -> {
            if (cluster.areFaultsActive() && cluster.leader() == leader) {
                cutOff(leader);
                voters.forEach(voter -> restart(voter, random));
            }
        });
    }

    private void restart(SimHost voter, SimRandom random) {
        if (voter.isUp()) {
            cluster.crash(voter, false);
            cluster.startIn(random.nextLong(50 * MILLI), voter);
        }
    }

    /**
     * Lets the leader send but not receive, so that its heartbeats keep the other nodes from electing a leader that can
     * commit.
     */
    private void blockIncoming(SimHost leader) {
        world.trace(leader.number(), "receives no frames");
        cut(leader, false, true);
    }

    private List<SimHost> voters(SimHost leader) {
        ConsensusView core = cluster.core(leader);
        List<SimHost> voters = new ArrayList<>();
        if (core != null) {
            for (Member member : core.configuration().members()) {
                SimHost host = cluster.host(member.storeId());
                if (host != null && host != leader && core.configuration().isVoter(member.storeId())) {
                    voters.add(host);
                }
            }
        }
        return voters;
    }

    private void clog(SimHost to, long nanos) {
        long until = world.now() + cluster.capToFaultPhase(nanos);
        for (SimHost other : cluster.hosts()) {
            cluster.network().clog(other.number(), to.number(), until);
        }
    }

    private void cut(SimHost one, boolean out, boolean in) {
        for (SimHost other : cluster.hosts()) {
            if (other != one) {
                cut(one, other, out, in);
            }
        }
    }

    private void cut(SimHost one, SimHost other, boolean out, boolean in) {
        if (!cluster.areFaultsActive()) {
            return; // All faults were healed before this step of the scenario.
        }
        set(one, other, out, in, true);
        world.scheduleIn(OUTAGE_NANOS, EventType.FAULT, 7, () -> {
            if (cluster.areFaultsActive()) {
                set(one, other, out, in, false);
            }
        });
    }

    private void set(SimHost one, SimHost other, boolean out, boolean in, boolean isCut) {
        if (out) {
            cluster.network().cut(one.number(), other.number(), isCut);
        }
        if (in) {
            cluster.network().cut(other.number(), one.number(), isCut);
        }
    }
}
