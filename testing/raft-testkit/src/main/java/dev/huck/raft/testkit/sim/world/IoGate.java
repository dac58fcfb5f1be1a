package dev.huck.raft.testkit.sim.world;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Every I/O operation of a process passes this gate, so the process can be killed at any of them: before, during or
 * after.
 */
public final class IoGate {
    /** The point of an operation at which the process dies. */
    public enum Where {
        BEFORE,
        INSIDE,
        AFTER;

        public static Where draw(SimRandom random) {
            return switch (random.nextInt(3)) {
                case 0 -> BEFORE;
                case 1 -> INSIDE;
                default -> AFTER;
            };
        }
    }

    /** The kinds of syncs. */
    public enum Device {
        LOG,
        FILE
    }

    private final Runnable die;
    private boolean dead;
    private long operations;
    private long forces;
    private long fatalForce = -1;
    private long fatal = -1;
    private Where where = Where.BEFORE;
    /** If this was synced, the process dies before the other one is synced in the same event. Null for never. */
    private @Nullable Device fatalFirst;

    private LongSupplier event = () -> 0;
    private @Nullable Device synced;
    private long syncedIn;
    private boolean diedBetween;

    /**
     * Creates a gate.
     *
     * @param die marks the process as dead
     */
    public IoGate(Runnable die) {
        this.die = die;
    }

    /**
     * Kills the process at a later operation.
     *
     * @param count which operation from now; 1 is the next
     * @param place the point of that operation
     */
    public void arm(int count, Where place) {
        fatal = operations + count;
        where = place;
    }

    /**
     * Kills the process when something is written but not yet synced.
     *
     * @param count which sync from now; 1 is the next
     */
    public void armForce(int count) {
        fatalForce = forces + count;
    }

    /**
     * Kills the process between the two syncs of a write that needs both.
     *
     * @param first what is synced first; the other one follows in the same event
     * @param number the current event's number
     */
    public void armBetween(Device first, LongSupplier number) {
        fatalFirst = first;
        event = number;
        synced = null;
    }

    /** Cancels a planned death between two syncs. */
    public void disarmBetween() {
        fatalFirst = null;
    }

    /** Whether the process died between two syncs. Then only the second may be lost. */
    public boolean diedBetween() {
        return diedBetween;
    }

    /** Cancels a planned death. */
    public void disarm() {
        disarmBetween();
        if (!dead) {
            fatal = -1;
            fatalForce = -1;
        }
    }

    /** Makes every operation throw from now on. */
    void shut() {
        dead = true;
    }

    /**
     * Begins an operation.
     *
     * @return true if the process dies during this operation: apply a part of it, then call {@link #crash}
     */
    public boolean enter() {
        if (dead) {
            throw new SimulatedCrash();
        }
        operations++;
        if (operations != fatal || where == Where.AFTER) {
            return false;
        }
        if (where == Where.BEFORE) {
            throw crash();
        }
        return true;
    }

    /** Begins a sync. It is atomic, so dying during it is the same as dying before it. */
    void enterForce(Device device) {
        forces++;
        if (fatalFirst != null) {
            if (device != fatalFirst && synced == fatalFirst && syncedIn == event.getAsLong() && !dead) {
                diedBetween = true;
                throw crash();
            }
            synced = device;
            syncedIn = event.getAsLong();
        }
        if (enter() || forces == fatalForce) {
            throw crash();
        }
    }

    /** Ends an operation. */
    public void leave() {
        if (operations == fatal) {
            throw crash();
        }
    }

    /**
     * Kills the process.
     *
     * @return the exception to throw
     */
    public SimulatedCrash crash() {
        dead = true;
        die.run();
        return new SimulatedCrash();
    }
}
