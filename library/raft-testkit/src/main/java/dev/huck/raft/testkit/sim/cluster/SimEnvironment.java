package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.Transport;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.world.SimEventThread;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimIoModel;
import dev.huck.raft.testkit.sim.world.SimLogStore;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.env.TableStoreFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.DoubleSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The simulated clock, threads, disk and transport that a node's process gets instead of the real ones. */
class SimEnvironment implements NodeEnvironment {
    private final SimWorld world;
    private final SimProcess process;
    private final SimNetwork network;
    private final SimRandom random;
    private final SimulationRunProfile profile;
    private final SimIoModel cost;
    private final DoubleSupplier lateTimers;
    private final Runnable logSetAside;
    private final Predicate<SimRandom> extraCrash;

    /**
     * @param lateTimers returns the current probability that a timer fires late
     * @param logSetAside replaces the host's log by an empty log
     * @param extraCrash decides whether the process dies in a write to its tables
     */
    SimEnvironment(
            SimWorld world,
            SimProcess process,
            SimNetwork network,
            SimulationRunProfile profile,
            SimIoModel cost,
            DoubleSupplier lateTimers,
            Runnable logSetAside,
            Predicate<SimRandom> extraCrash) {
        this.extraCrash = extraCrash;
        this.logSetAside = logSetAside;
        this.lateTimers = lateTimers;
        this.world = world;
        this.process = process;
        this.network = network;
        this.profile = profile;
        this.random = world.random("process " + process.number());
        this.cost = cost;
    }

    /** Creates the environment of a replica's folder. */
    SimEnvironment(SimEnvironment node, SimProcess process, SimIoModel cost, Runnable logSetAside) {
        this(node.world, process, node.network, node.profile, cost, node.lateTimers, logSetAside, node.extraCrash);
    }

    /** Creates a copy for a subclass. */
    SimEnvironment(SimEnvironment original) {
        this(original, original.process, original.cost, original.logSetAside);
    }

    @Override
    public long nanoTime() {
        return process.host().monotonic(world.now());
    }

    @Override
    public long wallNanos() {
        return process.host().wall(world.now());
    }

    /** A run is too short for the real delay. */
    @Override
    public long clockJumpDelayNanos() {
        return MajorityTimeCheck.JUMP_DELAY_NANOS;
    }

    @Override
    public String bootId() {
        return process.host().bootId();
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public ConsensusLimits limits() {
        return profile.limits;
    }

    @Override
    public long memoryBudget(long wanted) {
        return Math.min(wanted, profile.memory);
    }

    @Override
    public EventThread newThread(String name) {
        SimRandom jitter = world.random("stage " + name + " " + process.number());
        SimEventThread thread =
                new SimEventThread(world, process, name, name.hashCode(), jitter, lateTimers, cost::stall);
        if (name.equals("groups")) {
            // This thread makes a new replica visible, and the checks must see the replica before its first commit.
            thread.removeLatency();
        }
        return thread;
    }

    @Override
    public Disk disk() {
        return process.host().disk().mount(process.gate(), cost);
    }

    /** The path is only for messages: a store reads and writes its host's {@link SimHost#stateFolder}. */
    @Override
    public Path stateFolder() {
        return Path.of("state");
    }

    /** A node whose state machine has no tables does not use the folder. */
    @Override
    public @Nullable TableStoreFolder tableStore() {
        TableStoreFolder folder = new SimTableStoreFolder(world, process, cost, extraCrash);
        return folder.exists() || folder.isChosen() ? folder : null;
    }

    @Override
    public LogStore openLog(Durability durability) throws IOException {
        if (process.host().log().isCutOff()) {
            throw new CorruptLogException("log: it was cut off", 0);
        }
        SimHost host = process.host();
        return new SimLogStore(host.log(), process.gate(), cost, acknowledged -> {
            // Entries dropped during the start are lost data; entries dropped later are replaced by a leader.
            if (process.node() == null) {
                host.recordLostEntries(acknowledged);
            }
        });
    }

    @Override
    public String setLogAside(boolean again) throws IOException {
        cost.spend(true);
        if (process.gate().enter()) {
            throw process.gate().crash();
        }
        IOException trouble = cost.changeFails();
        if (trouble != null) {
            throw trouble;
        }
        logSetAside.run();
        process.gate().leave();
        return "log.bad";
    }

    @Override
    public Transport openTransport() {
        return new SimTransport(process, network);
    }
}
