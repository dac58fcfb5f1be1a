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
 * Corrupts the memory of one machine once in a run, and checks that the nodes report it correctly.
 *
 * <ul>   <li>Nobody is accused but the node with that machine, and nothing is found while no result was another one.
 * <li>The first entry with another result is named, where a node says that it is the first, and none before it
 * otherwise.   <li>Once that node has found that it stands alone, its machine gives no wrong result any more, at no
 * consistency: the       turn in which its machine hears of it is the last that may. What it answered before is not
 * taken back.   <li>In a healed cluster in which a majority of voters is right, a machine that gave another result is
 * found; it is then       right again, or empty and let in anew. </ul>
 *
 * What no result of a write has shown is not looked for. A wrong state that others get in a snapshot before it is found
 * is more than can be told, with three nodes: so that does not happen here.
 */
public final class Corruption {
    private static final long MILLI = 1_000_000L;
    /** The next command must arrive within this time, as the conditions for the corruption may not hold later. */
    private static final long ARMED = 500 * MILLI;
    /** Longer than it takes to rebuild a machine. */
    private static final long GIVEN_UP = 4_000 * MILLI;

    private final SimWorld world;
    private @Nullable SimHost victim;
    private Flip armed = Flip.NONE;
    private long armedUntil;
    private boolean isTurned;
    private boolean isKept;
    /** The first entry with a wrong result; 0 for none. */
    private long first;
    /** Whether any node has found a difference. */
    private boolean isSeen;
    /** The machine that was found to be wrong. */
    private @Nullable Object found;

    private long foundAt;
    /** The event in which that machine may have given wrong results for the last time. */
    private long lastEvent;

    Corruption(SimWorld world) {
        this.world = world;
    }

    /** Corrupts this machine at the next command that it applies, unless a machine was corrupted before. */
    public void arm(SimHost host, SimRandom random) {
        if (!isTurned) {
            victim = host;
            armed = Flip.draw(random);
            armedUntil = world.now() + ARMED;
        }
    }

    /** Called when a command is applied; returns how to corrupt the machine. */
    Flip flip(SimProcess process, long position) {
        if (!isArmed() || process.host() != victim) {
            return Flip.NONE;
        }
        isTurned = true;
        world.trace(process.host().number(), "has a bit turned at index " + (position >> 16) + ": " + armed);
        return armed;
    }

    /** A machine has returned a wrong result. */
    void wrong(SimProcess process, SimMachine machine, long position, boolean isWrite) {
        if (isWrite && first == 0) {
            first = position >> 16;
            world.trace(process.host().number(), "gives a wrong result at index " + first);
        }
        if (machine == found) {
            lastEvent = lastEvent == 0 ? world.events() : lastEvent;
            if (world.events() != lastEvent) {
                world.violated(
                        "wrong machines do not serve",
                        "n" + (process.host().number() + 1) + " has found that its machine is wrong since index "
                                + first
                                + ", and gives a wrong result of " + (isWrite ? "a write" : "a read") + " at index "
                                + (position >> 16));
            }
        }
    }

    /** A node has sent an event to its listener. */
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
            world.violated("divergence", what + ", and no machine has given another result");
        } else if (diverged.alone().isPresent() && !isAccused(wrong, diverged)) {
            world.violated("divergence", what + ", and n" + (wrong.number() + 1) + " is wrong");
        } else if (diverged.exact() ? diverged.index() != first : diverged.index() < first) {
            world.violated("divergence", what + ", and " + first + " is the first that differs");
        }
    }

    /** Whether a machine has a wrong state, in memory or in a snapshot. */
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

    /** Whether any machine has, or will with its next command: what begins now may end after that. */
    public boolean isSomewhere() {
        return victim != null && (isOn(victim) || isArmed());
    }

    private boolean isArmed() {
        return !isTurned && armed != Flip.NONE && world.now() <= armedUntil;
    }

    /**
     * Whether a machine is wrong and the others have to notice it.
     *
     * @param told whether a majority of the voters is right
     */
    boolean mustBeFound(SimHost host, boolean told) {
        SimProcess process = host.process();
        return told
                && host == victim
                && process != null
                && process.machine() instanceof SimMachine machine
                && machine.isWrong();
    }

    /** Whether a difference was found and this machine is the wrong one. */
    public boolean isSeenOn(SimHost host) {
        return isSeen && mustBeFound(host, true);
    }

    /**
     * Returns a node that knows that its machine is wrong and can't rebuild it. The operator has to empty its
     * directory.
     */
    @Nullable
    public SimHost givenUp() {
        SimHost host = victim;
        boolean isLate = foundAt > 0 && world.now() - foundAt > GIVEN_UP;
        return host != null && isLate && mustBeFound(host, true) && host.isUp() ? host : null;
    }

    /** Whether a frame contains a piece of a wrong snapshot. */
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
     * Whether other nodes need this machine's snapshot, which is wrong and therefore not delivered. Another leader has
     * to send them one.
     */
    public boolean keepsSnapshot(SimHost host) {
        return isKept && isOn(host);
    }
}
