package dev.huck.raft.testkit.sim;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.Role;
import dev.huck.raft.core.check.CoreView;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.testkit.sim.cluster.Application;
import dev.huck.raft.testkit.sim.cluster.Invariants;
import dev.huck.raft.testkit.sim.cluster.RaftNodes;
import dev.huck.raft.testkit.sim.cluster.SimCluster;
import dev.huck.raft.testkit.sim.faults.Absence;
import dev.huck.raft.testkit.sim.faults.Faults;
import dev.huck.raft.testkit.sim.faults.Operator;
import dev.huck.raft.testkit.sim.profile.FaultKind;
import dev.huck.raft.testkit.sim.profile.Profile;
import dev.huck.raft.testkit.sim.profile.RunSpec;
import dev.huck.raft.testkit.sim.world.NodeFactory;
import dev.huck.raft.testkit.sim.world.SimEvent;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimWorld;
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
    private static final long LONG_UP = 2_500 * MILLI;

    private static final long FORMATION = 30_000 * MILLI;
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
    private static final long AWAY = 3 * ELECTION;

    private static final long BACK = 2 * ELECTION;
    /** The limit of events in a run, many times more than the busiest run needs. */
    private static final long MOST_EVENTS = 2_000_000;

    private final SimWorld world;
    private final Profile profile;
    private final Invariants invariants;
    private final SimCluster cluster;
    private final Application application;
    private final Operator operator;
    private final Faults faults;
    private final long chaosNanos;
    /** Whether only a bare quorum was healed at the end of the faults. */
    private boolean isCore;

    /** Whether the simulated operator still repairs the membership. */
    private boolean tidies = true;

    /**
     * Sets up the run that a specification describes.
     *
     * @param trace receives a readable transcript; null for none
     */
    public Simulation(RunSpec spec, @Nullable Consumer<String> trace) {
        this(spec, new RaftNodes(), trace);
    }

    Simulation(RunSpec spec, NodeFactory factory, @Nullable Consumer<String> trace) {
        this(spec, factory, Simulation::application, trace);
    }

    /** Creates the application of a cluster. */
    interface ApplicationFactory {
        Application make(SimWorld world, Profile profile, Invariants invariants, List<SimHost> hosts);
    }

    Simulation(RunSpec spec, NodeFactory factory, ApplicationFactory applications, @Nullable Consumer<String> trace) {
        world = new SimWorld(spec.seed(), trace);
        profile = Profile.draw(world, spec.faults());
        chaosNanos = spec.millis() == 0 ? profile.chaosNanos : Math.min(profile.chaosNanos, spec.millis() * MILLI);
        invariants = new Invariants(world, profile.durability, profile.syncWindow(), profile.clocksAreGood());
        cluster = new SimCluster(world, profile, factory, invariants);
        application = applications.make(world, profile, invariants, cluster.hosts());
        cluster.application(application);
        operator = new Operator(world, cluster);
        faults = new Faults(world, cluster, profile, spec, operator, application);
    }

    private static Application application(
            SimWorld world, Profile profile, Invariants invariants, List<SimHost> hosts) {
        if (profile.lists) {
            return StormApplication.ofLists(world, profile, hosts);
        }
        return profile.queues
                ? StormApplication.ofQueues(world, profile, hosts)
                : new NumbersApplication(world, profile, invariants, hosts);
    }

    SimCluster cluster() {
        return cluster;
    }

    /**
     * Returns the individual faults that occurred, in order.
     *
     * @return names such as {@code crash.3}
     */
    public List<String> happened() {
        return List.copyOf(faults.happened());
    }

    /** Returns the kinds of faults that occurred. */
    public Set<FaultKind> kinds() {
        return profile.happened();
    }

    /** Executes the run to its end or to the first violation. */
    public Outcome run() {
        if (world.isTraced()) {
            world.trace(-1, profile.toString());
        }
        form();
        if (reaches(this::isFormed, FORMATION)) {
            world.trace(-1, "the cluster has bootstrapped");
            chaos();
        } // If the cluster has not bootstrapped by now, load and faults have kept new nodes from catching up; it must bootstrap after healing.
        if (world.violation() == null) {
            heal();
        }
        if (runUntil(cluster.health()::isLed, TEN_ELECTIONS, "no leader within ten election timeouts of healing")
                && settles()) {
            long settledAt = world.now();
            application.judge();
            if (world.violation() == null && !isCore) { // A bare quorum needs all its nodes, so no minority can be disconnected from it.
                missAMinority();
                reaches(() -> world.now() > settledAt + LONG_UP, LONG_UP);
                cluster.allIsAnswered();
            }
        }
        return new Outcome(
                world.violation(),
                world.events(),
                world.hash(),
                world.now(),
                invariants.leaders(),
                application.done(),
                cluster.losses());
    }

    private void chaos() {
        faults.start();
        long end = world.now() + chaosNanos;
        cluster.calmAt(end);
        while (world.now() < end && world.events() < MOST_EVENTS && world.step()) {}
        if (world.violation() == null
                && profile.durability != Durability.HIGH
                && profile.rate(FaultKind.RACK_CUT) > 0
                && cluster.health().isWhole()
                && !cluster.corruption().isSomewhere() // The other nodes might have to fetch their lost data from the corrupted node.
                && application.expectsLoss()) {
            profile.happened(FaultKind.RACK_CUT);
            cluster.cutRack();
        }
    }

    private void form() {
        List<SimHost> hosts = cluster.hosts();
        for (int i = 0; i < profile.voters; i++) {
            if (i > 0) {
                hosts.get(i).join(hosts.get(0).address());
            }
            cluster.startIn(20L * i * MILLI, hosts.get(i));
        }
        application.start();
    }

    private boolean isFormed() {
        SimHost leader = cluster.leader();
        CoreView core = leader == null ? null : cluster.core(leader);
        if (core == null || core.role() != Role.LEADER) {
            return false;
        }
        List<Member> members = core.configuration().members();
        return members.size() == profile.voters
                && members.stream().allMatch(member -> member.part() == Member.Part.VOTER);
    }

    /** Disconnects a minority of the healed cluster and lets it return. The leader must not change. */
    private void missAMinority() {
        tidies = false;
        Absence absence = new Absence(world, cluster);
        if (!runUntil(() -> absence.isAtRest(ELECTION), TEN_ELECTIONS, "leadership does not stabilise")
                || !absence.begin(AWAY)) {
            return;
        }
        if (reaches(() -> absence.loss() != null, AWAY + BACK)) {
            world.violated("a returning minority causes no election", String.valueOf(absence.loss()));
        }
    }

    private void heal() {
        faults.stop();
        isCore = profile.rate(FaultKind.CORE) > 0 && cluster.quorumCore().keep(world.random("core"));
        if (isCore) {
            profile.happened(FaultKind.CORE);
        }
        world.trace(-1, isCore ? "only a bare quorum is healed" : "everything is healed");
        cluster.heal();
        application.finish();
        everySecond(isCore ? operator::tryDisksOfTheGone : operator::tidy);
    }

    private void everySecond(Runnable work) {
        world.planIn(1_000 * MILLI, SimEvent.Kind.CONTROL, 0, () -> {
            if (tidies) {
                work.run();
                everySecond(work);
            }
        });
    }

    private boolean settles() {
        long within = CONVERGENCE + cluster.health().snapshotNanos();
        // A large cluster can take most of that time to identify a corrupted state machine. Once that node is wiped,
        // the time limit starts again.
        return reaches(this::isSettled, within)
                || runUntil(
                        this::isSettled,
                        operator.emptiedWrongAt() + within - world.now(),
                        "the healed cluster does not converge");
    }

    private boolean isSettled() {
        return application.isFinished() && cluster.health().isConverged();
    }

    private boolean runUntil(BooleanSupplier reached, long within, String otherwise) {
        if (reaches(reached, within)) {
            return true;
        }
        if (world.violation() == null) {
            world.violated("liveness", otherwise + ":" + cluster.health().picture());
        }
        return false;
    }

    /** Runs events until a condition holds; returns false if the time is up or an invariant is violated. */
    private boolean reaches(BooleanSupplier reached, long within) {
        long end = world.now() + within;
        int countdown = 0;
        while (world.step()) {
            if (--countdown <= 0) {
                countdown = 50;
                if (reached.getAsBoolean()) {
                    return true;
                }
                if (world.now() > end || world.events() > MOST_EVENTS) {
                    return false;
                }
            }
        }
        return false;
    }
}
