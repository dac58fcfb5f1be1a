package dev.huck.system.crash;

import dev.huck.harness.NodeProcess;
import dev.huck.harness.RepositoryPaths;
import dev.huck.harness.RequiredPrograms;
import dev.huck.raft.api.Durability;
import dev.huck.system.campaign.FaultCampaignOptions;
import dev.huck.system.campaign.FaultCycleRunner;
import dev.huck.system.campaign.ShutdownCleanup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code huck-crash} program: repeatedly injects power failures and disk faults, and reports the lost writes. */
@Command(
        name = "huck-crash",
        mixinStandardHelpOptions = true,
        version = "huck-crash 0.1",
        sortOptions = false,
        usageHelpAutoWidth = true,
        description = {
            "Runs a cluster of real processes, each on a small disk of its own, and repeatedly injects crashes"
                    + " or disk faults while clients write and read.",
            "Exit code 0: all guarantees held; 1: a guarantee was violated; 2: wrong usage."
        })
final class HuckCrash implements Callable<Integer> {
    /** The segment size; small enough that the log rolls over within one cycle. */
    private static final long SEGMENT_BYTES = 2L << 20;

    private static final List<String> SEGMENT_PROPERTIES =
            List.of("huck.log.segment.bytes", "huck.log.chronicle.segment-bytes");

    @Option(
            names = "--campaign",
            paramLabel = "NAME",
            description = "a campaign from the list below, or a comma-separated list to run in rotation"
                    + " (default: power-all)")
    private String campaign = "power-all";

    @Option(
            names = "--backend",
            paramLabel = "NAME",
            description = "log store: segment, lmdb, chronicle (default: segment)")
    private Backend backend = Backend.SEGMENT;

    @Option(names = "--durability", paramLabel = "LEVEL", description = "high, medium, low (default: high)")
    private Durability durability = Durability.HIGH;

    @Option(names = "--nodes", paramLabel = "N", description = "number of nodes (default: depends on the campaign)")
    private int nodes;

    @Option(
            names = "--load",
            paramLabel = "MS",
            description =
                    "how long clients write before each fault, in milliseconds (default: 500; 2500 if writes may be"
                            + " lost, to measure the loss)")
    private int load = -1;

