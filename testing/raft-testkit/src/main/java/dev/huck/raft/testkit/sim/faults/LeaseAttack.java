package dev.huck.raft.testkit.sim.faults;

import dev.huck.raft.core.check.CoreView;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.testkit.sim.cluster.SimCluster;
import dev.huck.raft.testkit.sim.profile.Profile;
import dev.huck.raft.testkit.sim.world.SimEvent.Kind;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.List;

/**
 * Attacks leases: disconnects the leader from the others while it has a lease, with conditions under which they elect
 * another leader as soon as possible. Random faults rarely coincide like this within half a second.
 */
final class LeaseAttack {
    private static final long MILLI = 1_000_000L;
    /** The maximum election timeout: a node that has not heard from a leader for this long starts an election. */
    private static final long ELECTION = 1_200 * MILLI;
    /** Long enough for an election with a split vote. */
    private static final long AWAY = 3 * ELECTION;

    private final SimWorld world;
    private final SimCluster cluster;
    private final Operator operator;
    private final Profile profile;
    /** The end of the current attack. Two at once would leave no node to elect. */
    private long until;

    LeaseAttack(SimWorld world, SimCluster cluster, Operator operator, Profile profile) {
        this.profile = profile;
        this.world = world;
        this.cluster = cluster;
        this.operator = operator;
    }

    /** Starts an attack; returns whether there was a lease. */
    boolean begin(SimRandom random) {
        SimHost leader = cluster.leader();
        if (leader == null || voters(leader).size() < 2 || world.now() < until) {
            return false;
        }
        SimHost slowest = cluster.slowest();
        if (slowest != null && slowest != leader && random.nextBoolean()) {
            return operator.transfer(slowest); // For the next attack, as its lease lasts longest.
        }
        until = world.now() + AWAY;
        switch (random.nextInt(6)) {
            case 0, 1 -> cutOff(leader);
            case 2 -> lateAnswers(leader, random);
            case 3 -> handOver(leader, random);
            case 4 -> forgetfulVoters(leader, random);
            default -> deaf(leader);
        }
        return true;
    }

    /** The end of the lease and the next election only depend on clocks. */
    private void cutOff(SimHost leader) {
        world.trace(leader.number(), "is cut off with its lease");
        cut(leader, true, true);
    }

    /** The leader can't send any more, and answers to its earlier messages arrive late. */
    private void lateAnswers(SimHost leader, SimRandom random) {
        long late = 100 * MILLI + random.nextLong(450 * MILLI);
        world.trace(leader.number(), "is cut off, and hears late answers");
        clog(leader, late);
        world.planIn(random.nextLong(late), Kind.FAULT, 5, () -> cut(leader, true, false));
    }

    /** Leadership is transferred, and the old leader does not learn that. */
    private void handOver(SimHost leader, SimRandom random) {
        clog(leader, 200 * MILLI + random.nextLong(500 * MILLI));
        operator.transfer();
    }

    /**
     * One voter has lost the leader and will soon start an election. The others, which still hear from it, are
     * restarted. No client writes meanwhile, as a node that lacks entries would not be elected.
     */
    private void forgetfulVoters(SimHost leader, SimRandom random) {
        List<SimHost> voters = voters(leader);
        SimHost rival = voters.remove(random.nextInt(voters.size()));
        profile.silentUntil = world.now() + ELECTION + ELECTION / 2;
        world.planIn(ELECTION / 4, Kind.FAULT, 6, () -> {
            world.trace(leader.number(), "has lost n" + (rival.number() + 1));
            cut(leader, rival, true, true);
        });
        world.planIn(ELECTION / 2 + random.nextLong(ELECTION / 2), Kind.FAULT, 8, () -> {
            if (cluster.isTroubled() && cluster.leader() == leader) {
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

    /** The leader can send but not receive, and prevents the others from electing one that can commit. */
    private void deaf(SimHost leader) {
        world.trace(leader.number(), "hears nobody");
        cut(leader, false, true);
    }

    private List<SimHost> voters(SimHost leader) {
        CoreView core = cluster.core(leader);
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
        long until = world.now() + cluster.untilCalm(nanos);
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
        if (!cluster.isTroubled()) {
            return; // Everything was healed before this step of the attack.
        }
        set(one, other, out, in, true);
        world.planIn(AWAY, Kind.FAULT, 7, () -> {
            if (cluster.isTroubled()) {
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
