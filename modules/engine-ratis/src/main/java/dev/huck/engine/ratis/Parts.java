package dev.huck.engine.ratis;

import dev.huck.raft.core.contract.ReplicatedMachine;
import dev.huck.raft.core.node.SnapshotPlan;

/** What {@link Replication} and {@link Members} only get later, because the machine is created with those two. */
record Parts(
        ReplicatedMachine machine,
        RatisServer ratis,
        Applier applier,
        Changes changes,
        SnapshotPlan snapshots,
        Agreed agreed,
        Founder founder) {}
