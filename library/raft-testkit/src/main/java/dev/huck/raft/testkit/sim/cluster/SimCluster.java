package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.Gateway;
import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.testkit.check.DiskStateUseCheck;
import dev.huck.raft.testkit.sim.machine.CrashableDiskMachine;
import dev.huck.raft.testkit.sim.machine.CrashableStore;
import dev.huck.raft.testkit.sim.machine.InMemoryStore;
import dev.huck.raft.testkit.sim.profile.SimFaultKind;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.world.IoCrashInjector;
import dev.huck.raft.testkit.sim.world.SimConnection;
import dev.huck.raft.testkit.sim.world.SimEvent.EventType;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimIoModel;
import dev.huck.raft.testkit.sim.world.SimNodeFactory;
import dev.huck.raft.testkit.sim.world.SimNodeHandle;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.storage.CommitFile;
import dev.huck.runtime.storage.NodeRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A simulated cluster: hosts, the network, and the nodes. Starts, kills, pauses and stops nodes. */
public final class SimCluster {
    private static final long MICRO = 1_000L;
    /**
     * The largest allowed clock error in parts per million: a clock this much too fast and a clock this much too slow
     * differ by just under a tenth.
     */
    private static final long MAX_DRIFT_PPM = 45_000;

    private final SimWorld world;
    private final SimulationRunProfile profile;
    private final SimNodeFactory factory;
    private final InvariantChecker invariants;
    private final List<SimHost> hosts = new ArrayList<>();
    private final SimNetwork network;
    private final MemoryUseChecker memory;
    private final SimRandom disks;
    private final SimRandom random;
    private final SimNodeConfigurer setup;
    private final SimClusterHealth health;
    private final SimHostAddressChanger addresses;
    private final DiskRollbackFault backupRollback;
    private final BareQuorumFault bareQuorum;
    private final StateMachineCorruptionFault corruption;
    private final DataLossBudget budget;
    private final SimGroups groups;
    private final MajorityTimeCheck time;
    private @Nullable SimHost slowest;
    private @Nullable SimApplication application;
    private boolean faultsEnded;
    private long faultsEndAt = Long.MAX_VALUE;
    private int processes;
    private int losses;

