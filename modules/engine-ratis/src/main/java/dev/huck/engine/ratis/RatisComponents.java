package dev.huck.engine.ratis;

import dev.huck.raft.core.engine.ReplicatedMachine;
import dev.huck.raft.core.node.SnapshotScheduler;

/**
 * The components that {@link RatisReplicator} and {@link RatisClusterAdmin} receive after their construction, because the state
 * machine is created from those two objects.
 */
record RatisComponents(
        ReplicatedMachine machine,
        RatisServer ratis,
        RatisStateMachineAdapter applier,
        RatisMembershipChanger changes,
        SnapshotScheduler snapshots,
        RatisAgreedConfiguration agreed,
        ClusterInvitationHandler founder) {}
