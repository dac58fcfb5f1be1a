package dev.huck.runtime.coverage;

import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Collects the marks that one thread reaches. A simulated cluster runs on one thread, so parallel runs stay apart. */
public final class CoverageRecorder {
    /** As this is a constant, the JIT compiler removes the marks from a program that lacks the simulator. */
    private static final boolean IS_ENABLED = isPresent("dev.huck.raft.testkit.sim.Simulation");

    private static final ThreadLocal<@Nullable Set<CoverageMark>> REACHED = new ThreadLocal<>();

    private CoverageRecorder() {}

    private static boolean isPresent(String className) {
        try {
            Class.forName(className, false, CoverageRecorder.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException | LinkageError absent) {
            return false;
        }
    }

    /**
     * Does work, and returns the marks that the calling thread has reached meanwhile.
     *
     * @return no marks unless the engine's class loader has the simulator
     */
    public static Set<CoverageMark> record(Runnable work) {
        Set<CoverageMark> outer = REACHED.get();
        Set<CoverageMark> reached = EnumSet.noneOf(CoverageMark.class);
        REACHED.set(reached);
        try {
            work.run();
            return reached;
        } finally {
            REACHED.set(outer);
        }
    }

    static void add(CoverageMark mark) {
        if (IS_ENABLED) {
            Set<CoverageMark> reached = REACHED.get();
            if (reached != null) {
                reached.add(mark);
            }
        }
    }
}
