package dev.huck.system.campaign;

import dev.huck.harness.RepositoryPaths;
import dev.huck.simulator.cli.ResumableRunLedgerFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options of {@code huck-campaign --mix}, and the loop over the seeds that they control. */
final class MixOptions {
    private static final String TIMEOUT_PROPERTY = "huck.patience.seconds";

    @Option(
            names = "--mix",
            description = "let each seed, from --seed on, draw its own cluster, followers, backups, sizes and faults")
    private boolean chosen;

    @Option(
            names = "--runs",
            paramLabel = "N",
            description = "with --mix: the number of seeds, including those already in the ledger"
                    + " (default: 1, or no limit with --for)")
    private Integer runs;

    @Option(
            names = "--for",
            paramLabel = "TIME",
            description = "with --mix: begin no further seed after this time, such as 90s or 2h")
    private String time;

    @Option(
            names = "--servers",
            paramLabel = "DIR",
            description = "with --mix: run the programs of this built checkout (default: this one)")
    private Path servers;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "with --mix: how long to wait for any condition (default: 120)")
    private int timeoutSeconds = 120;

    private Duration limit;

    boolean isChosen() {
        return chosen;
    }

    /** Refuses the options that would have no effect, and values that make no sense. */
    void refuseUnfitOptions(CommandLine line) {
        List<String> unfit = chosen
                ? List.of("--nodes", "--groups", "--shards", "--engine", "--backend", "--cycles", "--planted")
                : List.of("--runs", "--for", "--servers", "--timeout");
        for (String name : unfit) {
            if (line.getParseResult().hasMatchedOption(name)) {
                throw new ParameterException(line, name + (chosen ? " does not go with --mix" : " needs --mix"));
            }
        }
        if ((runs != null && runs < 1) || timeoutSeconds < 1) {
            throw new ParameterException(line, "--runs and --timeout must be positive");
        }
        if (servers != null && !Files.isDirectory(servers.resolve(MixCluster.CLONE_JARS))) {
            throw new ParameterException(
                    line, "--servers: " + servers + " is no built checkout; run mvn package there");
        }
        try {
            limit = time == null ? null : Duration.parse("PT" + time);
        } catch (DateTimeParseException e) {
            throw new ParameterException(line, "--for: '" + time + "' is not a time such as 90s, 2m or 1h30m");
        }
    }

    /** Runs the seeds that are not yet in the ledger, and returns the exit code: 1 if any seed has failed, else 0. */
    int run(FaultCampaignOptions options, Set<CampaignFaultKind> kinds, Path folder) throws Exception {
        // The harness reads this property at its first wait.
        System.setProperty(TIMEOUT_PROPERTY, "" + timeoutSeconds);
        Path checkout = servers == null ? RepositoryPaths.root() : servers.toAbsolutePath();
        long count = runs != null ? runs : limit == null ? 1 : Long.MAX_VALUE;
        long begin = System.nanoTime();
        List<Long> failed = new ArrayList<>();
        long done = 0;
        ShutdownCleanup shutdown = new ShutdownCleanup();
        try (shutdown;
                ResumableRunLedgerFile ledger = options.openLedger()) {
            for (; done < count && (limit == null || System.nanoTime() - begin < limit.toNanos()); done++) {
                Mix mix = Mix.draw(options.seed() + done, kinds);
                String start =
                        "seed=" + mix.seed() + " " + mix + (servers == null ? "" : " servers=" + checkout) + " result=";
                String line = (ledger == null ? List.<String>of() : ledger.lines())
                        .stream()
                                .filter(each -> each.startsWith(start))
                                .findFirst()
                                .orElse(null);
                if (line == null) {
                    line = runSeed(mix, start, checkout, folder.toAbsolutePath().resolve("seed-" + mix.seed()));
                    if (ledger != null) {
                        ledger.add(line);
                    }
                }
                if (!line.startsWith(start + "passed")) {
                    failed.add(mix.seed());
                }
            }
        }
        System.out.println("runs=" + done + " failed=" + failed.size() + (failed.isEmpty() ? "" : " seeds=" + failed));
        return failed.isEmpty() ? 0 : 1;
    }

    /** Runs one seed, prints the outcome, and returns the line for the ledger. */
    private static String runSeed(Mix mix, String start, Path checkout, Path folder) throws Exception {
        long begin = System.nanoTime();
        List<String> violations = MixRun.run(mix, checkout, folder);
        String line = start + (violations.isEmpty() ? "passed" : "FAILED") + " seconds="
                + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begin);
        System.out.println(line);
        if (violations.isEmpty()) {
            ShutdownCleanup.deleteRunFolder(folder);
        } else {
            violations.forEach(violation -> System.out.println("  " + violation));
            System.out.println("  logs: " + folder);
        }
        return line;
    }
}
