package dev.huck.simulator.cli;

import dev.huck.raft.testkit.sim.Simulation;
import dev.huck.raft.testkit.sim.SimulationResult;
import dev.huck.raft.testkit.sim.profile.SimFaultKind;
import dev.huck.raft.testkit.sim.profile.SimulationRunSpec;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.simulator.planted.FailingRunShrinker;
import dev.huck.simulator.planted.PlantedBugRunner;
import dev.huck.simulator.planted.SimulationEntryPoint;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Command-line tool: runs simulated clusters, one per seed, and reports those that violated a guarantee. */
@Command(
        name = "huck-sim",
        mixinStandardHelpOptions = true,
        version = "huck-sim 0.1",
        sortOptions = false,
        usageHelpAutoWidth = true,
        description = {
            "Runs simulated clusters of real nodes with many kinds of faults, one cluster per seed.",
            "Exit code 0: no violation; 1: some runs violated a guarantee, or --reach failed; 2: invalid arguments."
        })
public final class HuckSim implements Callable<Integer> {
    @Option(names = "--seeds", paramLabel = "N", description = "how many seeds to run (default: 200)")
    private int seeds = 200;

    @Option(names = "--from", paramLabel = "S", description = "the first seed (default: 1)")
    private long from = 1;

    @Option(
            names = "--fresh",
            paramLabel = "N",
            description =
                    "run N seeds that were never run before, and record them in the ledger; without --ledger that is"
                            + " seeds.txt in ~/.local/state/huck, for all checkouts")
    private @Nullable Integer fresh;

    @Option(
            names = "--for",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "start no more seeds after this time, such as 2m or 1h30m")
    private @Nullable Duration time;

    @Option(names = "--seed", paramLabel = "S", description = "run only this seed")
    private @Nullable Long seed;

    @Option(
            names = "--groups",
            description =
                    "run clusters of 3 to 6 nodes with up to 5 further groups, which are created, moved and dropped")
    private boolean groups;

    @Option(
            names = "--faults",
            paramLabel = "LIST",
            description = "the kinds of faults to inject, separated by commas; all (the default), none,"
                    + " or some of those listed below; all,-crash for all but one")
    private String faults = "all";

    @Option(
            names = "--millis",
            paramLabel = "T",
            description = "inject faults for at most this long, in simulated time (default: depends on the seed)")
    private long millis;

    @Option(
            names = "--only",
            paramLabel = "LIST",
            description = "inject only these individual faults, such as crash.1,pause.3; --shrink prints" + " them")
    private @Nullable String only;

    @Option(
            names = "--reach",
            paramLabel = "MARKS",
            description =
                    "fail unless one run reaches these marks, separated by commas, and stop at the first that does."
                            + " all: fail unless each mark is reached by some run; the marks group-* count only with --groups,"
                            + " and the others only without")
    private @Nullable String reach;

    @Option(names = "--trace", description = "with --seed: print a readable transcript")
    private boolean trace;

    @Option(
            names = "--shrink",
            description =
                    "with --seed: find the smallest part of the run that still fails, or with --reach, that still reaches the marks")
    private boolean shrink;

    @Option(
            names = "--ledger",
            paramLabel = "FILE",
            description = "record progress in this file. Starts with the first seed from --from on that the file does"
                    + " not contain, so the same command continues where it stopped")
    private @Nullable Path ledger;

    @Option(
            names = "--stats",
            description = "print statistics of the runs: median, minimum and maximum, and how many reach each mark")
    private boolean stats;

    @Option(
            names = "--planted",
            arity = "0..1",
            fallbackValue = "",
            paramLabel = "BUG",
            description =
                    "test the simulator: plant known bugs, or those named (separated by commas), and check that they are found")
    private @Nullable String planted;

    @Option(
            names = "--known",
            description = "with --planted: first try the seeds listed in testing/simulator/tables/planted-bugs.md;"
                    + " if the bug is found, skip"
                    + " the others")
    private boolean known;

    @Option(
            names = "--report",
            paramLabel = "FILE",
            description = "with --planted: write the table of testing/simulator/tables/planted-bugs.md")
    private @Nullable Path report;

