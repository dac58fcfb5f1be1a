package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.testkit.sim.world.SimDisk;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimWorld;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import dev.huck.runtime.storage.NodeRecord;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Restarts simulated hosts from an old copy of their disks. */
public final class DiskRollbackFault {
    private static final long MICRO = 1_000L;

    private final SimWorld world;
    private final SimCluster cluster;
    private final InvariantChecker invariants;

    DiskRollbackFault(SimWorld world, SimCluster cluster, InvariantChecker invariants) {
        this.world = world;
        this.cluster = cluster;
        this.invariants = invariants;
    }

    /**
     * Restarts a node from an old copy of its disks, but only if all other nodes know a later incarnation of it.
     * Otherwise they could not recognise the old copy.
     */
    public boolean revert(SimHost host) {
        SimProcess process = host.process();
        ConsensusView core = cluster.core(host);
        if (process == null
                || core == null
                || !host.hasBackup()
                || host.mayHaveLostEntries()
                || !cluster.budget().mayLoseData(host)) {
            return false;
        }
        if (!cluster.addresses().areAllAddressesCurrent(core)) {
            return false; // The other nodes may know only this node's address.
        }
        NodeRecord copy = record(host, host.backup());
        for (SimHost other : cluster.hosts()) {
            NodeRecord record = record(other, other.disk());
            if (copy == null || (other != host && (record == null || !refuses(record, copy)))) {
                return false;
            }
        }
        process.kill();
        cluster.cleanUpDeadProcess(process, false);
        boolean reverted = host.revert(invariants);
        if (reverted) {
            world.trace(host.number(), "restarts from an old copy of its disks");
        }
        cluster.startIn(1_000 * MICRO, host);
        return reverted;
    }

    private static boolean refuses(NodeRecord record, NodeRecord copy) {
        DataDirectoryIncarnation seen = record.seen().get(copy.storeId());
        return seen != null && seen.number() > copy.incarnation().number();
    }

    private @Nullable NodeRecord record(SimHost host, SimDisk disk) {
        if (host.isRotten()) {
            return null; // One copy of the node file is damaged, and a crash may have damaged the other copy.
        }
        try {
            return NodeFileReader.read(disk);
        } catch (IOException e) {
            world.violated("node files", "n" + (host.number() + 1) + ": " + e.getMessage());
            return null;
        }
    }
}
