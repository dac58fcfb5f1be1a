package dev.huck.raft.testkit.sim;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.testkit.sim.cluster.InvariantChecker;
import dev.huck.raft.testkit.sim.cluster.RaftNodeFactory;
import dev.huck.raft.testkit.sim.cluster.SimApplication;
import dev.huck.raft.testkit.sim.cluster.SimCluster;
import dev.huck.raft.testkit.sim.faults.FaultScheduler;
import dev.huck.raft.testkit.sim.faults.GroupOperator;
import dev.huck.raft.testkit.sim.faults.GroupStall;
import dev.huck.raft.testkit.sim.faults.MinorityOutage;
import dev.huck.raft.testkit.sim.faults.PlacementCheck;
import dev.huck.raft.testkit.sim.faults.SimOperator;
import dev.huck.raft.testkit.sim.profile.SimFaultKind;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.profile.SimulationRunSpec;
import dev.huck.raft.testkit.sim.world.SimEvent;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimNodeFactory;
import dev.huck.raft.testkit.sim.world.SimWorld;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.coverage.CoverageRecorder;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One simulation run: a cluster bootstraps, serves clients while faults occur, is healed, and must then converge and
 * answer within a time limit.
 */
public final class Simulation {
    private static final long MILLI = 1_000_000L;
    /** After this time, the requests of clients that have disconnected have timed out. */
    private static final long REQUEST_DRAIN_NANOS = 2_500 * MILLI;

    private static final long BOOTSTRAP_TIMEOUT_NANOS = 30_000 * MILLI;
    /**
     * Ten times the nodes' default maximum election timeout. A frame takes at most a tenth of the minimum election
     * timeout.
     */
    private static final long TEN_ELECTIONS = 12_000 * MILLI;
    /**
     * The time allowed for convergence: a little more than ten maximum election timeouts. The time for transferring the
     * largest snapshot is added.
     */
    private static final long CONVERGENCE = 15_000 * MILLI;
    /** The maximum election timeout. After this time, earlier elections have no more effects. */
    private static final long ELECTION = 1_200 * MILLI;
    /**
     * How long a minority is disconnected and, in the next constant, how long the cluster is observed after the
     * minority has returned.
     */
    private static final long OUTAGE_NANOS = 3 * ELECTION;

    private static final long AFTER_OUTAGE_NANOS = 2 * ELECTION;
    /** The time allowed for all moves, which may have to wait for a node to be removed and to join again. */
    private static final long MOVES_NANOS = 60_000 * MILLI;
    /** The limit of events in a run, many times more than the busiest run needs. */
    private static final long MAX_EVENTS = 2_000_000;

    private final SimWorld world;
    private final SimulationRunProfile profile;
    private final InvariantChecker invariants;
    private final SimCluster cluster;
    private final SimApplication application;
    private final SimOperator operator;
    private final FaultScheduler faults;
    private final long chaosNanos;
    /** Whether only a bare quorum was healed at the end of the faults. */
    private boolean isBareQuorum;

    /** Whether the simulated operator still repairs the membership. */
    private boolean isOperatorActive = true;

    /**
     * Sets up the run that a specification describes.
     *
     * @param trace receives a readable transcript; null for none
     */
    public Simulation(SimulationRunSpec spec, @Nullable Consumer<String> trace) {
        this(spec, new RaftNodeFactory(), trace);
    }

    Simulation(SimulationRunSpec spec, SimNodeFactory factory, @Nullable Consumer<String> trace) {
        this(spec, factory, null, trace);
    }

    /** Creates the application of a cluster. */
    interface ApplicationFactory {
        SimApplication make(
                SimWorld world, SimulationRunProfile profile, InvariantChecker invariants, List<SimHost> hosts);
    }

    /** @param applications null for the simulator's own state machines and clients */
    Simulation(
            SimulationRunSpec spec,
            SimNodeFactory factory,
            @Nullable ApplicationFactory applications,
            @Nullable Consumer<String> trace) {
        this(spec, factory, applications, profile -> {}, trace);
    }

    /** @param adjustment changes the settings that the seed has chosen */
    Simulation(
            SimulationRunSpec spec,
            SimNodeFactory factory,
            @Nullable ApplicationFactory applications,
            Consumer<SimulationRunProfile> adjustment,
            @Nullable Consumer<String> trace) {
        world = new SimWorld(spec.seed(), trace);
        profile = SimulationRunProfile.draw(world, spec.faults(), spec.hasGroups());
        if (spec.hasGroups() && applications == null) {
            profile.addPlacement(world.random("placement"));
        }
        adjustment.accept(profile);
        chaosNanos =
                spec.millis() == 0 ? profile.faultPhaseNanos : Math.min(profile.faultPhaseNanos, spec.millis() * MILLI);
        invariants =
                new InvariantChecker(world, profile.durability, profile.syncWindow(), profile.isDriftWithinBound());
        cluster = new SimCluster(world, profile, factory, invariants);
        application = applications != null
                ? applications.make(world, profile, invariants, cluster.hosts())
                : defaultApplication();
        cluster.application(application);
        operator = new SimOperator(world, cluster);
        faults = new FaultScheduler(world, cluster, profile, spec, operator, application);
    }