    @Option(
            names = "--threads",
            paramLabel = "N",
            description = "how many seeds to run in parallel (default: one per core)")
    private int threads = Runtime.getRuntime().availableProcessors();

    @Spec
    private @Nullable CommandSpec command;

    private final PrintStream out;

    HuckSim(PrintStream out) {
        this.out = out;
    }

    /**
     * Runs the command and exits.
     *
     * @param arguments see {@code --help}
     */
    public static void main(String[] arguments) {
        // Disables logging of simulated events. Must be set before the first logger is created.
        System.setProperty("slf4j.internal.verbosity", "ERROR");
        PrintStream out = new PrintStream(new BufferedOutputStream(System.out, 1 << 16), false, StandardCharsets.UTF_8);
        int code = commandLine(out).execute(arguments);
        out.flush();
        System.exit(code);
    }

    static CommandLine commandLine(PrintStream out) {
        CommandLine line = new CommandLine(new HuckSim(out));
        StringBuilder footer = new StringBuilder("%nKinds of faults:%n");
        for (SimFaultKind kind : SimFaultKind.values()) {
            footer.append(String.format(Locale.ROOT, "  %-20s%s%%n", kind.label(), kind.description()));
        }
        footer.append("%nMarks, the rare branches of the engine:%n");
        for (CoverageMark mark : CoverageMark.values()) {
            footer.append("  " + MarkReport.label(mark) + "%n      " + mark.description() + "%n");
        }
        line.getCommandSpec().usageMessage().footer(footer.toString());
        return line.setParameterExceptionHandler((error, arguments) -> printUsageError(error));
    }

    /** Omits the help, whose hundreds of lines would push the error off the screen. */
    private static int printUsageError(ParameterException error) {
        PrintWriter err = error.getCommandLine().getErr();
        err.println(error.getMessage());
        UnmatchedArgumentException.printSuggestions(error, err);
        return CommandLine.ExitCode.USAGE;
    }

    @Override
    public Integer call() throws IOException {
        SimulationRunSpec one = spec(seed == null ? from : seed);
        if (fresh != null && (isGiven("--seeds") || isGiven("--from") || seed != null || planted != null)) {
            throw usageError(
                    "--fresh chooses the seeds: it can't be combined with --seeds, --from, --seed or --planted");
        }
        if (fresh != null && (fresh < 1 || fresh > SimulationSeedLedger.MAX_FRESH_SEEDS)) {
            throw usageError("--fresh takes 1 to " + SimulationSeedLedger.MAX_FRESH_SEEDS + " seeds");
        }
        if (time != null && (seed != null || planted != null)) {
            throw usageError("--for can't be combined with --seed or --planted");
        }
        if (reach != null && planted != null) {
            throw usageError("--reach can't be combined with --planted");
        }
        // The marks are checked here, before a ledger is opened.
        if (marks().requiresAll() && shrink) {
            throw usageError("--shrink can't be combined with --reach all; name the marks that the run must keep");
        }
        if (seed != null) {
            return runOneSeed(one);
        }
        if (trace || shrink || only != null) {
            throw usageError("--trace, --shrink and --only require --seed");
        }
        return planted == null ? runSeeds() : runSeeds(planted);
    }

    private boolean isGiven(String option) {
        return command != null && command.commandLine().getParseResult().hasMatchedOption(option);
    }

    private SimulationRunSpec spec(long of) {
        try {
            SimulationRunSpec spec = SimulationRunSpec.of(of)
                    .withFaults(SimulationRunSpec.kinds(faults))
                    .withMillis(millis)
                    .withGroups(groups);
            return only == null ? spec : spec.withOnly(SimulationRunSpec.occurrences(only));
        } catch (IllegalArgumentException e) {
            throw usageError(String.valueOf(e.getMessage()));
        }
    }

    private MarkReport marks() {
        try {
            return new MarkReport(reach, groups);
        } catch (IllegalArgumentException e) {
            throw usageError(String.valueOf(e.getMessage()));
        }
    }

