package dev.huck.raft.testkit.sim.faults;

import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.testkit.sim.cluster.SimCluster;
import dev.huck.raft.testkit.sim.world.SimEvent;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Injects a second fault while a node receives a snapshot or repairs its log. Both usually take milliseconds, so faults
 * at random times hardly ever hit them.
 */
final class CatchUpFaultInjector {
    private static final long MILLI = 1_000_000L;
    private static final String SALVAGED_TAIL = "remnant";
    private static final int SALVAGED_TAIL_HEADER_BYTES = 36;

    private final SimWorld world;
    private final SimCluster cluster;
    private final SimOperator operator;
    private final NetworkPartitions partitions;
    private final DiskFaultInjector disks;

    CatchUpFaultInjector(
            SimWorld world,
            SimCluster cluster,
            SimOperator operator,
            NetworkPartitions partitions,
            DiskFaultInjector disks) {
        this.world = world;
        this.cluster = cluster;
        this.operator = operator;
        this.partitions = partitions;
        this.disks = disks;
    }

    /** Cuts a node off, so that it may come to need a snapshot, and disturbs the next transfer to any node. */
    boolean disturbTransfer(SimHost host, SimRandom random) {
        partitions.isolate(List.of(host), random.nextLong(2_000 * MILLI, 6_000 * MILLI));
        switch (random.nextInt(3)) {
            case 0 -> onNextChunk(0, (sender, receiver) -> disks.failWrite(receiver));
            case 1 -> onNextChunk(1, (sender, receiver) -> outdateTransfer(receiver));
            default ->
                onNextChunk(0, (sender, receiver) -> {
                    disks.rotNewestSnapshot(sender, random);
                    restart(
                            receiver,
                            false,
                            20 * MILLI); // The sender verifies the file when the transfer begins again.
                });
        }
        return true;
    }

    /** Once the receiver counts as unresponsive, two snapshots let the leader compact its log beyond the one being sent. */
    private void outdateTransfer(SimHost receiver) {
        partitions.isolate(List.of(receiver), 2_200 * MILLI);
        later(1_400 * MILLI, () -> operator.takeSnapshot(cluster.leader()));
        later(1_800 * MILLI, () -> operator.takeSnapshot(cluster.leader()));
    }

    private void onNextChunk(long minOffset, BiConsumer<SimHost, SimHost> step) {
        cluster.network().onNextChunk(minOffset, (sender, receiver) -> later(0, () -> step.accept(sender, receiver)));
    }

    /** Cuts a node off and damages its log, so that the repair is still under way when the next fault occurs. */
    boolean disturbRepair(SimHost host, SimRandom random) {
        if (!mayDamage(host)) {
            return false;
        }
        partitions.isolate(List.of(host), 5_000 * MILLI);
        // A leader meanwhile appends entries that the next leader will replace.
        later(random.nextLong(600 * MILLI), () -> {
            if (mayDamage(host) && host.log().rot(random)) {
                world.trace(host.number(), "an entry of its log rots");
                restart(host, false, 20 * MILLI);
                later(2_000 * MILLI + random.nextLong(2_500 * MILLI), () -> disturbRepairing(host, random));
            }
        });
        return true;
    }

    private void disturbRepairing(SimHost host, SimRandom random) {
        ConsensusView core = cluster.core(host);
        if (core == null || !core.isRecovering() || !mayDamage(host)) {
            return;
        }
        switch (random.nextInt(3)) {
            case 0 -> {
                if (host.log().rot(random)) {
                    world.trace(host.number(), "another entry of its log rots");
                    restart(host, false, 20 * MILLI);
                }
            }
            case 1 -> {
                world.trace(host.number(), "its salvaged entries rot");
                int within = random.chance(0.75) ? SALVAGED_TAIL_HEADER_BYTES : Integer.MAX_VALUE;
                host.disk().rot(SALVAGED_TAIL, 0, within, random);
                restart(host, false, 20 * MILLI);
            }
            default -> {
                // The node returns to a cluster without a leader, whose logs may be compacted beyond its own.
                long down = 2_000 * MILLI + random.nextLong(1_000 * MILLI);
                cluster.hosts().stream().filter(other -> other != host).forEach(other -> restart(other, true, down));
            }
        }
    }

    /** Damages adjacent entries on all nodes, around the first entry of a new term. */
    boolean rotAroundNewTerm(SimRandom random) {
        later(random.nextLong(100 * MILLI, 600 * MILLI), () -> disks.scatterRotAroundTermStart(random));
        return operator.transfer();
    }

    private boolean mayDamage(SimHost host) {
        return host.isUp() && !host.isReverted() && operator.areOthersIntact(host);
    }

    private void restart(SimHost host, boolean powerCut, long delay) {
        if (cluster.crash(host, powerCut)) {
            cluster.startIn(delay, host);
        }
    }

    /** Runs a step of a fault after a delay, unless the cluster is healed by then. */
    private void later(long delay, Runnable step) {
        world.scheduleIn(delay, SimEvent.EventType.FAULT, 0, () -> {
            if (cluster.areFaultsActive()) {
                step.run();
            }
        });
    }
}