    public SimCluster(
            SimWorld world, SimulationRunProfile profile, SimNodeFactory factory, InvariantChecker invariants) {
        this.world = world;
        this.profile = profile;
        this.factory = factory;
        this.invariants = invariants;
        this.disks = world.random("disks");
        this.random = world.random("processes");
        this.corruption = new StateMachineCorruptionFault(world);
        this.setup = new SimNodeConfigurer(world, profile, corruption, this::areFaultsActive);
        this.health = new SimClusterHealth(this, profile, invariants, corruption);
        this.addresses = new SimHostAddressChanger(world, this, invariants);
        this.backupRollback = new DiskRollbackFault(world, this, invariants);
        this.bareQuorum = new BareQuorumFault(world, this, profile, invariants);
        this.budget = new DataLossBudget(hosts, invariants, corruption);
        this.groups = new SimGroups(world, profile, this, invariants);
        SimRandom clocks = world.random("clocks");
        boolean atTheBound = profile.rate(SimFaultKind.LEASE) > 0
                && profile.rate(SimFaultKind.DRIFT) > 0
                && profile.isDriftWithinBound();
        // The worst case for leases: the leader's clock is slow and all others are fast.
        int slow = clocks.nextInt(profile.voters);
        for (int i = 0; i < profile.voters + profile.spares; i++) {
            SimHost host = new SimHost(i, "10.0.0." + (i + 1) + ":7481", world.random("host " + i));
            long ppm = (long)
                    (Math.max(profile.rate(SimFaultKind.DRIFT), profile.rate(SimFaultKind.WILD_CLOCK)) * 1_000_000);
            long off = ppm == 0 ? 0 : random.nextLong(-ppm, ppm);
            // A wild clock runs at between half and twice the correct speed.
            host.drift(profile.isDriftWithinBound() ? off : Math.max(off, 2 * off));
            if (atTheBound) {
                host.drift(i == slow ? -MAX_DRIFT_PPM : MAX_DRIFT_PPM);
                slowest = i == slow ? host : slowest;
            }
            for (SimFaultKind kind : List.of(SimFaultKind.DRIFT, SimFaultKind.WILD_CLOCK)) {
                if (profile.rate(kind) > 0) {
                    profile.happened(kind);
                }
            }
            host.log().observer(invariants);
            setup.chooseInitialVersions(host);
            hosts.add(host);
        }
        this.time = new MajorityTimeCheck(
                world, hosts, profile.rate(SimFaultKind.DRIFT) + profile.rate(SimFaultKind.WILD_CLOCK) > 0);
        time.onClocksSet();
        invariants.checkClocks(time);
        this.network = new SimNetwork(world, hosts, profile, corruption);
        PersistBeforeSendCheck persistence =
                new PersistBeforeSendCheck(world, invariants.votes(), profile.durability == Durability.HIGH);
        network.sendObserver((from, frame) -> {
            if (isForGroups(frame)) {
                groups.sent(from, frame);
            } else if (persistence.sent(from, frame) instanceof RaftMessage.TimeoutNow) {
                groups.homeTransferBegins();
            }
        });
        network.receiveObserver((by, from, frame, left) -> {
            if (isForGroups(frame)) {
                groups.received(by, from, frame, left);
            } else {
                invariants.onFrameReceived(by, from, left);
            }
        });
        this.memory = new MemoryUseChecker(world, profile);
        world.observer(event -> {
            // A timer only schedules a task; the node acts in that task.
            if (event.process != null && event.kind != EventType.TIMER) {
                boolean isCoreAtWork = event.isTaskOf("loop"); // Only the Raft thread changes the core.
                invariants.afterEvent(event.process, isCoreAtWork);
                memory.after(event.process, isCoreAtWork);
                if (profile.hasGroups) {
                    groups.afterEvent(event.process);
                }
            }
        });
    }

    public MajorityTimeCheck time() {
        return time;
    }

    private boolean isForGroups(byte[] frame) {
        long group = SimFrames.groupOf(frame);
        return group == SimFrames.HEALTH || (profile.hasGroups && group != 0);
    }

    /** Whether the cluster may have groups other than the default group. */
    public boolean hasGroups() {
        return profile.hasGroups;
    }

    public SimGroups groups() {
        return groups;
    }

    int nextProcessNumber() {
        return processes++;
    }

    SimIoModel ioModel(SimProcess process) {
        return new HostIoModel(world, process, profile, disks, () -> faultsEnded, this::capToFaultPhase);
    }

    /** Sets the application. Call before the first node starts. */
    public void application(SimApplication what) {
        application = what;
    }

    public SimApplication application() {
        return Objects.requireNonNull(application);
    }

    public List<SimHost> hosts() {
        return hosts;
    }

    public SimClusterHealth health() {
        return health;
    }

    public SimHostAddressChanger addresses() {
        return addresses;
    }

    public DiskRollbackFault backupRollback() {
        return backupRollback;
    }

    public BareQuorumFault bareQuorum() {
        return bareQuorum;
    }

    public SimNetwork network() {
        return network;
    }

    /** Checks that the nodes have released all memory for clients' commands. */
    public void checkAllMemoryReleased() {
        memory.checkAllReleased(hosts);
    }

    boolean comparesOften() {
        return setup.comparesOften();
    }

    /** Returns the injector of state machine corruption. */
    public StateMachineCorruptionFault corruption() {
        return corruption;
    }

    /** Returns how many power failures lost written data. */
    public int losses() {
        return losses;
    }

    /** Sets the time at which all faults will be healed. No fault lasts beyond that time. */
    public void faultsEndAt(long time) {
        faultsEndAt = time;
    }

    /** Caps a duration so that it ends when all faults are healed. */
    public long capToFaultPhase(long nanos) {
        return Math.max(0, Math.min(nanos, faultsEndAt - world.now()));
    }