    private ParameterException usageError(String message) {
        if (command == null) {
            throw new IllegalStateException(message);
        }
        return new ParameterException(command.commandLine(), message);
    }

    private Integer runSeeds() throws IOException {
        if (fresh != null) {
            return fresh(ledger == null ? SimulationSeedLedger.ofUser() : ledger, fresh);
        }
        if (ledger == null) {
            return runSeeds(from, seeds, seeds, (outcomes, first, count, seconds) -> "");
        }
        try (SimulationSeedLedger seedLedger = SimulationSeedLedger.open(ledger, spec(0))) {
            return runSeeds(
                    seedLedger.next(from),
                    seeds,
                    SimulationSeedLedger.SEEDS_PER_BLOCK,
                    (outcomes, first, count, seconds) -> {
                        seedLedger.add(outcomes, first, count, seconds);
                        return "ledger: " + seedLedger.summary();
                    });
        }
    }

    /** Opens the ledger only briefly, because other processes may write to it too. */
    private Integer fresh(Path file, int count) throws IOException {
        long start;
        try (SimulationSeedLedger seedLedger = SimulationSeedLedger.await(file, spec(0))) {
            start = seedLedger.fresh(new SecureRandom());
        }
        return runSeeds(start, count, SimulationSeedLedger.SEEDS_PER_BLOCK, (outcomes, first, ran, seconds) -> {
            try (SimulationSeedLedger seedLedger = SimulationSeedLedger.await(file, spec(0))) {
                seedLedger.add(outcomes, first, ran, seconds);
                return "ledger: " + seedLedger.summary() + ", in " + file;
            }
        });
    }

    /** Records the outcomes of some seeds and returns a summary of the seed ledger. */
    private interface LedgerRecorder {
        String add(SimulationSeedResults outcomes, long first, int count, double seconds) throws IOException;
    }

    private Integer runSeeds(long first, int most, int block, LedgerRecorder notes) throws IOException {
        long begin = System.nanoTime();
        MarkReport marks = marks();
        AtomicBoolean isReached = new AtomicBoolean();
        BooleanSupplier isOver = () -> isReached.get() || (time != null && System.nanoTime() - begin >= time.toNanos());
        ParallelSeedRunner runner = new ParallelSeedRunner(this::spec, threads, isOver, (outcome, ran, violations) -> {
            isReached.compareAndSet(false, marks.isReachedBy(outcome.marks()));
            progress(ran, violations);
        });
        SimulationSeedResults outcomes = new SimulationSeedResults(first, most);
        String noted = "";
        int done = 0;
        while (done < most && !isOver.getAsBoolean()) {
            long started = System.nanoTime();
            int ran = runner.run(outcomes, first + done, Math.min(block, most - done));
            noted = notes.add(outcomes, first + done, ran, (System.nanoTime() - started) / 1e9);
            done += ran;
        }
        SimulationSeedResults all = outcomes.part(first, done);
        report(all, begin);
        if (!noted.isEmpty()) {
            out.println(noted);
        }
        return finish(all, marks, begin);
    }

    private void report(SimulationSeedResults outcomes, long begin) {
        for (long at = outcomes.from(); at < outcomes.from() + outcomes.count(); at++) {
            String violation = outcomes.get(at).violation();
            if (violation != null) {
                out.println("seed " + at + ": " + violation);
                out.println("  replay it: bin/huck-sim " + spec(at) + " --trace");
            }
        }
        outcomes.counts().forEach((name, count) -> out.println(String.format(Locale.ROOT, "%-36s %9d", name, count)));
        if (stats && outcomes.count() > 0) {
            outcomes.describe(out, (System.nanoTime() - begin) / 1e9, threads);
            MarkReport.describe(out, outcomes);
        }
    }

    private int finish(SimulationSeedResults outcomes, MarkReport marks, long begin) {
        boolean isReached = marks.print(out, outcomes);
        out.println(String.format(
                Locale.ROOT,
                "seeds=%d from=%d violations=%d events=%d seconds=%.1f hash=%016x",
                outcomes.count(),
                outcomes.from(),
                outcomes.violations(),
                outcomes.events(),
                (System.nanoTime() - begin) / 1e9,
                outcomes.hash()));
        return outcomes.violations() == 0 && isReached ? 0 : 1;
    }