    @Option(
            names = "--patience",
            paramLabel = "S",
            description = "timeout for a start, an election or a repair, in seconds (default: 60); raise it on a"
                    + " busy machine")
    private int timeoutSeconds = 60;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "folder for the disk images and for histories with violations"
                    + " (default: testing/system-tests/target/campaign/crash)")
    private Path folder = RepositoryPaths.root().resolve("testing/system-tests/target/campaign/crash");

    @Mixin
    private final FaultCampaignOptions options = new FaultCampaignOptions();

    @Spec
    private CommandLine.Model.CommandSpec command;

    private enum Backend {
        SEGMENT,
        LMDB,
        CHRONICLE
    }

    /** Returns the enum constant as the nodes' options spell it. */
    private static String name(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    public static void main(String[] arguments) {
        System.exit(commandLine().execute(arguments));
    }

    static CommandLine commandLine() {
        CommandLine line = new CommandLine(new HuckCrash()).setCaseInsensitiveEnumValuesAllowed(true);
        StringBuilder kinds = new StringBuilder("%nCampaigns:%n");
        for (CrashKind kind : CrashKind.values()) {
            kinds.append(String.format(Locale.ROOT, "  %-18s%s%%n", kind.label(), kind.description()));
        }
        line.getCommandSpec().usageMessage().footer(kinds.toString());
        return line;
    }

    @Override
    public Integer call() throws Exception {
        List<CrashKind> kinds;
        try {
            kinds = CrashKind.parse(campaign);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(command.commandLine(), e.getMessage());
        }
        System.setProperty("huck.patience.seconds", "" + timeoutSeconds);
        String missing = unavailableReason(kinds);
        if (missing != null) {
            System.out.println("SKIPPED " + campaign + ": " + missing);
            return 0;
        }
        return run(kinds);
    }

    /** Returns why this machine cannot run the given campaigns; null if it can. */
    static String unavailableReason(List<CrashKind> kinds) {
        if (!kinds.get(0).hasNodes()) {
            return null;
        }
        if (!"root".equals(System.getProperty("user.name"))) {
            return "only root may mount disks";
        }
        List<String> programs = new ArrayList<>(List.of("mkfs.ext4", "mount", "umount", "losetup"));
        if (kinds.contains(CrashKind.SYNC_FAILURE)) {
            programs.add("strace");
        }
        for (String program : programs) {
            if (!RequiredPrograms.exists(program)) {
                return program + " is not on the path";
            }
        }
        return Files.exists(Path.of("/dev/loop-control")) ? null : "there are no loop devices";
    }

    private int run(List<CrashKind> kinds) throws Exception {
        boolean high = durability == Durability.HIGH;
        boolean clustered = kinds.get(0).hasNodes();
        int size = nodes > 0
                ? nodes
                : kinds.stream().mapToInt(CrashKind::nodes).max().orElseThrow();
        int millis = load >= 0 ? load : !high && kinds.contains(CrashKind.POWER_ALL) ? 2500 : 500;
        String suffix = " of=" + campaign + " backend=" + name(backend) + " durability=" + name(durability)
                + options.plantedField()
                + (clustered ? " nodes=" + size + " load-ms=" + millis : "") + " campaign-seed=" + options.seed();
        return options.runCycles(
                suffix,
                () -> {
                    clear(clustered);
                    return clustered ? cluster(kinds, size, millis) : store(kinds.get(0));
                },
                CrashCycleMetrics::parse,
                cycle -> cycle.get(CrashCycleMetrics.VIOLATIONS),
                done -> CrashCycleMetrics.summary(done) + suffix);
    }

    /**
     * Deletes the leftovers of earlier runs in this folder and, if this run needs disks, their orphaned mounts
     * anywhere.
     */
    private void clear(boolean needsDisks) throws IOException {
        Files.createDirectories(folder);
        if (needsDisks && unavailableReason(List.of(CrashKind.POWER_ALL)) == null) {
            OrphanedLoopDeviceCleaner.unmountAll();
        }
        ShutdownCleanup.deleteRunFolder(folder.resolve("nodes"));
        ShutdownCleanup.deleteRunFolder(folder.resolve("store"));
        ShutdownCleanup.deleteRunFolder(folder.resolve("planted"));
        deleteImages();
    }

    private FaultCycleRunner<CrashCycleMetrics> cluster(List<CrashKind> kinds, int size, int millis) throws Exception {
        String jvm = options.withPlantedBug(
                NodeProcess.FAST_START_JVM_FLAGS + " " + String.join(" ", smallSegments()), folder);
        PowerFailureCluster cluster = new PowerFailureCluster(
                folder.toAbsolutePath(),
                jvm,
                List.of(
                        "--backend",
                        name(backend),
                        "--durability",
                        name(durability),
                        "--consistency",
                        "high",
                        "--follower-reads",
                        "--check-invariants",
                        // Timeouts that suit a busy machine: spurious elections cost more time than long timeouts.
                        "--heartbeat",
                        "200ms",
                        "--election-timeout-min",
                        "1s",
                        "--election-timeout-max",
                        "2s",
                        // Causes several snapshots and log compactions in each cycle.
                        "--snapshot-every",
                        "64kb",
                        "--log-tail",
                        "16kb"));
        return new ClusterCrashRunner(kinds, durability, size, millis, folder, cluster);
    }

    private static List<String> smallSegments() {
        return SEGMENT_PROPERTIES.stream()
                .map(property -> "-D" + property + "=" + SEGMENT_BYTES)
                .toList();
    }

    private FaultCycleRunner<CrashCycleMetrics> store(CrashKind kind) throws Exception {
        Path log = folder.resolve("store");
        Files.createDirectories(log);
        List<String> flags = LogStoreProcesses.fastStartFlags(folder, name(backend));
        if (kind == CrashKind.REOPEN) {
            return new LogStoreReopenRunner(name(backend), durability, log, flags);
        }
        SEGMENT_PROPERTIES.forEach(property -> System.setProperty(property, "" + SEGMENT_BYTES));
        flags.addAll(smallSegments());
        return new LogStoreKillRunner(name(backend), durability, log, flags);
    }

    private void deleteImages() throws IOException {
        try (var files = Files.newDirectoryStream(folder, "huck-crash-*")) {
            for (Path file : files) {
                if (OrphanedLoopDeviceCleaner.isOrphaned(file)) {
                    ShutdownCleanup.deleteRunFolder(file);
                }
            }
        }
    }
}