    /** Ends all faults: repairs links and disks, and starts all nodes that are not permanently down. */
    public void heal() {
        faultsEnded = true;
        network.heal();
        for (SimHost host : hosts) {
            host.repairDisk();
            SimProcess process = host.process();
            if (process == null || host.isPermanentlyDown()) {
                continue;
            }
            if (process.isAlive()) {
                process.gate().disarm();
                resume(process);
                // Restart the node, so that it finds the damage now, while there are no other faults.
                if (host.isDamaged()) {
                    crash(host, false);
                    startIn(0, host);
                }
            } else {
                startIn(0, host);
            }
        }
    }

    /** Whether a host's node is in the newest configuration of any running node. */
    public boolean isMember(SimHost host) {
        // A node that the healed cluster does not contact keeps a configuration that a later leader has overwritten.
        SimHost leader = areFaultsActive() ? null : leader();
        ConsensusView leading = leader == null ? null : core(leader);
        long minTerm = leading == null ? 0 : leading.termAt(leading.commitIndex());
        Configuration newest = Configuration.EMPTY;
        for (SimHost other : hosts) {
            ConsensusView core = core(other);
            if (core != null
                    && core.last().term() >= minTerm
                    && core.configuration().index() > newest.index()) {
                newest = core.configuration();
            }
        }
        return newest.members().stream().anyMatch(member -> host.equals(invariants.host(member.storeId())));
    }

    /** Starts a node after a delay, unless the host already runs a node. */
    public void startIn(long delay, SimHost host) {
        world.scheduleAt(world.now() + delay, EventType.START, host.number(), 0, null, () -> {
            SimProcess before = host.process();
            // If the process is dying, another task starts its successor.
            boolean dying = before != null && before.isDying();
            if (!host.isUp() && !dying && !host.isPermanentlyDown() && !host.isLost()) {
                start(host);
            }
        });
    }

    private void start(SimHost host) {
        SimProcess process = new SimProcess(world, host, processes++, this::onCrashDuringIo, dead -> {
            cleanUpDeadProcess(dead, false);
            if (host.isReverted()) {
                loseDisks(host); // The node must not restart with this disk: a first node would create another cluster.
                return;
            }
            // The operator restarts the node.
            startIn(1_000_000 * MICRO, host);
        });
        process.onOutdated(() -> {
            // The cluster does not wait for nodes that are not members. The operator restarts them with the build that
            // the others run.
            boolean allowed = !isMember(host) && host.upgradeToNewestBuild();
            return allowed;
        });
        process.onDiskFailureStop(() -> {
            cleanUpDeadProcess(process, false);
            if (host.isRotten()) {
                loseDisks(host);
            } else {
                startIn(1_000_000 * MICRO, host);
            }
        });
        host.process(process);
        if (profile.rate(SimFaultKind.OLD_COPY) > 0) {
            host.backUp();
        }
        if (!faultsEnded && host.mayHaveLostEntries() && profile.rate(SimFaultKind.REPLAY) > 0) {
            // Deliver old messages to a node that has lost data.
            network.replay(host, 300_000 * MICRO);
        }
        if (!faultsEnded && profile.happens(random, SimFaultKind.CRASH_AGAIN)) {
            // Nodes must also recover from a crash during recovery.
            process.gate().arm(1 + random.nextInt(40), IoCrashInjector.CrashPoint.draw(random));
        }
        setup.chooseBuild(process);
        setup.upgrade(host);
        if (world.isTraced()) {
            world.trace(
                    host.number(), "starts" + (host.join() == null ? "" : ", with the join address " + host.join()));
        }
        SimIoModel io = ioModel(process);
        double late = profile.rate(SimFaultKind.LATE_TIMERS);
        if (late > 0) {
            // Recorded at once, because dozens of timers fire per second and some will be late.
            profile.happened(SimFaultKind.LATE_TIMERS);
        }
        SimEnvironment environment = new SimEnvironment(
                world,
                process,
                network,
                profile,
                io,
                () -> faultsEnded ? 0 : late,
                () -> forgetLog(host),
                choices -> crashesAgain(host, choices));
        process.run("open", () -> {
            corruption.onStart(process);
            Options.Builder options = setup.options(host, event -> corruption.onNodeEvent(process, event));
            application().configure(process, options);
            SimNodeHandle node = factory.open(
                    profile.hasGroups
                            ? new GroupHostEnvironment(environment, this, world, profile, process)
                            : environment,
                    options.build(),
                    machines(process, io));
            process.opened(node);
        });
    }

