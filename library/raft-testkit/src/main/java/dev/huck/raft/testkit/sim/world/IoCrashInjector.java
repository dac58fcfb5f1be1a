package dev.huck.raft.testkit.sim.world;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Every I/O operation of a simulated process reports to this object, so that the process can be killed before, during
 * or after any operation.
 */
public final class IoCrashInjector {
    /** The point of an operation at which the process dies. */
    public enum CrashPoint {
        BEFORE,
        INSIDE,
        AFTER;

        public static CrashPoint draw(SimRandom random) {
            return switch (random.nextInt(3)) {
                case 0 -> BEFORE;
                case 1 -> INSIDE;
                default -> AFTER;
            };
        }
    }

    /** The target of a sync: the log or a file. */
    public enum SyncTarget {
        LOG,
        FILE
    }

    private final Runnable die;
    private boolean dead;
    private long operations;
    private long forces;
    private long fatalForce = -1;
    private long fatal = -1;
    private CrashPoint where = CrashPoint.BEFORE;
    /**
     * The process dies if it syncs this target and then, in the same event, is about to sync the other target. Null for
     * never.
     */
    private @Nullable SyncTarget fatalFirst;

    private LongSupplier event = () -> 0;
    private @Nullable SyncTarget synced;
    private long syncedIn;
    private boolean diedBetween;

    /**
     * @param die marks the process as dead
     */
    public IoCrashInjector(Runnable die) {
        this.die = die;
    }

    /**
     * Schedules a crash at a later I/O operation.
     *
     * @param count the number of the operation, counted from now; 1 is the next
     * @param place the point within that operation
     */
    public void arm(int count, CrashPoint place) {
        fatal = operations + count;
        where = place;
    }

    /**
     * Schedules a crash just before a later sync, when data is written but not yet synced.
     *
     * @param count the number of the sync, counted from now; 1 is the next
     */
    public void armForce(int count) {
        fatalForce = forces + count;
    }

    /**
     * Schedules a crash between the two syncs of a write that syncs both the log and a file.
     *
     * @param first the target that is synced first; the other target follows in the same event
     * @param number the current event's number
     */
    public void armBetween(SyncTarget first, LongSupplier number) {
        fatalFirst = first;
        event = number;
        synced = null;
    }

    /** Cancels a scheduled crash between two syncs. */
    public void disarmBetween() {
        fatalFirst = null;
    }

    /** Whether the process died between two syncs. In that case only the data of the second sync may be lost. */
    public boolean diedBetween() {
        return diedBetween;
    }

    /** Cancels all scheduled crashes. */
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
     * Marks the start of an I/O operation.
     *
     * @return true if the process dies during this operation: apply a part of it, then call {@link #crash}
     */
    public boolean enter() {
        if (dead) {
            throw new SimulatedCrash();
        }
        operations++;
        if (operations != fatal || where == CrashPoint.AFTER) {
            return false;
        }
        if (where == CrashPoint.BEFORE) {
            throw crash();
        }
        return true;
    }

    /** Marks the start of a sync. A sync is atomic, so a crash during it is the same as a crash before it. */
    void enterForce(SyncTarget device) {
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

    /** Marks the end of an I/O operation, at which the process may crash. */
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
