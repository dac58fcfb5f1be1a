package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.api.NodeEvent;
import dev.huck.raft.core.message.Message;
import dev.huck.raft.core.message.PeerMessage;
import dev.huck.raft.core.wire.FrameException;
import dev.huck.raft.core.wire.PeerCodec;
import dev.huck.raft.testkit.sim.machine.MachineTrouble.Flip;
import dev.huck.raft.testkit.sim.machine.SimMachine;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import org.jspecify.annotations.Nullable;

/**
 * Corrupts the memory of one state machine once in a run, and checks that the nodes report the divergence correctly.
 *
 * <ul>
 *   <li>Only the node with the corrupted state machine is blamed, and no divergence is reported while all results are
 *       equal.
 *   <li>A report that claims to be exact names the first entry with a different result; other reports name no earlier
 *       entry.
 *   <li>Once the corrupted node has learned that it has diverged, its state machine returns no more wrong results, at
 *       any consistency level, except in the batch in which it learns this. Earlier replies are not retracted.
 *   <li>In a healed cluster in which a majority of voters is correct, a state machine that returned a different result
 *       is detected; the node is then rebuilt, or wiped and readmitted.
 * </ul>
 *
 * <p>A corruption that has not changed the result of any write need not be detected. If other nodes received the
 * corrupted state in a snapshot before its detection, three nodes could not tell which state is right, so the simulator
 * drops such snapshots.
 */
public final class Corruption {
    private static final long MILLI = 1_000_000L;
    /**
     * The next command must arrive within this time, because the preconditions for the corruption may not hold later.
     */
    private static final long ARMED = 500 * MILLI;
    /** After this time a node has failed to rebuild its state machine; a rebuild takes less. */
    private static final long GIVEN_UP = 4_000 * MILLI;

    private final SimWorld world;
    private @Nullable SimHost victim;
    private Flip armed = Flip.NONE;
    private long armedUntil;
    private boolean isTurned;
    private boolean isKept;
    /** The index of the first entry with a wrong result; 0 for none. */
    private long first;
    /** Whether any node has detected a divergence. */
    private boolean isSeen;
    /** The state machine that was detected as diverged. */
    private @Nullable Object found;

    private long foundAt;
    /** The last event in which the diverged state machine may still return wrong results. */
    private long lastEvent;

    Corruption(SimWorld world) {
        this.world = world;
    }

    /**
     * Corrupts this host's state machine at the next command that it applies, unless a state machine was already
     * corrupted in this run.
     */
    public void arm(SimHost host, SimRandom random) {
        if (!isTurned) {
            victim = host;
            armed = Flip.draw(random);
            armedUntil = world.now() + ARMED;
        }
    }

    /** Called when a command is applied; returns how to corrupt the state machine. */
    Flip flip(SimProcess process, long position) {
        if (!isArmed() || process.host() != victim) {
            return Flip.NONE;
        }
        isTurned = true;
        world.trace(process.host().number(), "has a bit flipped at index " + (position >> 16) + ": " + armed);
        return armed;
    }

    /**
     * Records that a state machine has returned a wrong result, which is a violation once its node knows of the
     * divergence.
     */
    void wrong(SimProcess process, SimMachine machine, long position, boolean isWrite) {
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
    void heard(SimProcess process, NodeEvent event) {
        SimHost host = process.host();
        if (event instanceof NodeEvent.Diverged diverged) {
            judge(host, diverged);
            isSeen = true;
            if (host == victim && isAccused(host, diverged)) {
                found = process.machine();
                foundAt = world.now();
                lastEvent = 0;
            }
        } else if (event instanceof NodeEvent.MachineRebuilt && host == victim) {
            foundAt = 0;
        }
    }

    private static boolean isAccused(SimHost host, NodeEvent.Diverged diverged) {
        return diverged.alone().map(host::wasAt).orElse(false);
    }

    private void judge(SimHost host, NodeEvent.Diverged diverged) {
        String what = "n" + (host.number() + 1) + " finds " + diverged;
        if (world.isTraced()) {
            world.trace(host.number(), "finds " + diverged);
        }
        SimHost wrong = victim;
        if (wrong == null || first == 0) {
            world.violated("divergence", what + ", and no state machine has returned a different result");
        } else if (diverged.alone().isPresent() && !isAccused(wrong, diverged)) {
            world.violated("divergence", what + ", and n" + (wrong.number() + 1) + " is wrong");
        } else if (diverged.exact() ? diverged.index() != first : diverged.index() < first) {
            world.violated("divergence", what + ", and " + first + " is the first that differs");
        }
    }

    /** Whether a host has corrupted state, in memory or in a snapshot. */
    boolean isOn(SimHost host) {
        if (!isTurned || host != victim) {
            return false;
        }
        SimProcess process = host.process();
        boolean isTouched = process != null
                && process.isAlive()
                && process.machine() instanceof SimMachine machine
                && machine.isTouched();
        return isTouched
                || host.disk().names().stream().anyMatch(name -> host.disk().contains(name, SimMachine.WRONG));
    }

    /**
     * Whether any host has corrupted state or will have it after its next command; a fault that begins now may outlast
     * that command.
     */
    public boolean isSomewhere() {
        return victim != null && (isOn(victim) || isArmed());
    }

    private boolean isArmed() {
        return !isTurned && armed != Flip.NONE && world.now() <= armedUntil;
    }

    /**
     * Whether a host's state machine has returned a wrong result that the other nodes must detect.
     *
     * @param told whether a majority of the voters is correct
     */
    boolean mustBeFound(SimHost host, boolean told) {
        SimProcess process = host.process();
        return told
                && host == victim
                && process != null
                && process.machine() instanceof SimMachine machine
                && machine.isWrong();
    }

    /** Whether a divergence was detected and this host has the corrupted state machine. */
    public boolean isSeenOn(SimHost host) {
        return isSeen && mustBeFound(host, true);
    }

    /**
     * Returns a host whose node knows that its state machine is corrupted and can't rebuild it, or null. The operator
     * has to empty that node's directory.
     */
    @Nullable
    public SimHost givenUp() {
        SimHost host = victim;
        boolean isLate = foundAt > 0 && world.now() - foundAt > GIVEN_UP;
        return host != null && isLate && mustBeFound(host, true) && host.isUp() ? host : null;
    }

    /** Whether a frame contains a chunk of a corrupted snapshot. */
    boolean wouldSpread(SimProcess sender, byte[] frame) {
        if (!isTurned || sender.host() != victim) {
            return false;
        }
        PeerMessage message;
        try {
            message = PeerCodec.decode(frame).message();
        } catch (FrameException e) {
            return false;
        }
        boolean would = message instanceof Message.InstallSnapshot piece
                && sender.host().disk().names().stream()
                        .filter(name -> SimHost.isSnapshot(name)
                                && SimHost.snapshotIndex(name)
                                        == piece.position().index())
                        .anyMatch(name -> sender.host().disk().contains(name, SimMachine.WRONG));
        isKept |= would;
        return would;
    }

    /**
     * Whether other nodes need this host's snapshot, which is corrupted and therefore not delivered. Another leader has
     * to send them a snapshot.
     */
    public boolean keepsSnapshot(SimHost host) {
        return isKept && isOn(host);
    }
}