    /** Returns the supplier of a node's state machines, whose state is in the heap or on disk. */
    private Supplier<Machine> machines(SimProcess process, SimIoModel io) {
        SimHost host = process.host();
        Supplier<Machine> machines = () -> process.machine(application().machine(process, setup.trouble(process)));
        DiskStateUseCheck use = new DiskStateUseCheck(world::violated, "n" + (host.number() + 1));
        SimRandom choices = world.random("store " + process.number());
        BooleanSupplier extraCrash = () -> crashesAgain(host, choices);
        return () -> {
            Machine machine = machines.get();
            CrashableStore store = profile.happens(choices, SimFaultKind.DISK_STATE)
                    ? new InMemoryStore(machine, machines, host.stateFolder(), choices)
                    : application().store(process, machine);
            if (store == null) {
                return machine;
            }
            use.created();
            return new CrashableDiskMachine(world, process, store, use, io, extraCrash);
        };
    }

    private boolean crashesAgain(SimHost host, SimRandom choices) {
        return !faultsEnded
                && !host.isReverted()
                && !host.isPermanentlyDown()
                && profile.happens(choices, SimFaultKind.CRASH_AGAIN);
    }

    /** Returns the host whose clock is slow while all other clocks are fast; null if there is none. */
    @Nullable
    public SimHost slowest() {
        return slowest;
    }

    /** Below durability {@code HIGH}, a lost folder and a later power failure can cost a group its quorum for good. */
    public boolean mayLoseFolders() {
        return profile.durability == Durability.HIGH || application().mayDropGroups();
    }

    private boolean isCountedWhenWritten() {
        return profile.durability != Durability.HIGH;
    }

    public DataLossBudget budget() {
        return budget;
    }

    /**
     * Returns whether a write may be made to fail on a host. Below {@code HIGH}, its node then loses acknowledged data
     * that was not synced.
     */
    public boolean allowWriteFailure(SimHost host) {
        if (!isCountedWhenWritten()) {
            return true; // This includes writes during a start.
        }
        boolean may = host.isUp() && budget.mayLoseData(host);
        if (may) {
            host.markPendingFailure();
        }
        return may;
    }

    /** Kills a node and deletes its log, unless too many nodes have lost data. */
    public boolean loseLog(SimHost host) {
        SimProcess process = host.process();
        if (process == null || !process.isAlive() || !budget.mayLoseLog(host)) {
            return false;
        }
        process.kill();
        cleanUpDeadProcess(process, false);
        forgetLog(host);
        return true;
    }

    private void forgetLog(SimHost host) {
        host.loseLog(invariants);
        world.trace(host.number(), "has lost its log");
        losses++;
    }

    /** Cuts the power of all hosts at the same time. */
    public void cutPowerEverywhere() {
        for (SimHost host : hosts) {
            ConsensusView core = core(host);
            if (core != null && !core.configuration().isVoter(core.storeId())) {
                // A reboot takes no time here, so a late heartbeat could make a learner commit lost entries again.
                network.closeLinksTo(host);
            }
            crash(host, false);
            host.powerCut(isCountedWhenWritten());
        }
        groups.detectLostEntries();
        long lastCommitted = invariants.onTotalPowerLoss(hosts);
        world.trace(-1, "all hosts lose power; the surviving committed entries end at " + lastCommitted);
        for (SimHost host : hosts) {
            // A learner that knows lost entries to be committed would stop, so the operator lets it rejoin with empty
            // disks.
            if (host.durableSnapshot() > lastCommitted || protectsEntriesAfter(host, lastCommitted)) {
                loseDisks(host);
            }
        }
    }

