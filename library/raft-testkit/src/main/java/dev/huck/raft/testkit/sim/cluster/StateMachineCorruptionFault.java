package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.api.Machine;
import dev.huck.raft.api.admin.NodeEvent;
import dev.huck.raft.testkit.sim.machine.RegisterMachine;
import dev.huck.raft.testkit.sim.machine.StateMachineFaultInjector.BitFlipTarget;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import dev.huck.runtime.message.RaftMessage;
import org.jspecify.annotations.Nullable;

/**
 * Corrupts the memory of one state machine once in a run, and checks that the nodes report the divergence correctly.
 *
 * <ul>
 *   <li>Only the node with the corrupted state machine is blamed, and no divergence is reported before the corruption.
 *   <li>A report that claims to be exact names the first entry with a different result; other reports name no entry
 *       before the corruption.
 *   <li>Once the corrupted node has learned that it has diverged, its state machine returns no more wrong results, at
 *       any consistency level, except in the batch in which it learns this. Earlier replies are not retracted.
 *   <li>In a healed cluster in which a majority of voters is correct, a state machine that returned a different result
 *       is detected, and so is one with a different state if the replicas compare their states; the node is then
 *       rebuilt, or wiped and readmitted.
 * </ul>
 *
 * <p>If other nodes received the
 * corrupted state in a snapshot before its detection, three nodes could not tell which state is right, so the simulator
 * drops such snapshots.
 */
public final class StateMachineCorruptionFault {
    private static final long MILLI = 1_000_000L;
    /**
     * The next command must arrive within this time, because the preconditions for the corruption may not hold later.
     */
    private static final long ARMED_NANOS = 500 * MILLI;
    /** After this time a node has failed to rebuild its state machine; a rebuild takes less. */
    private static final long REBUILD_TIMEOUT_NANOS = 4_000 * MILLI;

    private final SimWorld world;
    private @Nullable SimHost victim;
    private BitFlipTarget armed = BitFlipTarget.NONE;
    private long armedUntil;
    private boolean isCorrupted;
    private long corruptedIndex;
    private boolean isSnapshotWithheld;
    /** The index of the first entry with a wrong result; 0 for none. */
    private long first;
    /** Whether any node has detected a divergence. */
    private boolean isDetected;
    /** The state machine that was detected as diverged. */
    private @Nullable Object found;

    private long foundAt;
    /** The last event in which the diverged state machine may still return wrong results. */
    private long lastEvent;

    StateMachineCorruptionFault(SimWorld world) {
        this.world = world;
    }

    /**
     * Corrupts this host's state machine at the next command that it applies, unless a state machine was already
     * corrupted in this run.
     */
    public void arm(SimHost host, SimRandom random) {
        if (!isCorrupted) {
            victim = host;
            armed = BitFlipTarget.draw(random);
            armedUntil = world.now() + ARMED_NANOS;
        }
    }

    /** A restarted node may still have the corrupted state, and then copies it before its listener hears of the difference. */
    void onStart(SimProcess process) {
        if (isCorrupted && process.host() == victim) {
            process.allowSnapshots();
        }
    }

    /** Called when a command is applied; returns how to corrupt the state machine. */
    BitFlipTarget flip(SimProcess process, long position) {
        if (!isArmed() || process.host() != victim) {
            return BitFlipTarget.NONE;
        }
        isCorrupted = true;
        corruptedIndex = position >> 16;
        process.allowSnapshots(); // The node may copy its state before its listener hears of the difference.
        world.trace(process.host().number(), "has a bit flipped at index " + (position >> 16) + ": " + armed);
        return armed;
    }

    /**
     * Records that a state machine has returned a wrong result, which is a violation once its node knows of the
     * divergence.
     */
    void onWrongResult(SimProcess process, RegisterMachine machine, long position, boolean isWrite) {
        if (isWrite && first == 0) {
            first = position >> 16;
            world.trace(process.host().number(), "gives a wrong result at index " + first);
        }
        if (machine == found) {
            lastEvent = lastEvent == 0 ? world.events() : lastEvent;
            if (world.events() != lastEvent) {
                world.violated(
                        "diverged state machines do not serve",
                        "n" + (process.host().number() + 1) + " has detected that its state machine diverged at index "
                                + first
                                + ", and gives a wrong result of " + (isWrite ? "a write" : "a read") + " at index "
                                + (position >> 16));
            }
        }
    }

