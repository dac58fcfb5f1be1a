package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.testkit.sim.profile.SimFaultKind;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.world.DiskFaultState;
import dev.huck.raft.testkit.sim.world.IoCrashInjector;
import dev.huck.raft.testkit.sim.world.SimIoModel;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Decides the duration and the failures of a process's I/O operations, depending on the state of its host's disk. */
final class HostIoModel implements SimIoModel {
    private static final long MICRO = 1_000L;
    /** A duration that is longer than any run. */
    private static final long FOREVER_NANOS = 86_400_000_000L * MICRO;

    private final SimWorld world;
    private final SimProcess process;
    private final SimulationRunProfile profile;
    private final SimRandom random;
    private final BooleanSupplier calm;
    private final LongUnaryOperator untilCalm;

    /**
     * @param random the random generator shared by all disks
     * @param calm whether faults have ended
     * @param untilCalm caps a duration so that it ends with the faults
     */
    HostIoModel(
            SimWorld world,
            SimProcess process,
            SimulationRunProfile profile,
            SimRandom random,
            BooleanSupplier calm,
            LongUnaryOperator untilCalm) {
        this.world = world;
        this.process = process;
        this.profile = profile;
        this.random = random;
        this.calm = calm;
        this.untilCalm = untilCalm;
    }

    @Override
    public void spend(boolean force) {
        long time = 2 * MICRO;
        if (force) {
            time = 20 * MICRO + random.exponential(profile.syncNanos);
        }
        world.spend(time);
    }

    @Override
    public long stall(String thread) {
        DiskFaultState trouble = process.host().diskFaults();
        if (trouble.isStuck() && isOnDisk(thread)) {
            return FOREVER_NANOS;
        }
        long stalled = process.stallNanos(thread);
        if (stalled > 0) {
            return stalled;
        }
        if (calm.getAsBoolean()) {
            return 0;
        }
        if (isOnDisk(thread)) {
            long slow = profile.happens(random, SimFaultKind.SLOW_DISK) ? random.exponential(1_000_000 * MICRO) : 0;
            return untilCalm.applyAsLong(slow + trouble.takeHang());
        }
        boolean isSlow = (thread.equals("machine") || thread.startsWith("group-machine"))
                && profile.happens(random, SimFaultKind.SLOW_MACHINE);
        return isSlow ? untilCalm.applyAsLong(random.exponential(500_000 * MICRO)) : 0;
    }

    private static boolean isOnDisk(String thread) {
        return switch (thread) {
            case "log", "files", "snapshots" -> true;
            default ->
                thread.equals("replicas")
                        || thread.startsWith("group-log")
                        || thread.startsWith("group-files")
                        || thread.startsWith("group-snapshots");
        };
    }

    @Override
    public @Nullable IOException changeFails() {
        return recordFailure(process.host().diskFaults().change(world.now()));
    }

    @Override
    public @Nullable IOException syncFails(IoCrashInjector.SyncTarget device) {
        if (device == IoCrashInjector.SyncTarget.LOG && process.node() == null) {
            return null; // No sync of the log fails during a start, after which the log is rewritten.
        }
        return recordFailure(process.host().diskFaults().sync(device));
    }

    private @Nullable IOException recordFailure(@Nullable IOException failure) {
        if (failure != null) {
            process.markDiskFailed();
            world.trace(process.host().number(), "has a disk that fails: " + failure.getMessage());
        }
        return failure;
    }
}