    private SimApplication defaultApplication() {
        List<SimHost> hosts = cluster.hosts();
        if (profile.hasGroups) {
            return new GroupRegisterApplication(world, profile, invariants, cluster);
        }
        if (profile.lists) {
            return UserStateMachineSimApplication.ofLists(world, profile, hosts);
        }
        return profile.queues
                ? UserStateMachineSimApplication.ofQueues(world, profile, hosts)
                : new RegisterApplication(world, profile, invariants, hosts);
    }

    SimCluster cluster() {
        return cluster;
    }

    /**
     * Returns the individual faults that occurred, in order.
     *
     * @return names such as {@code crash.3}
     */
    public List<String> injectedFaults() {
        return List.copyOf(faults.injectedFaults());
    }

    /** Returns the kinds of faults that occurred. */
    public Set<SimFaultKind> kinds() {
        return profile.happened();
    }

    /** Executes the run to its end or to the first violation. */
    public SimulationResult run() {
        Set<CoverageMark> marks;
        try {
            marks = CoverageRecorder.record(this::runPhases);
        } finally {
            application.closeStores();
        }
        return new SimulationResult(
                world.violation(),
                world.events(),
                world.hash(),
                world.now(),
                invariants.leaders(),
                application.answeredCount(),
                cluster.losses(),
                cluster.groups().counts(),
                marks);
    }

    private void runPhases() {
        if (world.isTraced()) {
            world.trace(-1, profile.toString());
        }
        bootstrap();
        if (tryRunUntil(this::isBootstrapped, BOOTSTRAP_TIMEOUT_NANOS)) {
            world.trace(-1, "the cluster has bootstrapped");
            runWithFaults();
        } // If the cluster has not bootstrapped by now, load and faults have kept new nodes from catching up; it must
        // bootstrap after healing.
        if (world.violation() == null) {
            heal();
            if (!isBareQuorum) {
                cluster.time().onHealed();
            }
        }
        if (runUntil(cluster.health()::hasLeader, TEN_ELECTIONS, "no leader within ten election timeouts of healing")
                && (!profile.hasGroups || groupsSettle())
                && converges()) {
            long settledAt = world.now();
            application.verify();
            // A bare quorum needs all its nodes, so no minority can be disconnected from it.
            if (world.violation() == null
                    && !isBareQuorum
                    && (!profile.hasGroups || world.random("end").chance(0.2))) {
                if (!profile.hasGroups) {
                    checkMinorityOutage();
                }
                tryRunUntil(() -> world.now() > settledAt + REQUEST_DRAIN_NANOS, REQUEST_DRAIN_NANOS);
                cluster.checkAllMemoryReleased();
            }
            if (world.violation() == null && !isBareQuorum && application instanceof GroupRegisterApplication) {
                new PlacementCheck(world, cluster, profile.placement, faults.groupOperator(), this::tryRunUntil).run();
            }
            if (world.violation() == null && !isBareQuorum && application instanceof GroupRegisterApplication) {
                isOperatorActive = false;
                new ClusterHealthCheck(world, cluster, this::tryRunUntil).run();
            }
        }
    }

    private void runWithFaults() {
        StatusAfterFaultCheck status = new StatusAfterFaultCheck(world, cluster);
        faults.start(application instanceof GroupRegisterApplication ? status::onFault : () -> {});
        long end = world.now() + chaosNanos;
        cluster.faultsEndAt(end);
        while (world.now() < end && world.events() < MAX_EVENTS && world.step()) {}
        if (world.violation() == null
                && profile.durability != Durability.HIGH
                && profile.rate(SimFaultKind.RACK_CUT) > 0
                && cluster.health().isFullyHealthy()
                && !cluster.corruption()
                        .affectsAnyHost() // The other nodes might have to fetch their lost data from the corrupted
                // node.
                && application.prepareForDataLoss()) {
            profile.happened(SimFaultKind.RACK_CUT);
            cluster.cutPowerEverywhere();
        }
    }

