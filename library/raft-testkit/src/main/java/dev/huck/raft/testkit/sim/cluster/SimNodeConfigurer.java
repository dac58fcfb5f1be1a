package dev.huck.raft.testkit.sim.cluster;

import static dev.huck.runtime.cluster.Member.SupportedVersions.OLDEST_PROTOCOL;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.NodeListener;
import dev.huck.raft.api.Options;
import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.testkit.sim.machine.RegisterMachine;
import dev.huck.raft.testkit.sim.machine.StateMachineFaultInjector;
import dev.huck.raft.testkit.sim.profile.SimFaultKind;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import dev.huck.runtime.cluster.Configuration;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Chooses the options, versions and state machine faults of a simulated node that starts. */
final class SimNodeConfigurer {
    private final SimulationRunProfile profile;
    private final StateMachineCorruptionFault corruption;
    private final BooleanSupplier troubled;
    private final SimRandom machines;
    private final SimRandom versions;
    private final SimRandom builds;
    /** Whether nodes of different versions run at the same time, and are upgraded and downgraded. */
    private final boolean mixed;

    private final boolean compresses;
    private final Duration compareInterval;
    /** The number of the only host whose stack overflows; -1 until the first overflow. */
    private int overflowingHost = -1;

    SimNodeConfigurer(
            SimWorld world,
            SimulationRunProfile profile,
            StateMachineCorruptionFault corruption,
            BooleanSupplier troubled) {
        this.profile = profile;
        this.corruption = corruption;
        this.troubled = troubled;
        this.machines = world.random("machines");
        this.versions = world.random("versions");
        this.builds = world.random("builds");
        this.mixed = versions.chance(0.4) && !profile.hasGroups;
        this.compresses = world.random("compression").chance(0.3);
        SimRandom comparisons = world.random("comparisons");
        this.compareInterval = Duration.ofSeconds(comparisons.chance(0.5) ? 1 : comparisons.chance(0.5) ? 60 : 0);
    }

    /** Whether the replicas compare their states so often that they must find a corruption within the run. */
    boolean comparesOften() {
        return compareInterval.toSeconds() == 1;
    }

    /** Chooses the initial protocol and state machine versions of a new host. */
    void chooseInitialVersions(SimHost host) {
        if (mixed) {
            host.protocolMax(versions.chance(0.7) ? OLDEST_PROTOCOL : 0);
            host.machineMax(1);
        }
    }

    /**
     * Changes the versions of a node that restarts. The state machine's version is never downgraded, because its new commands may be in use.
     */
    void upgrade(SimHost host) {
        if (mixed && host.hasStartedBefore()) {
            if (versions.chance(0.4)) {
                host.protocolMax(OLDEST_PROTOCOL - host.protocolMax());
            }
            if (versions.chance(0.4)) {
                host.machineMax(2);
            }
        }
        host.markStarted();
    }

    /** Lets a node that restarts run a program that lacks a command. */
    void chooseBuild(SimProcess process) {
        if (process.host().hasStartedBefore()
                && troubled.getAsBoolean()
                && profile.happens(builds, SimFaultKind.WRONG_BUILD)) {
            process.markWrongBuild();
        }
    }

    Options.Builder options(SimHost host, NodeListener listener) {
        Options.Builder options = Options.builder()
                .address(host.address())
                .id(host.nodeId())
                .protocolMax(host.protocolMax())
                .insecure(true)
                .listener(listener)
                .consistency(profile.consistency)
                .durability(durability(host))
                .compression(compresses)
                .compareInterval(compareInterval)
                .followerReads(profile.followerReads)
                .forward(profile.forward)
                .snapshotsFromMembers(profile.snapshotsFromMembers)
                .checkInvariants(host.number() % 2 == 0)
                .leaderPriority(profile.placement.priority(host.number()))
                .requestTimeout(Duration.ofSeconds(2))
                // Shorter than the clients' reply timeout, so that clients of a node that finds no leader try another
                // node in time.
                .leaderPatience(Duration.ofMillis(500))
                .joinTimeout(Duration.ofHours(1))
                .snapshotEveryBytes(profile.snapshotBytes)
                .logTailBytes(profile.snapshotBytes / 4)
                .memoryBudgetBytes(1 << 20);
        profile.sessions.applyTo(options);
        String zone = profile.placement.zone(host.number());
        if (!zone.isEmpty()) {
            options.zone(zone);
        }
        String join = host.join();
        if (join != null) {
            options.join(join).expect(host.expect()).learner(host.isLearner()).readmit(host.isReadmitted());
        }
        return options;
    }

    /**
     * The first node's durability decides for the cluster. Some other nodes get a different option, and must adopt the
     * cluster's.
     */
    private Durability durability(SimHost host) {
        Durability other = profile.durability == Durability.LOW ? Durability.HIGH : Durability.LOW;
        boolean mayDecide = host.join() == null || host.expect() > 0;
        return mayDecide || host.number() % 2 == 0 ? profile.durability : other;
    }

    StateMachineFaultInjector trouble(SimProcess process) {
        return new StateMachineFaultInjector() {
            @Override
            public boolean lacksCommand() {
                return process.hasWrongBuild() && troubled.getAsBoolean();
            }

            @Override
            public void duringCommand(long index) {
                maybeThrowError(process, index);
            }

            @Override
            public BitFlipTarget flip(long position) {
                BitFlipTarget flip = corruption.flip(process, position);
                if (flip != BitFlipTarget.NONE) {
                    profile.happened(SimFaultKind.BIT_FLIP);
                }
                // A corruption that nothing finds would keep the operator from changing the members for the rest of the
                // run.
                return flip == BitFlipTarget.ELSEWHERE && comparesOften() && !mixed ? BitFlipTarget.UNUSED : flip;
            }

            @Override
            public void onWrongResult(RegisterMachine machine, long position, boolean isWrite) {
                corruption.onWrongResult(process, machine, position, isWrite);
            }
        };
    }

    private void maybeThrowError(SimProcess process, long index) {
        if (!troubled.getAsBoolean()) {
            return;
        }
        if (profile.happens(machines, SimFaultKind.MACHINE_ERROR)) {
            throw mayOverflowStack(process, index)
                    ? new StackOverflowError("simulated")
                    : new OutOfMemoryError("simulated");
        }
    }

    /**
     * Whether a stack overflow on this node can't make the members drop the command, which the checks of the history do
     * not expect. So only one host overflows its stack, and only if that host is no quorum on its own.
     */
    private boolean mayOverflowStack(SimProcess process, long index) {
        ConsensusView core = process.core();
        if (core == null) {
            return false;
        }
        Configuration configuration = core.configuration();
        if (configuration.index() >= index
                || configuration.members().stream()
                        .anyMatch(member -> configuration.isQuorum(store -> store == member.storeId()))) {
            return false;
        }
        if (overflowingHost < 0) {
            overflowingHost = process.host().number();
        }
        return overflowingHost == process.host().number();
    }
}