    private Integer runSeeds(String bug) throws IOException {
        PlantedBugRunner run = plantedRun();
        if (known && report != null) {
            throw usageError("--report lists the first seed that finds each bug, so it can't be combined with --known");
        }
        return (known ? run.withKnownSeeds(home().resolve("testing/simulator/tables/planted-bugs.md")) : run)
                        .run(bug, report, groups)
                ? 0
                : 1;
    }

    private PlantedBugRunner plantedRun() {
        return new PlantedBugRunner(home(), threads, out);
    }

    private static Path home() {
        return Path.of(System.getProperty("huck.home", "."));
    }

    private Integer runOneSeed(SimulationRunSpec spec) throws IOException {
        MarkReport marks = marks();
        if (shrink && reach != null) {
            return shrinkToMarks(spec, marks);
        }
        PlantedBugRunner.PatchedSimulator code = planted == null
                ? (which, lines) -> new SimulationEntryPoint().apply(which.toString(), lines)
                : plantedRun().plant(planted);
        if (shrink) {
            return shrink(spec, which -> code.run(which, null));
        }
        if (planted != null) {
            String violation = code.run(spec, trace ? out::println : null).get(0);
            out.println("bug=" + planted + " " + spec + " violation=" + (violation.isEmpty() ? "none" : violation));
            return violation.isEmpty() ? 0 : 1;
        }
        long begin = System.nanoTime();
        SimulationSeedResults outcomes = new SimulationSeedResults(spec.seed(), 1);
        outcomes.put(spec.seed(), new Simulation(spec, trace ? out::println : null).run());
        report(outcomes, begin);
        return finish(outcomes, marks, begin);
    }

    private Integer shrink(SimulationRunSpec spec, Function<SimulationRunSpec, List<String>> code) {
        FailingRunShrinker shrinker;
        try {
            shrinker = new FailingRunShrinker(spec, code, smaller -> System.err.println("  fails: " + smaller));
        } catch (IllegalArgumentException e) {
            out.println(e.getMessage());
            return 0;
        }
        SimulationRunSpec smallest = shrinker.shrink();
        out.println("after " + shrinker.runs() + " runs: " + shrinker.violation());
        out.println(smallest);
        out.println("  replay it: bin/huck-sim " + (planted == null ? "" : "--planted=" + planted + " ") + smallest
                + " --trace");
        return 1;
    }

    /** The shrinker keeps what "fails", which here is a run that reaches the marks and violates nothing. */
    private Integer shrinkToMarks(SimulationRunSpec spec, MarkReport marks) {
        Function<SimulationRunSpec, List<String>> code = which -> {
            Simulation simulation = new Simulation(which, null);
            SimulationResult outcome = simulation.run();
            List<String> answer = new ArrayList<>(simulation.injectedFaults());
            answer.add(0, outcome.violation() == null && marks.isReachedBy(outcome.marks()) ? "reached" : "");
            return answer;
        };
        FailingRunShrinker shrinker;
        try {
            shrinker = new FailingRunShrinker(spec, code, smaller -> System.err.println("  reaches: " + smaller));
        } catch (IllegalArgumentException e) {
            out.println("the run " + spec + " does not reach " + reach + ", or violates a guarantee");
            return 1;
        }
        out.println(shrinker.shrink() + " --reach " + reach);
        return 0;
    }

    /** Parses times such as {@code 1h30m}. */
    static final class TimeConverter implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            try {
                return Duration.parse("PT" + text);
            } catch (DateTimeParseException e) {
                throw new TypeConversionException("'" + text + "' is not a time such as 90s, 2m or 1h30m");
            }
        }
    }

    private static void progress(int done, int violations) {
        if (done % 500 == 0) {
            System.err.println("  " + done + " seeds, " + violations + " violations");
        }
    }
}
