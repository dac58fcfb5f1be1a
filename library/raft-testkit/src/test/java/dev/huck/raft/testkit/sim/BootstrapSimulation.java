package dev.huck.raft.testkit.sim;

import dev.huck.raft.api.Durability;
import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.testkit.sim.cluster.InvariantChecker;
import dev.huck.raft.testkit.sim.cluster.RaftNodeFactory;
import dev.huck.raft.testkit.sim.cluster.SimCluster;
import dev.huck.raft.testkit.sim.profile.SimFaultKind;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.world.IoCrashInjector;
import dev.huck.raft.testkit.sim.world.SimEvent;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import dev.huck.runtime.cluster.Member;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Simulates the bootstrap of a cluster: empty nodes start at random moments and know some or all of the other nodes.
 * Meanwhile frames are lost, delayed and duplicated, links are cut, and nodes crash at any point and lose unsynced
 * data. Fewer than twice the expected number of nodes start, counting each wiped directory as a new node.
 */
final class BootstrapSimulation {
    private static final long MILLI = 1_000_000L;
    private static final long FAULT_PHASE_NANOS = 12_000 * MILLI;
    private static final double MEAN_PAUSE = 5_000;
    private static final long TIMEOUT_NANOS = 60_000 * MILLI;
    private static final Set<SimFaultKind> FAULTS = EnumSet.of(
            SimFaultKind.LOSS,
            SimFaultKind.DELAY,
            SimFaultKind.DUPLICATE,
            SimFaultKind.REORDER,
            SimFaultKind.REPLAY,
            SimFaultKind.POWER_CUT,
            SimFaultKind.CRASH_AGAIN,
            SimFaultKind.DRIFT,
            SimFaultKind.LATE_TIMERS);

    private final SimWorld world;
    private final SimRandom random;
    private final SimCluster cluster;
    private final List<SimHost> hosts;
    private final Set<Long> clusters = new TreeSet<>();
    private final int expect;
    private final boolean isDurable;
    /** How many more data directories may be wiped. */
    private int spare;

    private int emptied;

    BootstrapSimulation(long seed, @Nullable Consumer<String> trace) {
        world = new SimWorld(seed, trace);
        random = world.random("forming");
        expect = random.chance(0.6) ? 3 : 2 + random.nextInt(4);
        int nodes = expect + random.nextInt(expect);
        spare = 2 * expect - 1 - nodes;
        SimulationRunProfile profile = SimulationRunProfile.draw(world, FAULTS);
        profile.voters = nodes;
        profile.spares = 0;
        profile.clients = 0;
        profile.readers = 0;
        profile.lists = false;
        profile.queues = false;
        profile.rate(SimFaultKind.PAUSE, MEAN_PAUSE); // The rate tells the invariant checks to expect pauses.
        isDurable = profile.durability == Durability.HIGH;
        InvariantChecker invariants =
                new InvariantChecker(world, profile.durability, profile.syncWindow(), profile.isDriftWithinBound());
        cluster = new SimCluster(world, profile, new RaftNodeFactory(), invariants);
        hosts = cluster.hosts();
        cluster.application(new RegisterApplication(world, profile, invariants, hosts));
    }

