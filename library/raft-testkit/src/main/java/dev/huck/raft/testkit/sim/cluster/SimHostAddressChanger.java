package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import dev.huck.runtime.cluster.Configuration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Moves simulated hosts to new network addresses, and gives their nodes a join address at which to find the cluster.
 */
public final class SimHostAddressChanger {
    private static final long MICRO = 1_000L;

    private final SimWorld world;
    private final SimCluster cluster;
    private final InvariantChecker invariants;

    SimHostAddressChanger(SimWorld world, SimCluster cluster, InvariantChecker invariants) {
        this.world = world;
        this.cluster = cluster;
        this.invariants = invariants;
    }

    /** Stops a node and restarts it at a new address. */
    public void move(SimHost host, SimRandom choice) {
        if (host.isReverted()) {
            return; // A node restored from an old copy keeps running until the cluster rejects it.
        }
        SimHost leader = cluster.leader();
        SimHost other = leader != null && leader != host ? leader : another(host);
        if (other != null) {
            host.join(other.address()); // The node's log may contain only outdated addresses.
        }
        cluster.crash(host, false);
        String from = host.address();
        host.move();
        cluster.network().moved(host, from);
        world.trace(host.number(), "moves to " + host.address());
        cluster.startIn(choice.nextLong(1_000_000 * MICRO), host);
    }

    /**
     * Stops all nodes and restarts them at new addresses; sometimes the voters exchange their addresses. Every node is
     * given the new address of one voter, and that voter is given the address of another voter.
     */
    public boolean moveAll(SimRandom choice) {
        SimHost leader = cluster.leader();
        ConsensusView core = leader == null ? null : cluster.core(leader);
        if (core == null || cluster.hosts().stream().anyMatch(SimHost::isReverted)) {
            return false;
        }
        Configuration configuration = core.configuration();
        List<SimHost> voters = cluster.hosts().stream()
                .filter(host -> configuration.members().stream()
                        .anyMatch(member -> configuration.isVoter(member.storeId())
                                && host.equals(invariants.host(member.storeId()))))
                .toList();
        if (voters.size() < 2) {
            return false; // There is no second voter whose address could be given.
        }
        int place = choice.nextInt(voters.size());
        SimHost known = voters.get(place);
        SimHost another = voters.get((place + 1) % voters.size());
        List<String> before = voters.stream().map(SimHost::address).toList();
        boolean votersExchange = place == 0;
        for (SimHost host : cluster.hosts()) {
            cluster.crash(host, false);
            String from = host.address();
            if (votersExchange && voters.contains(host)) {
                host.moveTo(before.get((voters.indexOf(host) + 1) % voters.size()));
            } else {
                host.move();
            }
            cluster.network().moved(host, from);
            world.trace(host.number(), "moves to " + host.address());
        }
        for (SimHost host : cluster.hosts()) {
            // This includes nodes that are not members yet, because they may be added before they learn of it.
            host.join((host == known ? another : known).address());
            // A host that never ran a node was never told to join, and would create another cluster.
            if (host.process() != null) {
                cluster.startIn(choice.nextLong(1_000_000 * MICRO), host);
            }
        }
        return true;
    }

    /**
     * Returns whether the committed configuration has every member's current address. If two nodes move at once without
     * a join address, neither finds the other.
     */
    public boolean areAllAddressesCurrent(ConsensusView leader) {
        Configuration current = leader.configuration();
        return current.index() <= leader.commitIndex()
                && current.members().stream().allMatch(member -> {
                    SimHost host = invariants.host(member.storeId());
                    return host != null && host.address().equals(member.address());
                });
    }

    /**
     * Restarts with a better join address each node whose join address belongs to a host without data. The operator
     * does this when there is no leader, or when a join takes too long.
     */
    public void fixJoinAddresses() {
        for (SimHost host : cluster.hosts()) {
            SimHost known = at(host.join());
            SimHost better = known == null || hasData(known) ? null : another(host);
            if (better != null) {
                world.trace(host.number(), "gets the join address of n" + (better.number() + 1));
                host.join(better.address());
                cluster.crash(host, false);
                cluster.startIn(20_000 * MICRO, host);
            }
        }
    }

    private @Nullable SimHost at(@Nullable String address) {
        for (SimHost host : cluster.hosts()) {
            if (host.hasMoved() && host.address().equals(address)) {
                return host;
            }
        }
        return null;
    }

    private @Nullable SimHost another(SimHost than) {
        for (SimHost host : cluster.hosts()) {
            if (host != than && hasData(host)) {
                return host;
            }
        }
        return null;
    }

    private static boolean hasData(SimHost host) {
        return !host.isLost() && !host.configuration().members().isEmpty();
    }
}
