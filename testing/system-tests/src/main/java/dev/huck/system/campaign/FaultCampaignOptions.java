package dev.huck.system.campaign;

import dev.huck.harness.RepositoryPaths;
import dev.huck.simulator.cli.ResumableRunLedgerFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import picocli.CommandLine.Option;

/** The options that {@code huck-campaign} and {@code huck-crash} share, and the loop of cycles that they control. */
public final class FaultCampaignOptions {
    @Option(
            names = "--cycles",
            paramLabel = "N",
            description = "total number of faults, including those already in the ledger (default: 10)")
    private int cycles = 10;

    @Option(names = "--seed", paramLabel = "S", description = "seed of the random choices (default: 1)")
    private long seed = 1;

    @Option(
            names = "--ledger",
            paramLabel = "FILE",
            description = "record every finished cycle in this file; the same command resumes after the last one")
    private Path ledger;

    @Option(
            names = "--planted",
            paramLabel = "BUG",
            description = "plant a known bug in every node's engine, to see whether the checks find it;"
                    + " the names are those of bin/huck-sim --planted")
    private String planted;

    public long seed() {
        return seed;
    }

    /** Opens the ledger; returns null if there is none. */
    ResumableRunLedgerFile openLedger() throws IOException {
        return ledger == null ? null : ResumableRunLedgerFile.open(ledger);
    }

    /** Returns the field of a ledger line that names the planted bug, with a leading space; empty without a bug. */
    public String plantedField() {
        return planted == null ? "" : " planted=" + planted;
    }

    /** Returns {@code flags}, plus the JVM flags that load the planted bug, which is compiled below {@code folder}. */
    public String withPlantedBug(String flags, Path folder) throws IOException {
        return planted == null
                ? flags
                : flags + " "
                        + PlantedBugPatch.compileToJvmFlags(RepositoryPaths.root(), folder.resolve("planted"), planted);
    }

    /**
     * Runs the cycles that are not yet in the ledger, and prints a summary of all cycles.
     *
     * @param suffix the end of the ledger lines that belong to this campaign
     * @param open creates the runner; not called if the ledger already has all cycles
     * @return the exit code: 0 if no guarantee was violated, else 1
     */
    public <R> int runCycles(
            String suffix,
            Callable<FaultCycleRunner<R>> open,
            Function<String, R> parse,
            ToLongFunction<R> violations,
            Function<List<R>, String> summary)
            throws Exception {
        try (ResumableRunLedgerFile file = openLedger()) {
            List<R> done = new ArrayList<>();
            for (String line : file == null ? List.<String>of() : file.lines()) {
                if (line.endsWith(suffix)) {
                    done.add(parse.apply(line.substring(0, line.length() - suffix.length())));
                }
            }
            List<String> finalViolations = new ArrayList<>();
            if (done.size() < cycles) {
                ShutdownCleanup shutdown = new ShutdownCleanup();
                try (shutdown;
                        FaultCycleRunner<R> runner = open.call()) {
                    runner.start();
                    while (done.size() < cycles && runner.isHealthy()) {
                        int number = done.size() + 1;
                        R result = runner.run(number, new Random(seed ^ number * 0x9E3779B97F4A7C15L).nextLong());
                        done.add(result);
                        if (file != null) {
                            file.add(result + suffix);
                        }
                        System.out.println(result);
                    }
                    if (runner.isHealthy()) {
                        runner.changedKeys().forEach(key -> finalViolations.add("changed after its cycle: " + key));
                        finalViolations.addAll(runner.divergences());
                        finalViolations.forEach(violation -> System.out.println("  " + violation));
                    }
                }
            }
            System.out.println(summary.apply(done));
            return finalViolations.isEmpty()
                            && done.stream().mapToLong(violations).sum() == 0
                    ? 0
                    : 1;
        }
    }
}
