package dev.huck.raft.testkit.sim.faults;

import dev.huck.raft.api.Durability;
import dev.huck.raft.testkit.sim.cluster.SimApplication;
import dev.huck.raft.testkit.sim.cluster.SimCluster;
import dev.huck.raft.testkit.sim.profile.SimFaultKind;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.profile.SimulationRunSpec;
import dev.huck.raft.testkit.sim.world.IoCrashInjector;
import dev.huck.raft.testkit.sim.world.SimEvent.EventType;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.List;

/**
 * Injects faults according to the run's profile until it is stopped. All faults end by themselves. Each kind of fault
 * has its own schedule, and each fault its own random generator, so leaving out one fault does not change the others.
 */
public final class FaultScheduler {
    private static final long MILLI = 1_000_000L;

    private final SimWorld world;
    private final SimCluster cluster;
    private final SimulationRunProfile profile;
    private final SimulationRunSpec spec;
    private final SimOperator operator;
    private final NetworkPartitions partitions;
    private final LeaseStressScenarios leases;
    private final DiskFaultInjector disks;
    private final CatchUpFaultInjector catchUps;
    private final GroupOperator groupOperator;
    private final ReplicaFaultInjector replicas;
    private final SimApplication application;
    private final List<String> injectedFaults = new ArrayList<>();
    private Runnable afterFault = () -> {};
    private final int hostWithWrongClock;
    private long wrongClockError;
    private boolean over;

    public FaultScheduler(
            SimWorld world,
            SimCluster cluster,
            SimulationRunProfile profile,
            SimulationRunSpec spec,
            SimOperator operator,
            SimApplication application) {
        this.application = application;
        this.hostWithWrongClock = world.random("wrong clock").nextInt(profile.voters);
        this.disks = new DiskFaultInjector(world, cluster, operator);
        this.groupOperator = new GroupOperator(world, cluster, operator, application);
        this.replicas = new ReplicaFaultInjector(world, cluster, operator);
        this.world = world;
        this.cluster = cluster;
        this.profile = profile;
        this.spec = spec;
        this.operator = operator;
        this.partitions = new NetworkPartitions(world, cluster);
        this.catchUps = new CatchUpFaultInjector(world, cluster, operator, partitions, disks);
        this.leases = new LeaseStressScenarios(world, cluster, operator, profile);
    }

    public GroupOperator groupOperator() {
        return groupOperator;
    }

    /** @param afterFault called after each fault */
    public void start(Runnable afterFault) {
        this.afterFault = afterFault;
        if (profile.hasGroups && profile.placement.createsGroups()) {
            groupOperator.start();
        }
        for (SimFaultKind kind : SimFaultKind.values()) {
            if (kind.isScheduled() && profile.rate(kind) > 0) {
                scheduleNext(kind, 1);
            }
        }
    }

    /** Stops injecting faults. */
    public void stop() {
        over = true;
        partitions.stop();
    }

    /** Returns the faults that occurred, such as {@code crash.3}, in order. */
    public List<String> injectedFaults() {
        return injectedFaults;
    }

    private void scheduleNext(SimFaultKind kind, int occurrence) {
        SimRandom random = world.random("fault " + kind.label() + " " + occurrence);
        long delay = 10 * MILLI + random.exponential((long) (profile.rate(kind) * MILLI));
        world.scheduleIn(delay, EventType.FAULT, kind.label().hashCode(), () -> {
            if (!over) {
                if (spec.happens(kind, occurrence)) {
                    injectedFaults.add(kind.label() + "." + occurrence);
                    world.trace(-1, "FAULT " + kind.label() + "." + occurrence);
                    if (inject(kind, random)) {
                        profile.happened(kind);
                    }
                    afterFault.run();
                }
                scheduleNext(kind, occurrence + 1);
            }
        });
    }

    /**
     * Injects a fault and returns whether it has taken effect. A fault that waits for a suitable moment is recorded
     * when that moment comes.
     */
    private boolean inject(SimFaultKind kind, SimRandom random) {
        return switch (kind) {
            case PARTITION -> partitions.cut(victim(random), random);
            case CLOG -> partitions.clog(victim(random), random);
            case GHOSTS -> partitions.isolateLeaderAndReplay(random);
            case CRASH -> crash(random);
            case CUT_BETWEEN -> cutBetween(random);
            case BLACKOUT -> blackout(random);
            case LOG_LOSS -> loseLog(random);
            case OLD_COPY -> oldCopy(random);
            case PAUSE -> cluster.pause(victim(random), pause(random));
            case HANG -> disks.hang(victim(random), random);
            case WRITE_ERROR -> disks.failWrite(victim(random));
            case SYNC_ERROR -> disks.failSync(victim(random), random);
            case DEAD_DISK -> disks.failPermanently(victim(random), random);
            case FULL_DISK -> disks.fill(victim(random), random);
            case ROT -> disks.rot(victim(random), random);
            case LOG_ROT -> disks.rotLog(victim(random), random);
            case SCATTERED_ROT -> disks.scatterRot(random);
            case REPAIR_FAULT ->
                random.nextInt(3) == 0
                        ? catchUps.rotAroundNewTerm(random)
                        : catchUps.disturbRepair(victim(random), random);
            case CHUNK_FAULT -> catchUps.disturbTransfer(victim(random), random);
            case REPLACEMENT -> operator.replaceVoter(random);
            case LOST_DISK -> operator.loseDisk(victim(random));
            case WALL_CLOCK -> jumpWallClocks(random);
            case WRONG_CLOCK -> setWrongClock(random);
            case MEMBERS -> operator.changeMembers(random);
            case NEW_ADDRESSES -> cluster.addresses().moveAll(random);
            case SNAPSHOT -> operator.takeSnapshot(random);
            case TRANSFER -> operator.transfer();
            case RESTART -> operator.restart(random);
            case LEASE -> leases.begin(random);
            case BIT_FLIP -> flipBit(random);
            case HANG_UP -> application.hangUp(random);
            case GROUP_CHANGE -> profile.placement.createsGroups() && groupOperator.change(random);
            case GROUP_REPLICA -> replicas.askReplica(random);
            case GROUP_LAG -> replicas.delayDirectory(random);
            case GROUP_FOLDER -> replicas.damageFolder(random);
            case ZONE_OUTAGE -> loseZone(random);
            default -> throw new IllegalStateException(kind + " is not a scheduled kind of fault");
        };
    }