    /** Whether a node's next start protects a later entry. It does so unless the node finds that it has lost power itself. */
    private static boolean protectsEntriesAfter(SimHost host, long index) {
        try {
            NodeRecord record = NodeFileReader.read(host.disk());
            return record != null
                    && record.loss() == DataLossCause.NONE
                    && (record.clean() || record.lastDurability() == Durability.HIGH)
                    && host.log().last().index() > index
                    && CommitFile.read(
                                    host.disk().copy().mount(new IoCrashInjector(() -> {}), SimIoModel.NONE),
                                    record.storeId())
                            .ends()
                            .stream()
                            .anyMatch(end -> end.index() > index);
        } catch (IOException e) {
            return false; // The node file is damaged, so the node does not start.
        }
    }

    /** Kills a node. A power failure also loses unsynced data. */
    public boolean crash(SimHost host, boolean powerCut) {
        SimProcess process = host.process();
        if (process == null || !process.isAlive() || host.isReverted()) {
            return false;
        }
        process.kill();
        cleanUpDeadProcess(process, powerCut);
        return true;
    }

    /** Makes a node crash at one of its next I/O operations. */
    public void crashDuringIo(SimHost host, int operations, IoCrashInjector.CrashPoint where) {
        SimProcess process = host.process();
        if (process != null && !host.isReverted()) {
            process.gate().arm(operations, where);
        }
    }

    /** Makes a node crash before one of its next syncs takes effect. */
    public void crashBeforeSync(SimHost host, int syncs) {
        SimProcess process = host.process();
        if (process != null && !host.isReverted()) {
            process.gate().armForce(syncs);
        }
    }

    /** Cuts the power of the first node that is between the two syncs of one write, which is a rare moment. */
    public void crashBetweenSyncs(IoCrashInjector.SyncTarget first) {
        for (SimHost host : hosts) {
            SimProcess process = host.process();
            if (process != null && !host.isReverted()) {
                process.gate().armBetween(first, world::events);
            }
        }
    }

    /** Handles a process that has crashed during an I/O operation. */
    private void onCrashDuringIo(SimProcess process) {
        boolean powerCut = process.gate().diedBetween() || profile.happens(random, SimFaultKind.POWER_CUT);
        if (process.gate().diedBetween()) {
            world.trace(process.host().number(), "dies between two syncs");
            profile.happened(SimFaultKind.CUT_BETWEEN);
            for (SimHost host : hosts) {
                SimProcess other = host.process();
                if (other != null) {
                    other.gate().disarmBetween();
                }
            }
        }
        // The disk is changed in a later event, because the node's code is still on the stack and must not see the
        // change.
        world.scheduleAt(world.now(), EventType.FAULT, process.host().number(), 1, null, () -> {
            cleanUpDeadProcess(process, powerCut);
            startIn(random.nextLong(3_000_000 * MICRO), process.host());
        });
    }

    void cleanUpDeadProcess(SimProcess process, boolean wanted) {
        if (!process.markDeathHandled()) {
            return; // The process crashed during a hanging operation, and its death was already handled.
        }
        SimHost host = process.host();
        invariants.onProcessDied(process);
        groups.onProcessDied(process);
        // After a failed sync, lost data stays visible until the host reboots. The operator may or may not reboot it.
        boolean troubled = process.hasDiskFailed()
                && (profile.hasGroups
                        || host.disk().hasLostTopFolderNames()
                        || hasUnrecordedSyncFailure(host)
                        || random.nextBoolean());
        boolean powerCut = troubled || (wanted && (!isCountedWhenWritten() || mayLosePower(host)));
        boolean founding = host.log().last().index() > 0;
        boolean lost = powerCut && host.powerCut(isCountedWhenWritten());
        groups.detectLostEntries();
        if (founding && host.log().last().index() == 0) {
            invariants.resetAfterLostBootstrap();
        }
        if (lost) {
            losses++;
        }
        if (world.isTraced()) {
            world.trace(host.number(), powerCut ? "loses power" + (lost ? " and data" : "") : "is killed");
        }
        List<SimConnection> open = List.copyOf(process.connections());
        process.connections().clear();
        open.forEach(connection -> connection.cut(!powerCut || random.nextBoolean()));
        if (profile.hasGroups && !powerCut) {
            reportUnreachable(host.address());
        }
    }

