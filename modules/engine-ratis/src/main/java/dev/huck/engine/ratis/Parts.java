package dev.huck.engine.ratis;

import dev.huck.raft.core.contract.ReplicatedMachine;
import dev.huck.raft.core.node.SnapshotPlan;

/**
 * The components that {@link Replication} and {@link Members} receive after their construction, because the state
 * machine is created from those two objects.
 */
record Parts(
        ReplicatedMachine machine,
        RatisServer ratis,
        Applier applier,
        Changes changes,
        SnapshotPlan snapshots,
        Agreed agreed,
        Founder founder) {}