    /** Chooses the length of a process pause: usually shorter than a lease or an election, sometimes much longer. */
    private static long pause(SimRandom random) {
        return MILLI + (random.nextInt(8) == 0 ? random.nextLong(12_000 * MILLI) : random.exponential(900 * MILLI));
    }

    private boolean jumpWallClocks(SimRandom random) {
        cluster.hosts().forEach(host -> host.jump(random.nextLong(-3_600_000 * MILLI, 3_600_000 * MILLI)));
        cluster.time().onClocksSet();
        return true;
    }

    /** Every order of magnitude from a second to ten years is as likely. The host is the same throughout a run. */
    private boolean setWrongClock(SimRandom random) {
        long size = (long) (1_000 * MILLI * StrictMath.pow(10, 8.5 * random.nextDouble()));
        long error = wrongClockError != 0 && random.chance(0.5) ? 0 : random.chance(0.5) ? size : -size;
        cluster.hosts().get(hostWithWrongClock).jump(error - wrongClockError);
        wrongClockError = error;
        cluster.time().onClocksSet();
        return true;
    }

    /** Chooses the host that a fault hits; the leader is chosen more often than other nodes. */
    private SimHost victim(SimRandom random) {
        SimHost leader = cluster.leader();
        if (leader != null && random.chance(0.4)) {
            return leader;
        }
        return cluster.hosts().get(random.nextInt(cluster.hosts().size()));
    }

    private boolean crash(SimRandom random) {
        SimHost host = victim(random);
        if (!host.isUp() || cluster.down() >= Math.max(1, (profile.voters - 1) / 2)) {
            return false;
        }
        switch (random.nextInt(3)) {
            case 0 -> cluster.crashDuringIo(host, 1 + random.nextInt(30), IoCrashInjector.CrashPoint.draw(random));
            case 1 -> cluster.crashBeforeSync(host, 1 + random.nextInt(5));
            default -> {
                boolean died = cluster.crash(host, profile.happens(random, SimFaultKind.POWER_CUT));
                cluster.startIn(restartDelay(random), host);
                return died;
            }
        }
        return false; // No effect yet: the node will crash during an I/O operation.
    }

    private boolean cutBetween(SimRandom random) {
        if (cluster.down() < Math.max(1, (profile.voters - 1) / 2)) {
            // Usually the crash waits for the order of syncs that should never occur: the log before the node file.
            cluster.crashBetweenSyncs(
                    random.chance(0.7) ? IoCrashInjector.SyncTarget.LOG : IoCrashInjector.SyncTarget.FILE);
        }
        return false; // No effect yet: the crash waits for a suitable write.
    }

    /**
     * Arms a bit flip in a state machine, but only if all other nodes are healthy, because a majority has to agree to
     * identify the corrupted node.
     */
    private boolean flipBit(SimRandom random) {
        SimHost host = victim(random);
        if (host.isUp() && !host.isReverted() && operator.areOthersIntact(host)) {
            cluster.corruption().arm(host, random);
        }
        return false; // No effect yet: the bit flip waits for a command.
    }

    private boolean oldCopy(SimRandom random) {
        return cluster.down() == 0 && cluster.backupRollback().revert(victim(random));
    }

    private boolean loseLog(SimRandom random) {
        SimHost host = victim(random);
        boolean may = profile.durability != Durability.HIGH || operator.areOthersIntact(host);
        if (may && host.isUp() && cluster.down() < Math.max(1, (profile.voters - 1) / 2)) {
            boolean lost = cluster.loseLog(host);
            cluster.startIn(restartDelay(random), host);
            return lost;
        }
        return false;
    }

    private static long restartDelay(SimRandom random) {
        return 20 * MILLI + random.exponential(700 * MILLI);
    }

    private boolean loseZone(SimRandom random) {
        String zone = profile.placement.zone(victim(random).number());
        if (zone.isEmpty()) {
            return false;
        }
        List<SimHost> lost = cluster.hosts().stream()
                .filter(host -> profile.placement.zone(host.number()).equals(zone))
                .toList();
        long lasting = 500 * MILLI + random.nextLong(5_000 * MILLI);
        world.trace(-1, "the zone " + zone + " is lost");
        if (random.nextBoolean()) {
            partitions.isolate(lost, lasting);
            return true;
        }
        boolean powerCut = profile.happens(random, SimFaultKind.POWER_CUT);
        for (SimHost host : lost) {
            if (cluster.crash(host, powerCut)) {
                cluster.startIn(lasting, host);
            }
        }
        return true;
    }

    private boolean blackout(SimRandom random) {
        boolean powerCut = profile.happens(random, SimFaultKind.POWER_CUT);
        boolean any = false;
        for (SimHost host : cluster.hosts()) {
            if (host.isUp()) {
                any |= cluster.crash(host, powerCut);
                cluster.startIn(restartDelay(random), host);
            }
        }
        return any;
    }
}
