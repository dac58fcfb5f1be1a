package dev.huck.simulator.planted;

import dev.huck.btree.TreeFactory;
import dev.huck.common.HostPort;
import dev.huck.common.Texts;
import dev.huck.raft.api.Node;
import dev.huck.raft.core.node.RaftNode;
import dev.huck.raft.testkit.sim.Simulation;
import dev.huck.raft.testkit.sim.profile.SimulationRunSpec;
import dev.huck.runtime.node.AbstractNode;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.PrimitiveIterator;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Plants one bug after the other and runs seeds until a seed fails. The unmodified code must then pass with that seed.
 */
public final class PlantedBugRunner {
    /** After this many seeds, a bug counts as not found. */
    public static final int MAX_SEEDS = 5_000;

    private final Path home;
    private final int threads;
    private final PrintStream out;
    /** The seed to try first, by the bug's name. */
    private final Map<String, Long> known;

    /**
     * @param home the project's root folder
     * @param threads number of seeds to run in parallel
     * @param out receives a row for each bug
     */
    public PlantedBugRunner(Path home, int threads, PrintStream out) {
        this(home, threads, out, Map.of());
    }

    private PlantedBugRunner(Path home, int threads, PrintStream out, Map<String, Long> known) {
        this.home = home;
        this.threads = threads;
        this.out = out;
        this.known = known;
    }

    /**
     * Returns a faster runner: for each bug it first tries the seed from an earlier report. A change of the engine
     * changes what a seed does, so the usual search follows if that seed does not find the bug.
     *
     * @param table a table written by {@link #run}
     * @throws IOException when the table can't be read
     */
    public PlantedBugRunner withKnownSeeds(Path table) throws IOException {
        return new PlantedBugRunner(home, threads, out, PlantedBugReport.seeds(Files.readAllLines(table)));
    }

    private record FailingSeed(long seed, String violation) {}

    /**
     * Plants and searches for all bugs, or for the named ones.
     *
     * @param only the bugs' names, separated by commas; empty for all
     * @param report the file to write the table to; null for none
     * @param onlyGroups whether to skip the bugs that runs with one group reveal
     * @return whether all bugs were found and the real code passed with the same seeds
     * @throws IOException when the sources can't be read, or the table not written
     */
    public boolean run(String only, @Nullable Path report, boolean onlyGroups) throws IOException {
        FailingSeed broken = runSeed(load(Map.of()), 1);
        if (broken != null) {
            out.println("seed 1 fails even without a planted bug: " + broken.violation);
            return false;
        }
        PlantedBugReport table = new PlantedBugReport();
        boolean all = true;
        for (PlantedBug bug : only.isEmpty() ? bugs() : named(only)) {
            all &= (onlyGroups && !bug.needsGroups()) || isFound(bug, table);
            out.flush();
        }
        out.println("planted=" + table.planted() + " found=" + table.found() + " median=" + table.median());
        if (report != null) {
            Files.writeString(report, table.markdown());
        }
        return all && table.planted() > 0;
    }

    /** The engine and simulator with one bug planted. */
    @FunctionalInterface
    public interface PatchedSimulator {
        /**
         * Runs a simulation with the planted bug.
         *
         * @param trace receives a readable transcript; null for none
         * @return the same list as {@link SimulationEntryPoint#apply}
         */
        List<String> run(SimulationRunSpec spec, @Nullable Consumer<String> trace);
    }

    /**
     * Plants one bug.
     *
     * @param name the bug's name
     * @return the code with the bug
     * @throws IOException when the sources can't be read
     */
    public PatchedSimulator plant(String name) throws IOException {
        return planted(bug(name));
    }

    /**
     * Compiles the engine's classes that one bug changes.
     *
     * @param name the bug's name
     * @return class files by the classes' binary names
     * @throws IOException when the sources can't be read
     */
    public Map<String, byte[]> classes(String name) throws IOException {
        return compile(bug(name));
    }

    private List<PlantedBug> named(String names) throws IOException {
        List<PlantedBug> named = new ArrayList<>();
        for (String name : names.split(",")) {
            named.add(bug(name.strip()));
        }
        return named;
    }