    /** Checks an event that a node has sent to its listener. */
    void onNodeEvent(SimProcess process, NodeEvent event) {
        SimHost host = process.host();
        if (event instanceof NodeEvent.Diverged diverged) {
            checkReport(host, diverged);
            isDetected = true;
            process.allowSnapshots(); // The node may copy its state, or save it because it is chosen.
            if (host == victim && isBlamed(host, diverged)) {
                found = process.machineAs(Machine.class).orElse(null);
                foundAt = world.now();
                lastEvent = 0;
            }
        } else if (event instanceof NodeEvent.MachineRebuilt && host == victim) {
            foundAt = 0;
        }
    }

    private static boolean isBlamed(SimHost host, NodeEvent.Diverged diverged) {
        return diverged.alone().map(host::hasOrHadAddress).orElse(false);
    }

    private void checkReport(SimHost host, NodeEvent.Diverged diverged) {
        String what = "n" + (host.number() + 1) + " finds " + diverged;
        if (world.isTraced()) {
            world.trace(host.number(), "finds " + diverged);
        }
        SimHost wrong = victim;
        if (wrong == null || !isCorrupted) {
            world.violated("divergence", what + ", and no state machine was corrupted");
        } else if (diverged.alone().isPresent() && !isBlamed(wrong, diverged)) {
            world.violated("divergence", what + ", and n" + (wrong.number() + 1) + " is wrong");
        } else if (diverged.exact() ? diverged.index() != first : diverged.index() < corruptedIndex) {
            world.violated("divergence", what + ", and " + first + " is the first that differs");
        }
    }

    /** Whether a host has corrupted state, in memory, in its store or in a snapshot. */
    boolean affects(SimHost host) {
        if (!isCorrupted || host != victim) {
            return false;
        }
        SimProcess process = host.process();
        boolean isTouched = process != null
                && process.isAlive()
                && process.machineAs(RegisterMachine.class)
                        .filter(machine -> machine.isCorrupted() || isFound(machine))
                        .isPresent();
        return isTouched
                || host.stateFolder().contains(RegisterMachine.CORRUPTED_MARKER)
                || host.disk().names().stream()
                        .filter(name -> !SimHost.isStateCopy(name))
                        .anyMatch(name -> host.disk().contains(name, RegisterMachine.CORRUPTED_MARKER));
    }

    /**
     * Whether any host has corrupted state or will have it after its next command; a fault that begins now may outlast
     * that command.
     */
    public boolean affectsAnyHost() {
        return victim != null && (affects(victim) || isArmed());
    }

    /** A later write may have overwritten the corrupted value, but the node still distrusts its state. */
    private boolean isFound(RegisterMachine machine) {
        return machine == found && foundAt > 0;
    }

    private boolean isArmed() {
        return !isCorrupted && armed != BitFlipTarget.NONE && world.now() <= armedUntil;
    }

    /**
     * Whether a host's state machine has a corruption that the other nodes must detect.
     *
     * @param areStatesCompared false if only wrong results show the corruption
     */
    boolean mustBeDetected(SimHost host, boolean areStatesCompared) {
        SimProcess process = host.process();
        return host == victim
                && process != null
                && process.machineAs(RegisterMachine.class)
                        .filter(machine -> machine.hasReturnedWrongResult()
                                || isFound(machine)
                                || (areStatesCompared && machine.isCorrupted()))
                        .isPresent();
    }

    /** Whether a divergence was detected and this host has the corrupted state machine. */
    public boolean isDetectedOn(SimHost host) {
        return isDetected && mustBeDetected(host, true);
    }

    /**
     * Returns a host whose node knows that its state machine is corrupted and can't rebuild it, or null. The operator
     * has to empty that node's directory.
     */
    @Nullable
    public SimHost unrecoverableHost() {
        SimHost host = victim;
        boolean isLate = foundAt > 0 && world.now() - foundAt > REBUILD_TIMEOUT_NANOS;
        return host != null && isLate && mustBeDetected(host, true) && host.isUp() ? host : null;
    }

    /** Whether a frame contains a chunk of a corrupted snapshot. */
    boolean wouldSpread(SimProcess sender, byte[] frame) {
        if (!isCorrupted || sender.host() != victim) {
            return false;
        }
        RaftMessage.InstallSnapshot piece = SimFrames.chunkOf(frame);
        boolean would = piece != null
                && sender.host().disk().names().stream()
                        .filter(name -> SimHost.isSnapshot(name)
                                && SimHost.snapshotIndex(name)
                                        == piece.position().index())
                        .anyMatch(name -> sender.host().disk().contains(name, RegisterMachine.CORRUPTED_MARKER));
        isSnapshotWithheld |= would;
        return would;
    }

    /**
     * Whether other nodes need this host's snapshot, which is corrupted and therefore not delivered. Another leader has
     * to send them a snapshot.
     */
    public boolean withholdsSnapshot(SimHost host) {
        return isSnapshotWithheld && affects(host);
    }
}
