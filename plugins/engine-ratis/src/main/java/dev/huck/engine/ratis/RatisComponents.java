package dev.huck.engine.ratis;

import dev.huck.runtime.engine.ReplicatedMachine;
import dev.huck.runtime.snapshot.SnapshotScheduler;
import org.jspecify.annotations.Nullable;

/**
 * The components that {@link RatisReplicator} and {@link RatisClusterAdmin} receive after their construction, because the state
 * machine is created from those two objects.
 *
 * @param founder null in a further group
 */
record RatisComponents(
        ReplicatedMachine machine,
        RatisDivision ratis,
        RatisStateMachineAdapter applier,
        RatisMembershipChanger changes,
        SnapshotScheduler snapshots,
        RatisAgreedConfiguration agreed,
        @Nullable ClusterInvitationHandler founder,
        ReplicaMembershipChanger replicaChanges) {}