    /** A minority of the nodes may be the majority of a further group. */
    private boolean mayLosePower(SimHost host) {
        return budget.mayLoseData(host) && (application().mayLoseGroupEntries() || groups.survivePowerCut(host));
    }

    /** Lets some nodes notice that a process has ended, which ends their relay's links at once. */
    private void reportUnreachable(String address) {
        for (SimHost host : hosts) {
            SimProcess process = host.process();
            Gateway gateway = process == null ? null : process.gateway();
            if (process != null && gateway != null && random.nextBoolean()) {
                world.scheduleAt(
                        world.now() + random.nextLong(50_000 * MICRO),
                        EventType.CONNECTION,
                        host.number(),
                        3,
                        process,
                        () -> process.run("network", () -> gateway.unreachable(address)));
            }
        }
    }

    /**
     * Whether a sync has failed and the node crashed before it could record the failure. Only a reboot of the host
     * makes the loss visible.
     */
    private static boolean hasUnrecordedSyncFailure(SimHost host) {
        try {
            NodeRecord record = host.log().hasFailedSync() ? NodeFileReader.read(host.disk()) : null;
            return record != null && record.trusted() == NodeRecord.ALL;
        } catch (IOException e) {
            return true; // The next start finds this damage and does not trust the log.
        }
    }

    /** Pauses a node's process. The host's clock keeps running. */
    public boolean pause(SimHost host, long nanos) {
        SimProcess process = host.process();
        if (process == null || !process.isAlive() || process.isPaused()) {
            return false;
        }
        if (world.isTraced()) {
            world.trace(host.number(), "is paused for " + nanos / 1_000_000 + " ms");
        }
        process.pause();
        world.scheduleAt(world.now() + nanos, EventType.FAULT, host.number(), 3, null, () -> {
            if (process.isAlive() && process.isPaused()) {
                world.trace(host.number(), "goes on");
                resume(process);
            }
        });
        return true;
    }

    private void resume(SimProcess process) {
        invariants.onProcessResumed(process);
        groups.onProcessResumed(process);
        process.resume();
    }

    /** Returns the number of hosts without a running node. */
    public int down() {
        int count = 0;
        for (SimHost host : hosts) {
            count += host.isUp() ? 0 : 1;
        }
        return count;
    }

    /** Returns the node that considers itself leader of the highest term. */
    @Nullable
    public SimHost leader() {
        SimHost best = null;
        long term = 0;
        for (SimHost host : hosts) {
            ConsensusView core = host.isPermanentlyDown() ? null : core(host);
            if (core != null && core.role() == Role.LEADER && core.term() > term) {
                best = host;
                term = core.term();
            }
        }
        return best;
    }

    @Nullable
    public ConsensusView core(SimHost host) {
        SimProcess process = host.process();
        return process != null && process.isAlive() ? process.core() : null;
    }

    /** Returns the host whose running node has this store id; null if there is none. */
    @Nullable
    public SimHost host(long storeId) {
        for (SimHost host : hosts) {
            ConsensusView core = core(host);
            if (core != null && core.storeId() == storeId) {
                return host;
            }
        }
        return null;
    }

    /** Whether faults may still happen. */
    public boolean areFaultsActive() {
        return !faultsEnded;
    }

    /** Replaces the disks of a host without a running node by empty disks. */
    public void wipe(SimHost host) {
        host.machineMax(2); // New nodes must support the versions that may be in use.
        invariants.wiped(host);
        host.replicaFolders().names().forEach(name -> groups.lose(host, name));
        host.wipe(invariants);
    }

    /** Wipes the disks of a host without a running node, and marks the host as having to join the cluster again. */
    public void loseDisks(SimHost host) {
        world.trace(host.number(), "gets an empty disk");
        wipe(host);
        host.lost(true);
    }

    /** Returns an exception's message. */
    public static String message(Throwable failure) {
        return failure instanceof HuckException known ? String.valueOf(known.getMessage()) : failure.toString();
    }
}