    private void bootstrap() {
        List<SimHost> hosts = cluster.hosts();
        for (int i = 0; i < profile.voters; i++) {
            if (i > 0) {
                hosts.get(i).join(hosts.get(0).address());
            }
            cluster.startIn(20L * i * MILLI, hosts.get(i));
        }
        application.start();
    }

    private boolean isBootstrapped() {
        SimHost leader = cluster.leader();
        ConsensusView core = leader == null ? null : cluster.core(leader);
        if (core == null || core.role() != Role.LEADER) {
            return false;
        }
        List<Member> members = core.configuration().members();
        return members.size() == profile.voters
                && members.stream().allMatch(member -> member.votingStatus() == Member.VotingStatus.VOTER);
    }

    /** Disconnects a minority of the healed cluster and lets it return. The leader must not change. */
    private void checkMinorityOutage() {
        isOperatorActive = false;
        MinorityOutage absence = new MinorityOutage(world, cluster);
        if (!runUntil(() -> absence.isLeaderStable(ELECTION), TEN_ELECTIONS, "leadership does not stabilise")
                || !absence.begin(OUTAGE_NANOS)) {
            return;
        }
        if (tryRunUntil(() -> absence.leadershipLoss() != null, OUTAGE_NANOS + AFTER_OUTAGE_NANOS)) {
            world.violated("a returning minority causes no election", String.valueOf(absence.leadershipLoss()));
        }
    }

    private void heal() {
        faults.stop();
        isBareQuorum =
                profile.rate(SimFaultKind.CORE) > 0 && cluster.bareQuorum().reduceToQuorum(world.random("core"));
        if (isBareQuorum) {
            profile.happened(SimFaultKind.CORE);
        }
        world.trace(-1, isBareQuorum ? "only a bare quorum is healed" : "everything is healed");
        cluster.heal();
        if (profile.hasGroups) {
            everySecond(faults.groupOperator()::repair);
        } else {
            application.finish();
        }
        everySecond(isBareQuorum ? operator::probeDownedLeaders : operator::repairMembership);
    }

    /** Waits for the end of all moves, and may then stall a group. The clients go on until then. */
    private boolean groupsSettle() {
        GroupOperator groups = faults.groupOperator();
        BooleanSupplier isSettled = () -> cluster.health().haveAllJoined() && groups.unsettled() == null;
        if (!tryRunUntil(isSettled, MOVES_NANOS)) {
            world.violated(
                    "every move ends", groups.unsettled() + cluster.health().describeNodes());
            return false;
        }
        GroupStall stall = new GroupStall(world, cluster);
        if (profile.rate(SimFaultKind.GROUP_STALL) > 0
                && runUntil(
                        () -> stall.areLeadersStable(ELECTION) && isSettled.getAsBoolean(),
                        TEN_ELECTIONS,
                        "the leaders of the groups do not stabilise")
                && stall.begin(2 * ELECTION)) {
            profile.happened(SimFaultKind.GROUP_STALL);
            // A leader whose own thread stalls is replaced only after that thread has resumed.
            tryRunUntil(() -> false, 3 * ELECTION);
            stall.check();
        }
        application.finish();
        return world.violation() == null;
    }

    private void everySecond(Runnable work) {
        world.scheduleIn(1_000 * MILLI, SimEvent.EventType.CONTROL, 0, () -> {
            if (isOperatorActive) {
                work.run();
                everySecond(work);
            }
        });
    }

    private boolean converges() {
        long within = CONVERGENCE + cluster.health().snapshotNanos();
        // A large cluster can take most of that time to identify a corrupted state machine. Once that node is wiped
        // or paused, the time limit starts again.
        return tryRunUntil(this::isSettled, within)
                || runUntil(
                        this::isSettled,
                        operator.corruptedNodeHandledAt() + within - world.now(),
                        "the healed cluster does not converge");
    }

    private boolean isSettled() {
        return application.isFinished()
                && cluster.health().isConverged()
                && (!profile.hasGroups || cluster.groups().areConverged());
    }

    private boolean runUntil(BooleanSupplier reached, long within, String otherwise) {
        if (tryRunUntil(reached, within)) {
            return true;
        }
        if (world.violation() == null) {
            world.violated("liveness", otherwise + ":" + cluster.health().describeNodes());
        }
        return false;
    }

    /** Runs events until a condition holds; returns false if the time is up or an invariant is violated. */
    private boolean tryRunUntil(BooleanSupplier reached, long within) {
        long end = world.now() + within;
        int countdown = 0;
        while (world.step()) {
            if (--countdown <= 0) {
                countdown = 50;
                if (reached.getAsBoolean()) {
                    return true;
                }
                if (world.now() > end || world.events() > MAX_EVENTS) {
                    return false;
                }
            }
        }
        return false;
    }
}