    /**
     * Runs the simulation.
     *
     * @return a description of the failure; null if there is one cluster that contains all nodes
     */
    @Nullable
    String run() {
        boolean knowAll = random.chance(0.6);
        int first = random.nextInt(hosts.size());
        SimHost known = hosts.get(first);
        SimHost knownToIt = hosts.get((first + 1) % hosts.size());
        for (SimHost host : hosts) {
            host.protocolMax(0);
            host.expect(expect);
            host.readmitted(true);
            host.join(hosts.stream()
                    .filter(other -> knowAll || other == known || other == knownToIt || random.chance(0.3))
                    .map(SimHost::address)
                    .collect(Collectors.joining(",")));
            cluster.startIn(random.nextLong(random.chance(0.2) ? FAULT_PHASE_NANOS : 3_000 * MILLI), host);
        }
        if (random.chance(0.8)) {
            scheduleFault(random.nextLong(300, 3_000));
        }
        runFor(FAULT_PHASE_NANOS, false);
        cluster.heal();
        runFor(TIMEOUT_NANOS, true);
        if (world.violation() != null) {
            return world.violation();
        }
        // Two outcomes without a cluster are allowed. The node that won the bootstrap votes may have been wiped, so
        // that the others wait; no node has data then. And no cluster can continue after losing half of its disks.
        boolean mayWait = (emptied > 0 && hasNoCluster()) || 2 * emptied >= expect;
        return areAllNodesVoters() || mayWait
                ? null
                : "no cluster of all:" + cluster.health().describeNodes();
    }

    private void scheduleFault(long meanMillis) {
        world.scheduleIn(random.exponential(meanMillis * MILLI), SimEvent.EventType.CONTROL, 0, () -> {
            if (world.now() > FAULT_PHASE_NANOS) {
                return;
            }
            SimHost host = hosts.get(random.nextInt(hosts.size()));
            SimHost other = hosts.get(random.nextInt(hosts.size()));
            switch (random.nextInt(8)) {
                case 0, 1 ->
                    cluster.crashDuringIo(host, 1 + random.nextInt(30), IoCrashInjector.CrashPoint.draw(random));
                case 2 -> cluster.crashBeforeSync(host, 1 + random.nextInt(4));
                case 3 -> restart(host);
                case 4 -> cluster.pause(host, random.nextLong(4_000 * MILLI));
                case 5 -> {
                    // Below durability HIGH, a cluster does not guarantee to survive a wiped disk together with power
                    // failures.
                    if (spare > 0 && isDurable && cluster.crash(host, false)) {
                        spare--;
                        emptied++;
                        cluster.wipe(host);
                        cluster.startIn(random.nextLong(2_000 * MILLI), host);
                    }
                }
                default -> {
                    boolean cut = random.chance(0.7);
                    cluster.network().cut(host.number(), other.number(), cut);
                    if (random.nextBoolean()) {
                        cluster.network().cut(other.number(), host.number(), cut);
                    }
                }
            }
            scheduleFault(meanMillis);
        });
    }

    private void restart(SimHost host) {
        if (cluster.crash(host, random.nextBoolean())) {
            cluster.startIn(random.nextLong(3_000 * MILLI), host);
        }
    }

    private void runFor(long time, boolean untilWhole) {
        long end = world.now() + time;
        for (int steps = 1; world.now() < end && world.step(); steps++) {
            if (steps % 10 == 0) {
                checkSingleCluster();
            }
            if (untilWhole && steps % 200 == 0 && areAllNodesVoters()) {
                return;
            }
        }
        checkSingleCluster();
    }

    private void checkSingleCluster() {
        for (SimHost host : hosts) {
            SimProcess process = host.process();
            if (process != null && process.isAlive() && process.node() != null) {
                clusters.add(process.node().node().status().clusterId());
            }
        }
        clusters.remove(0L);
        if (clusters.size() > 1) {
            world.violated("one cluster", "there are " + clusters.size());
        }
    }

    private boolean hasNoCluster() {
        return hosts.stream()
                .map(cluster::core)
                .allMatch(core -> core != null && core.configuration().members().isEmpty());
    }

    private boolean areAllNodesVoters() {
        SimHost leader = cluster.leader();
        ConsensusView core = leader == null ? null : cluster.core(leader);
        return core != null
                && core.configuration().index() <= core.commitIndex()
                && hosts.stream().allMatch(host -> {
                    ConsensusView each = cluster.core(host);
                    Member member = each == null ? null : core.configuration().member(each.storeId());
                    return member != null && member.votingStatus() == Member.VotingStatus.VOTER;
                });
    }
}
