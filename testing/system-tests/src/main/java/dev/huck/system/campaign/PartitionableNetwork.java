package dev.huck.system.campaign;

import dev.huck.harness.ClusterProcesses.NodeLocation;
import dev.huck.harness.ClusterProcesses.NodeLocator;
import dev.huck.harness.NodeProcess;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/** The network between the nodes of a campaign: allocates their addresses, and partitions them if it can. */
interface PartitionableNetwork extends NodeLocator, AutoCloseable {
    /** Whether this network supports partitions; if not, {@link #cut} must not be called. */
    boolean supportsPartitions();

    /** Silently drops all packets between the two sets of nodes, in both directions. */
    void cut(Set<NodeProcess> these, Set<NodeProcess> those) throws Exception;

    /** Silently drops the packets of 1,024 bytes or more between two nodes, in both directions, as a wrong MTU does. */
    void loseLargePackets(NodeProcess one, NodeProcess other) throws Exception;

    /** Repairs all links. */
    void heal() throws Exception;

    @Override
    void close() throws IOException;

    /** Returns a network with all nodes on the loopback interface, which cannot be partitioned. */
    static PartitionableNetwork loopback() {
        return new PartitionableNetwork() {
            @Override
            public NodeLocation next() {
                return new NodeLocation("127.0.0.1", Ports.free(), List.of());
            }

            @Override
            public boolean supportsPartitions() {
                return false;
            }

            @Override
            public void cut(Set<NodeProcess> these, Set<NodeProcess> those) {
                throw new UnsupportedOperationException();
            }

            @Override
            public void loseLargePackets(NodeProcess one, NodeProcess other) {
                throw new UnsupportedOperationException();
            }

            @Override
            public void heal() {}

            @Override
            public void close() {}
        };
    }
}
