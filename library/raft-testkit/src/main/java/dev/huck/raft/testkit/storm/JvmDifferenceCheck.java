package dev.huck.raft.testkit.storm;

import static dev.huck.raft.testkit.storm.reload.JvmVariation.JDK_COLLECTIONS;

import dev.huck.raft.api.Machine;
import dev.huck.raft.testkit.check.DeterminismCheck;
import dev.huck.raft.testkit.storm.reload.JvmVariation;
import dev.huck.raft.testkit.storm.reload.ProgramReloader;
import dev.huck.raft.testkit.storm.reload.ShiftedClock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds differences that only separate JVMs would show. Each node of a simulated cluster gets its own copy of the
 * user's classes, with its own identity hashes, clock and order of {@code Set.of}. A difference is reported only if it
 * disappears when all nodes share one copy, so reloading itself never fails a correct state machine.
 */
final class JvmDifferenceCheck {
    /** Enough nodes that even an enum with two constants seldom gets the same hash order on all of them. */
    private static final int NODES = 7;

    private static final int MAX_SHOWN_CALLERS = 5;

    private final Supplier<? extends Machine> machines;
    private final Cluster cluster;

    /** Runs a simulated cluster without faults. */
    @FunctionalInterface
    interface Cluster {
        /** Returns the violation; null if there is none. */
        @Nullable
        String run(long seed, List<Supplier<Machine>> machinesOfNodes);
    }

    JvmDifferenceCheck(Supplier<? extends Machine> machines, Cluster cluster) {
        this.machines = machines;
        this.cluster = cluster;
    }

    /**
     * Runs some seeds, or prints why that is impossible.
     *
     * @throws StormFailure if the nodes differ
     */
    void run(long first, int count) {
        String obstacle;
        try {
            ProgramReloader reloader = new ProgramReloader(machines);
            obstacle = run(reloader, first, count, true);
            if (obstacle != null && run(reloader, first, count, false) == null) {
                skipped("the order of Set.of and Map.of", obstacle);
                return;
            }
            if (obstacle != null && !reloader.uncopiedFields().isEmpty()) {
                obstacle += "; these fields can't be copied, and were null: " + reloader.uncopiedFields()
                        + ". If the supplier of state machines needs one of them, create its value inside the supplier";
            }
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            obstacle = e.getClass() == ReflectiveOperationException.class ? e.getMessage() : e.toString();
        }
        if (obstacle != null) {
            skipped("the local clock and the order of hashes", obstacle);
        }
    }

    private static void skipped(String what, String why) {
        System.out.println("SKIPPED Storm's check of " + what + ", which needs reloaded classes: " + why);
    }

    /** Returns a failure that is no difference between the nodes; null if all seeds have passed. */
    private @Nullable String run(ProgramReloader reloader, long first, int count, boolean reorders)
            throws ReflectiveOperationException {
        int sameOrder = reorders ? 0 : JDK_COLLECTIONS;
        List<Supplier<Machine>> nodes = reload(reloader, node -> new JvmVariation(node, reorders ? node : sameOrder));
        for (long seed = first; seed < first + count; seed++) {
            String violation = violation(seed, nodes);
            if (violation == null) {
                continue;
            }
            if (!isDifference(violation)
                    || violation(seed, Collections.nCopies(NODES, reloader.reload(new JvmVariation(0, sameOrder))))
                            != null) {
                return violation;
            }
            throw new StormFailure(
                    seed, violation.replace(DeterminismCheck.READ_HINT, "") + "; " + cause(reloader, seed, sameOrder));
        }
        return null;
    }

    /** Repeats a run with one variation at a time. */
    private String cause(ProgramReloader reloader, long seed, int sameOrder) throws ReflectiveOperationException {
        Set<String> callers = new TreeSet<>();
        ShiftedClock.recordCallers(callers);
        boolean differsByHashes;
        try {
            differsByHashes = differs(seed, reload(reloader, node -> new JvmVariation(0, JDK_COLLECTIONS)));
        } finally {
            ShiftedClock.recordCallers(null);
        }
        if (!differsByHashes) {
            if (!callers.isEmpty()
                    && differs(seed, reload(reloader, node -> new JvmVariation(node, JDK_COLLECTIONS)))) {
                return "these nodes had different clocks, so a write depends on the local clock: use the time of its"
                        + " context. The clock was read at "
                        + String.join(
                                ", ", callers.stream().limit(MAX_SHOWN_CALLERS).toList());
            }
            if (sameOrder != JDK_COLLECTIONS && differs(seed, reload(reloader, node -> new JvmVariation(0, node)))) {
                return "these nodes iterate over Set.of and Map.of in different orders, as JVMs do: sort the elements,"
                        + " or use a List or a LinkedHashMap";
            }
        }
        return "these nodes had their own classes, as in separate JVMs, so a write depends on a static field or on"
                + " identity hashes, such as the order of a HashMap or HashSet with enum keys: use an EnumMap, a"
                + " TreeMap or a LinkedHashMap";
    }

    private static List<Supplier<Machine>> reload(ProgramReloader reloader, IntFunction<JvmVariation> variations)
            throws ReflectiveOperationException {
        List<Supplier<Machine>> nodes = new ArrayList<>();
        for (int node = 0; node < NODES; node++) {
            nodes.add(reloader.reload(variations.apply(node)));
        }
        return nodes;
    }

    private @Nullable String violation(long seed, List<Supplier<Machine>> nodes) {
        try {
            return cluster.run(seed, nodes);
        } catch (RuntimeException | LinkageError | AssertionError e) {
            return e.toString();
        }
    }

    private boolean differs(long seed, List<Supplier<Machine>> nodes) {
        String violation = violation(seed, nodes);
        return violation != null && isDifference(violation);
    }

    private static boolean isDifference(String violation) {
        return violation.startsWith(DeterminismCheck.REPLICAS_AGREE)
                || violation.contains(DeterminismCheck.OTHER_DISK_STATE);
    }
}
