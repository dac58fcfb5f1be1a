package dev.huck.raft.testkit.sim.faults;

import dev.huck.raft.api.Node;
import dev.huck.raft.api.admin.GroupInfo;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.testkit.sim.cluster.SimCluster;
import dev.huck.raft.testkit.sim.cluster.SimGroup;
import dev.huck.raft.testkit.sim.cluster.SimReplica;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.util.List;
import java.util.Objects;

/** Injects the faults that hit one replica, or a node's directory of groups. */
final class ReplicaFaultInjector {
    private static final long MILLI = 1_000_000L;

    private final SimWorld world;
    private final SimCluster cluster;
    private final SimOperator operator;

    ReplicaFaultInjector(SimWorld world, SimCluster cluster, SimOperator operator) {
        this.world = world;
        this.cluster = cluster;
        this.operator = operator;
    }

    /** Asks a replica for a snapshot, or to transfer its leadership. */
    boolean askReplica(SimRandom random) {
        List<GroupInfo> groups = cluster.groups().directory();
        SimGroup group = groups.isEmpty()
                ? null
                : cluster.groups().withId(random.pick(groups).id());
        List<SimReplica> running = group == null ? List.of() : group.running();
        if (running.isEmpty()) {
            return false;
        }
        SimReplica replica = random.pick(running);
        Node node = Objects.requireNonNull(replica.node());
        return (node.status().role() == Role.LEADER && random.chance(0.7))
                ? operator.act(
                        replica.host(), "transfers the leadership of " + replica, host -> node.transferLeadership())
                : operator.act(replica.host(), "takes a snapshot of " + replica, host -> node.snapshot());
    }

    /** Keeps a node from receiving the default group's entries, or from applying them. */
    boolean delayDirectory(SimRandom random) {
        SimHost host = random.pick(cluster.hosts());
        SimProcess process = host.process();
        long until = world.now() + cluster.capToFaultPhase(300 * MILLI + random.nextLong(3_000 * MILLI));
        if (process == null) {
            return false;
        }
        world.trace(host.number(), "has a directory that lags for " + (until - world.now()) / MILLI + " ms");
        if (random.nextBoolean()) {
            cluster.network().cutDefaultGroup(host, until);
        } else {
            process.stall("machine", until);
        }
        return true;
    }

    /** Restarts a node without one of its folders, or with a damaged file {@code replica} in that folder. */
    boolean damageFolder(SimRandom random) {
        SimHost host = random.pick(cluster.hosts());
        List<String> names = host.replicaFolders().names();
        if (names.isEmpty() || !cluster.crash(host, false)) {
            return false;
        }
        String name = random.pick(names);
        if (random.chance(0.8) && cluster.mayLoseFolders() && cluster.groups().mayLose(host, name)) {
            cluster.groups().lose(host, name);
        } else {
            world.trace(host.number(), "its file " + name + "/replica rots");
            Objects.requireNonNull(host.replicaFolders().get(name)).disk().rot("replica", 0, Integer.MAX_VALUE, random);
        }
        cluster.startIn(random.nextLong(500 * MILLI), host);
        return true;
    }
}