    private PlantedBug bug(String name) throws IOException {
        return bugs().stream()
                .filter(bug -> bug.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no planted bug " + name));
    }

    private List<PlantedBug> bugs() throws IOException {
        return PlantedBug.all(home.resolve("testing/simulator/src/planted"));
    }

    private boolean isFound(PlantedBug bug, PlantedBugReport table) throws IOException {
        PatchedSimulator code = planted(bug);
        Long seed = known.get(bug.name());
        FailingSeed finding = seed == null ? null : runSeed(code, seed);
        if (finding == null) {
            finding = find(code, bug);
        }
        table.add(bug, finding == null ? 0 : finding.seed, finding == null ? null : finding.violation);
        if (finding == null) {
            out.println("bug=" + bug.name() + " seeds=" + MAX_SEEDS + " found=no");
            out.println("  " + bug.title());
            return false;
        }
        out.println("bug=" + bug.name() + " seeds=" + finding.seed + " found=yes");
        out.println("  " + bug.title() + " -> " + shortened(finding.violation));
        String real = new Simulation(bug.adapt(SimulationRunSpec.of(finding.seed)), null)
                .run()
                .violation();
        if (real != null) {
            out.println("  but without the bug seed " + finding.seed + " fails too: " + real);
        }
        return real == null;
    }

    private static String shortened(String text) {
        return Texts.shortened(text, 160);
    }

    private PatchedSimulator planted(PlantedBug bug) throws IOException {
        PatchedSimulator code = load(compile(bug));
        return (spec, trace) -> code.run(bug.adapt(spec), trace);
    }

    private static PatchedSimulator load(Map<String, byte[]> replaced) {
        ClassLoader loader = new PlantedBugClassLoader(replaced, PlantedBugRunner.class.getClassLoader());
        try {
            @SuppressWarnings("unchecked")
            BiFunction<String, @Nullable Consumer<String>, List<String>> test =
                    (BiFunction<String, @Nullable Consumer<String>, List<String>>)
                            loader.loadClass(SimulationEntryPoint.class.getName())
                                    .getConstructor()
                                    .newInstance();
            return (spec, trace) -> test.apply(spec.toString(), trace);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    Map<String, byte[]> compile(PlantedBug bug) throws IOException {
        List<Path> sources =
                List.of(home.resolve("raft-core/src/main/java"), home.resolve("library/raft-runtime/src/main/java"));
        return InMemoryCompiler.compile(bug.plant(sources), classPath());
    }

    private static String classPath() {
        List<String> places = new ArrayList<>();
        for (Class<?> one : List.of(
                RaftNode.class, AbstractNode.class, HostPort.class, TreeFactory.class, Node.class, Logger.class)) {
            try {
                places.add(Path.of(one.getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .toURI())
                        .toString());
            } catch (URISyntaxException e) {
                throw new IllegalStateException(e);
            }
        }
        return String.join(File.pathSeparator, places);
    }

    private static @Nullable FailingSeed runSeed(PatchedSimulator code, long seed) {
        String violation = code.run(SimulationRunSpec.of(seed), null).get(0);
        return violation.isEmpty() ? null : new FailingSeed(seed, violation);
    }

    /** Returns the first seed that fails, counted from 1. */
    private @Nullable FailingSeed find(PatchedSimulator code, PlantedBug bug) {
        PrimitiveIterator.OfLong seeds = LongStream.iterate(1, seed -> seed + 1)
                .filter(bug::isDetectableWith)
                .limit(MAX_SEEDS)
                .iterator();
        FailingSeed[] first = new FailingSeed[1];
        List<Thread> workers = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            Thread worker = new Thread(
                    () -> {
                        // Smaller seeds that are still running may fail as well; larger seeds don't matter.
                        for (long seed = next(seeds, first); seed > 0; seed = next(seeds, first)) {
                            FailingSeed finding = runSeed(code, seed);
                            if (finding != null) {
                                recordFailure(first, finding);
                            }
                        }
                    },
                    "planted-" + i);
            worker.start();
            workers.add(worker);
        }
        for (Thread worker : workers) {
            try {
                worker.join();
            } catch (InterruptedException e) {
                throw new IllegalStateException("interrupted", e);
            }
        }
        return first[0];
    }

    /** Returns the next seed to run; 0 if there is none, or a seed has already failed. */
    private static synchronized long next(PrimitiveIterator.OfLong seeds, FailingSeed[] first) {
        return first[0] == null && seeds.hasNext() ? seeds.nextLong() : 0;
    }

    private static synchronized void recordFailure(FailingSeed[] first, FailingSeed finding) {
        if (first[0] == null || finding.seed < first[0].seed) {
            first[0] = finding;
        }
    }
}
