package dev.huck.raft.testkit.storm;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.Machine;
import dev.huck.raft.testkit.sim.SimulationResult;
import dev.huck.raft.testkit.sim.UserStateMachineSimSetup;
import dev.huck.raft.testkit.sim.profile.SimFaultKind;
import dev.huck.raft.testkit.sim.profile.SimulationRunSpec;
import dev.huck.raft.testkit.storm.program.StormProgram;
import dev.huck.runtime.logging.EngineLogger;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs your state machine on simulated clusters of one to seven nodes while processes crash, disks lose writes and
 * networks fail. Finds results that differ between nodes, state that is missing from snapshots or written in different
 * bytes, commands that no node can apply, and exceptions other than {@link dev.huck.raft.api.CommandException}.
 *
 * <p><b>Restores.</b> Whenever states are compared, a typed service or JSON machine in the heap is also restored from its snapshot.
 * The copy must have the same fields, apart from {@code transient} ones, and give the same results for the latest reads.
 *
 * <p><b>Differences between JVMs.</b> After the seeds have passed, one in ten runs again without faults. Each node then
 * has its own copy of your classes, with another clock, other identity hashes of your enums, and another order of
 * {@code Set.of} and {@code Map.of}. Libraries are not copied. Differences in the default locale, time zone and
 * character set, and in system properties, are not found. If the classes can't be copied, a line that starts with
 * {@code SKIPPED} says why. A storm with {@link #programs} needs at least two seeds for these runs.
 *
 * <p><b>Tables.</b> Each node keeps the tables of a typed service in the heap or in a simulated store on disk, and may move them when
 * it restarts.
 *
 * <p><b>State on disk.</b> A state machine that implements {@link dev.huck.raft.api.DiskState} runs with its real store
 * in temporary folders. After a crash, also within {@code restore} or {@code commit}, its node continues from a copy of
 * the folder that was taken without {@code close}. States are compared after each commit, rollback and open. The copy
 * has all that the store has written, so a missing sync is not found. Such a run takes seconds: use few seeds.
 *
 * <pre>{@code
 * @Test
 * void ticketsAreTheSameOnEveryNode() {
 *     Storm.of(TicketServer::new)
 *             .commands(random -> Command.of(random.nextInt(3) == 0 ? "last" : "ticket"))
 *             .seeds(100)
 *             .run();
 * }
 * }</pre>
 *
 * <p>A run depends only on its seed, if the state machine and the commands are deterministic. A failure names its seed,
 * and {@link #replay} repeats that run. This class is immutable; all methods except {@code run} and {@code replay}
 * return a modified copy.
 *
 * <p><b>Threading.</b> Everything runs on the calling thread, in virtual time: twenty simulated seconds take a tenth of
 * a second.
 */
public final class Storm {
    /** The virtual time for which clients send commands to nodes with reloaded classes. */
    private static final long RELOADED_RUN_MILLIS = 5_000;

    private final Supplier<? extends Machine> machines;
    /** The generator of the clients' commands; null if only programs send commands. */
    private final @Nullable Function<? super RandomGenerator, Command> commands;

    /** The factory of the client programs; null if there are no programs. */
    private final @Nullable Function<? super RandomGenerator, ? extends List<? extends StormProgram>> programs;

    private final long first;
    private final int count;
    private final int stateEvery;
    private final boolean comparesStates;
    private final Set<SimFaultKind> faults;
    private final boolean isSharded;
    private final boolean reloadsClasses;
    private final Set<String> notCompared;

    private Storm(
            Supplier<? extends Machine> machines,
            @Nullable Function<? super RandomGenerator, Command> commands,
            @Nullable Function<? super RandomGenerator, ? extends List<? extends StormProgram>> programs,
            long first,
            int count,
            int stateEvery,
            boolean comparesStates,
            Set<SimFaultKind> faults,
            boolean isSharded,
            boolean reloadsClasses,
            Set<String> notCompared) {
        this.machines = machines;
        this.commands = commands;
        this.programs = programs;
        this.first = first;
        this.count = count;
        this.stateEvery = stateEvery;
        this.comparesStates = comparesStates;
        this.faults = faults;
        this.isSharded = isSharded;
        this.reloadsClasses = reloadsClasses;
        this.notCompared = notCompared;
    }

    /**
     * Creates a storm, which is a simulation test with injected faults, for a state machine.
     *
     * @param machines creates an empty state machine
     * @return the storm; {@link #commands} or {@link #programs} must also be called
     */
    public static Storm of(Supplier<? extends Machine> machines) {
        // These kinds test only the engine, and combine faults that a user may have excluded one by one.
        Set<SimFaultKind> faults = EnumSet.complementOf(
                EnumSet.of(SimFaultKind.REPAIR_FAULT, SimFaultKind.REPLACEMENT, SimFaultKind.CHUNK_FAULT));
        return new Storm(machines, null, null, 1, 100, 16, true, faults, false, true, Set.of());
    }

    /**
     * Sets the commands that clients send.
     *
     * @param next creates a random command; must use only the given random generator
     * @return the storm
     */
    public Storm commands(Function<? super RandomGenerator, Command> next) {
        return new Storm(
                machines,
                next,
                programs,
                first,
                count,
                stateEvery,
                comparesStates,
                faults,
                isSharded,
                reloadsClasses,
                notCompared);
    }

    /**
     * Adds client programs that choose their next command from earlier replies, such as owners of locks.
     *
     * @param make creates all programs for one run; must use only the given random generator
     * @return the storm
     */
    public Storm programs(Function<? super RandomGenerator, ? extends List<? extends StormProgram>> make) {
        return new Storm(
                machines,
                commands,
                make,
                first,
                count,
                stateEvery,
                comparesStates,
                faults,
                isSharded,
                reloadsClasses,
                notCompared);
    }

    /**
     * Adds three clients of a {@linkplain dev.huck.raft.api.Client#as(Class) typed service} to the programs. Each client
     * repeats a step with a proxy of its own: {@code calls(Bank.class, (bank, random) -> bank.transfer(…))}. A read may
     * be stale, because some simulated clusters use the lowest consistency level.
     *
     * @param service the service's interface
     * @param step calls the service, and may check the results
     * @param <T> the service's interface
     * @return the storm
     */
    public <T> Storm calls(Class<T> service, ServiceCalls<T> step) {
        return programs(random -> {
            List<StormProgram> all = new ArrayList<>(programs == null ? List.of() : programs.apply(random));
            for (int client = 0; client < 3; client++) {
                all.add(new ServiceCallProgram<>(service, step, random.nextLong()));
            }
            return all;
        });
    }

    /**
     * Sets the number of runs, each with its own seed.
     *
     * @param runs at least 1; 100 by default
     * @return the storm
     */
    public Storm seeds(int runs) {
        return new Storm(
                machines,
                commands,
                programs,
                first,
                runs,
                stateEvery,
                comparesStates,
                faults,
                isSharded,
                reloadsClasses,
                notCompared);
    }

    /**
     * Sets the seed of the first run; the others use the following numbers.
     *
     * @param seed any number; 1 by default
     * @return the storm
     */
    public Storm from(long seed) {
        return new Storm(
                machines,
                commands,
                programs,
                seed,
                count,
                stateEvery,
                comparesStates,
                faults,
                isSharded,
                reloadsClasses,
                notCompared);
    }

    /**
     * Sets how often the nodes' states are compared during a run, by writing snapshots. They are always compared at the
     * end. A state on disk is compared at its commits instead.
     *
     * @param commandsBetween number of commands between comparisons; 16 by default; 0 to compare only at the end
     * @return the storm
     */
    public Storm comparingStatesEvery(int commandsBetween) {
        return new Storm(
                machines,
                commands,
                programs,
                first,
                count,
                commandsBetween,
                comparesStates,
                faults,
                isSharded,
                reloadsClasses,
                notCompared);
    }

    /**
     * Compares only results, not states. Use this for state machines whose snapshots of equal states may differ, for
     * example in the order of a hash table.
     *
     * @return the storm
     */
    public Storm comparingResultsOnly() {
        return new Storm(
                machines,
                commands,
                programs,
                first,
                count,
                stateEvery,
                false,
                faults,
                isSharded,
                reloadsClasses,
                notCompared);
    }

    /**
     * Lets some fields or reads differ between a state and a copy that was restored from its snapshot, such as a read that returns
     * the node's uptime.
     *
     * @param names the names of fields, in any of your classes, and of read commands; case is ignored
     * @return the storm
     */
    public Storm notComparing(String... names) {
        Set<String> all = new HashSet<>(notCompared);
        all.addAll(List.of(names));
        return new Storm(
                machines,
                commands,
                programs,
                first,
                count,
                stateEvery,
                comparesStates,
                faults,
                isSharded,
                reloadsClasses,
                all);
    }

    /**
     * Divides the keys among two to four {@linkplain dev.huck.raft.api.Options.Builder#shards shards}, on three to six
     * nodes. Clients use the usual port of any node, and replicas are placed, drained and rebalanced during the other
     * faults. The replicas of each shard are compared with each other. Reads are always linearizable.
     *
     * @return the storm
     * @throws IllegalStateException if the state machine has no {@link Machine#sharding}, or has its state on disk
     */
    public Storm sharded() {
        Machine sample = machines.get();
        if (sample.sharding() == null || sample.capability(DiskState.class).isPresent()) {
            throw new IllegalStateException(
                    "a sharded storm needs a state machine that implements sharding() and keeps its state in the heap");
        }
        return new Storm(
                machines,
                commands,
                programs,
                first,
                count,
                stateEvery,
                comparesStates,
                faults,
                true,
                reloadsClasses,
                notCompared);
    }

    /**
     * Omits the runs in which each node has its own copy of your classes. Use this if their static initializers must
     * not run again.
     *
     * @return the storm
     */
    public Storm withoutReloadingClasses() {
        return new Storm(
                machines,
                commands,
                programs,
                first,
                count,
                stateEvery,
                comparesStates,
                faults,
                isSharded,
                false,
                notCompared);
    }

    /**
     * Excludes some kinds of faults.
     *
     * @param kinds the names of the kinds of faults; {@code bin/huck-sim --help} lists them
     * @return the storm
     */
    public Storm without(String... kinds) {
        Set<SimFaultKind> left = EnumSet.copyOf(faults);
        for (String kind : kinds) {
            left.remove(SimFaultKind.of(kind));
        }
        return new Storm(
                machines,
                commands,
                programs,
                first,
                count,
                stateEvery,
                comparesStates,
                left,
                isSharded,
                reloadsClasses,
                notCompared);
    }

    /**
     * Injects only the given kinds of faults.
     *
     * @param kinds the names of the kinds of faults, as for {@link #without}
     * @return the storm
     */
    public Storm only(String... kinds) {
        Set<SimFaultKind> left = EnumSet.noneOf(SimFaultKind.class);
        for (String kind : kinds) {
            left.add(SimFaultKind.of(kind));
        }
        return new Storm(
                machines,
                commands,
                programs,
                first,
                count,
                stateEvery,
                comparesStates,
                left,
                isSharded,
                reloadsClasses,
                notCompared);
    }

    /**
     * Runs all seeds. The simulated nodes log nothing about the injected faults.
     *
     * @throws StormFailure at the first seed that fails
     */
    public void run() {
        List<StormProgram> started = new ArrayList<>();
        for (long seed = first; seed < first + count; seed++) {
            long current = seed;
            started.clear();
            String violation = EngineLogger.muted(() -> run(spec(current), List.of(machines), started, null))
                    .violation();
            if (violation != null) {
                throw new StormFailure(
                        seed,
                        violation + "; to see every event, call .replay(" + seed
                                + ", System.out::println) on the same storm");
            }
        }
        // A test of one seed may have made its programs for that run only, and may inspect them afterwards.
        boolean isRepeatable = count > 1 || started.stream().allMatch(ServiceCallProgram.class::isInstance);
        if (reloadsClasses && count > 0 && isRepeatable) {
            new JvmDifferenceCheck(machines, this::runWithoutFaults).run(first, 1 + (count - 1) / 10);
        }
    }

    /**
     * Runs one seed and reports every event.
     *
     * @param seed the seed
     * @param transcript receives one line per event
     */
    public void replay(long seed, Consumer<String> transcript) {
        run(spec(seed), List.of(machines), new ArrayList<>(), transcript);
    }

    private SimulationRunSpec spec(long seed) {
        return SimulationRunSpec.of(seed).withFaults(faults).withGroups(isSharded);
    }

    private @Nullable String runWithoutFaults(long seed, List<Supplier<Machine>> ofNodes) {
        SimulationRunSpec spec = spec(seed).withFaults(Set.of()).withMillis(RELOADED_RUN_MILLIS);
        return EngineLogger.muted(() -> run(spec, ofNodes, new ArrayList<>(), null))
                .violation();
    }

    /** @param started an empty list, which gets the programs of the run */
    private SimulationResult run(
            SimulationRunSpec spec,
            List<? extends Supplier<? extends Machine>> ofNodes,
            List<StormProgram> started,
            @Nullable Consumer<String> trace) {
        if (commands == null && programs == null) {
            throw new IllegalStateException("call commands(…) or programs(…) before you run a storm");
        }
        Function<RandomGenerator, List<StormProgram>> start = random -> {
            started.addAll(programs == null ? List.of() : programs.apply(random));
            return started;
        };
        try {
            return new UserStateMachineSimSetup(ofNodes, commands, start, stateEvery, comparesStates, notCompared)
                    .run(spec, trace);
        } finally {
            for (StormProgram program : started) {
                if (program instanceof ServiceCallProgram<?> calls) {
                    calls.abort();
                }
            }
        }
    }
}
