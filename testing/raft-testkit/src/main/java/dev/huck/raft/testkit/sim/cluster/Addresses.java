package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.core.check.CoreView;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Moves machines to other addresses, and tells their nodes where to find the others. */
public final class Addresses {
    private static final long MICRO = 1_000L;

    private final SimWorld world;
    private final SimCluster cluster;
    private final Invariants invariants;

    Addresses(SimWorld world, SimCluster cluster, Invariants invariants) {
        this.world = world;
        this.cluster = cluster;
        this.invariants = invariants;
    }

    /** A node is stopped, and starts at another address. */
    public void move(SimHost host, SimRandom choice) {
        if (host.isReverted()) {
            return; // An old copy keeps running until it is told so.
        }
        SimHost leader = cluster.leader();
        SimHost other = leader != null && leader != host ? leader : another(host);
        if (other != null) {
            host.join(other.address()); // Its log may only have old addresses.
        }
        cluster.crash(host, false);
        String from = host.address();
        host.move();
        cluster.network().moved(host, from);
        world.trace(host.number(), "moves to " + host.address());
        cluster.startIn(choice.nextLong(1_000_000 * MICRO), host);
    }

    /**
     * All nodes are stopped, and start at other addresses. Nodes are told that of one voter, and this one is told another's.
     */
    public boolean moveAll(SimRandom choice) {
        SimHost leader = cluster.leader();
        CoreView core = leader == null ? null : cluster.core(leader);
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
            return false; // There is no other address to name.
        }
        int place = choice.nextInt(voters.size());
        SimHost known = voters.get(place);
        SimHost another = voters.get((place + 1) % voters.size());
        for (SimHost host : cluster.hosts()) {
            cluster.crash(host, false);
            String from = host.address();
            host.move();
            cluster.network().moved(host, from);
            world.trace(host.number(), "moves to " + host.address());
        }
        for (SimHost host : cluster.hosts()) {
            // This includes nodes that are not members yet, as they may be added before they learn of it.
            host.join((host == known ? another : known).address());
            if (host.process() != null) { // Otherwise it was never told to join, and would create another cluster.
                cluster.startIn(choice.nextLong(1_000_000 * MICRO), host);
            }
        }
        return true;
    }

    /**
     * Whether the configuration has everybody's current address. If two nodes move at once without being told, neither
     * finds the other.
     */
    public boolean isFoundByAll(CoreView leader) {
        Configuration current = leader.configuration();
        return current.index() <= leader.commitIndex()
                && current.members().stream().allMatch(member -> {
                    SimHost host = invariants.host(member.storeId());
                    return host != null && host.address().equals(member.address());
                });
    }

    /**
     * There is no leader, and some nodes may only know the address of a machine without data. The operator tells them
     * another one.
     */
    public void tellOthers() {
        for (SimHost host : cluster.hosts()) {
            SimHost known = at(host.join());
            SimHost better = known == null || hasData(known) ? null : another(host);
            if (better != null) {
                world.trace(host.number(), "is told of n" + (better.number() + 1));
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
