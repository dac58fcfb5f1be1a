package dev.huck.system.campaign;

import dev.huck.harness.NodeProcess;
import dev.huck.harness.RepositoryPaths;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The {@code huck-campaign} program: injects faults into a cluster of real processes and checks the clients' history.
 */
@Command(
        name = "huck-campaign",
        mixinStandardHelpOptions = true,
        version = "huck-campaign 0.1",
        sortOptions = false,
        usageHelpAutoWidth = true,
        description = {
            "Injects one fault after another into a cluster of real processes while clients write and read.",
            "Exit code 0: all guarantees held; 1: a guarantee was violated; 2: wrong usage."
        })
final class HuckCampaign implements Callable<Integer> {
    /** The clone's default range of election timeouts, which the summary prints. */
    static final String ELECTION_TIMEOUT = "600ms..1200ms";

    @Option(names = "--nodes", paramLabel = "N", description = "number of nodes (default: 5)")
    private int nodes = 5;

    @Option(
            names = "--groups",
            paramLabel = "N",
            description = "spread the clients over this many groups, and keep moving their replicas (default: none)")
    private int groups;

    @Option(
            names = "--shards",
            paramLabel = "N",
            description = "start the nodes with this many shards, and keep moving their replicas (default: none)")
    private int shards;

    @Option(
            names = "--faults",
            paramLabel = "LIST",
            description = "comma-separated kinds of faults from the list below, or all (the default)")
    private String faults = "all";

    @Option(names = "--failover", description = "same as --faults kill-leader")
    private boolean failover;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "folder for the nodes' data and for histories with violations"
                    + " (default: testing/system-tests/target/campaign/run)")
    private Path folder = RepositoryPaths.root().resolve("testing/system-tests/target/campaign/run");

    @Option(
            names = "--engine",
            paramLabel = "NAME",
            description = "replication engine: raft (the default), or an engine whose jars are in HUCK_JARS")
    private String engine = "raft";

    @Option(
            names = "--backend",
            paramLabel = "NAME",
            description = "log store of the engine raft: segment (the default), lmdb or chronicle")
    private String backend = "segment";

    @Option(names = "--check", paramLabel = "FILE", description = "only check a saved history again")
    private Path check;

    @Mixin
    private final FaultCampaignOptions options = new FaultCampaignOptions();

    @Mixin
    private final MixOptions mix = new MixOptions();

    @Spec
    private CommandLine.Model.CommandSpec command;

    public static void main(String[] arguments) {
        System.exit(commandLine().execute(arguments));
    }

    static CommandLine commandLine() {
        CommandLine line = new CommandLine(new HuckCampaign());
        StringBuilder kinds = new StringBuilder("%nKinds of faults:%n");
        for (CampaignFaultKind kind : CampaignFaultKind.values()) {
            if (kind == CampaignFaultKind.WRONG_CLOCK) {
                kinds.append("Only with --mix:%n");
            }
            kinds.append(String.format(Locale.ROOT, "  %-22s%s%%n", kind.label(), kind.description()));
        }
        line.getCommandSpec().usageMessage().footer(kinds.toString());
        return line;
    }

    @Override
    public Integer call() throws Exception {
        if (check != null) {
            List<String> violations =
                    HistoryChecker.check(OperationHistory.read(check)).violations();
            violations.forEach(System.out::println);
            System.out.println("violations=" + violations.size());
            return violations.isEmpty() ? 0 : 1;
        }
        mix.refuseUnfitOptions(command.commandLine());
        if (mix.isChosen()) {
            return mix.run(options, kinds(), folder);
        }
        if (!List.of("segment", "lmdb", "chronicle").contains(backend)) {
            throw new ParameterException(
                    command.commandLine(), "--backend is segment, lmdb or chronicle, not '" + backend + "'");
        }
        if (groups < 0
                || shards < 0
                || (groups > 0 && shards > 0)
                || (layout().hasManyGroups() && nodes <= DataLayout.REPLICAS)) {
            throw new ParameterException(
                    command.commandLine(),
                    "give either --groups or --shards a positive number, with --nodes 4 or more, so that replicas can move");
        }
        Set<CampaignFaultKind> kinds = kinds();
        if (kinds.removeIf(CampaignFaultKind::needsMix) && !faults.equals("all")) {
            throw new ParameterException(command.commandLine(), "the faults from wrong-clock on need --mix");
        }
        if (layout().hasManyGroups() && kinds.removeIf(CampaignFaultKind::removesNode) && !faults.equals("all")) {
            throw new ParameterException(
                    command.commandLine(),
                    "a node with replicas can't be removed: leave out the faults add, replace and kill-during-replace");
        }
        if (layout().hasManyGroups() && nodes > 5 && kinds.remove(CampaignFaultKind.DEMOTE) && !faults.equals("all")) {
            throw new ParameterException(
                    command.commandLine(),
                    "with groups, more than five nodes choose their voters themselves: leave out the fault demote");
        }
        PartitionableNetwork network = null;
        if (kinds.stream().anyMatch(CampaignFaultKind::isPartition)) {
            String missing = NamespaceNetwork.unavailableReason();
            if (missing == null) {
                network = NamespaceNetwork.open();
            } else {
                System.out.println("SKIPPED partitions: " + missing);
                kinds.removeIf(CampaignFaultKind::isPartition);
            }
        }
        if (kinds.isEmpty()) {
            return 0;
        }
        return run(kinds, network == null ? PartitionableNetwork.loopback() : network);
    }

    private DataLayout layout() {
        return new DataLayout(groups, shards);
    }

    private Set<CampaignFaultKind> kinds() {
        try {
            return failover ? EnumSet.of(CampaignFaultKind.KILL_LEADER) : CampaignFaultKind.parse(faults);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(command.commandLine(), e.getMessage());
        }
    }

    private int run(Set<CampaignFaultKind> kinds, PartitionableNetwork network) throws Exception {
        // Ledger lines without a backend field are from runs on LMDB.
        String store = backend.equals("lmdb") ? "" : " backend=" + backend;
        String suffix =
                " of=" + CampaignFaultKind.labels(kinds) + " nodes=" + nodes + " campaign-seed=" + options.seed()
                        + (engine.equals("raft") ? store : " engine=" + engine)
                        + layout().ledgerField()
                        + options.plantedField();
        return options.runCycles(
                suffix,
                () -> open(kinds, network),
                FaultCycleResult::parse,
                FaultCycleResult::violations,
                done -> FaultCampaignSummary.of(done, ELECTION_TIMEOUT));
    }

    private FaultCampaign open(Set<CampaignFaultKind> kinds, PartitionableNetwork network) throws IOException {
        ShutdownCleanup.deleteRunFolder(folder.resolve("nodes"));
        ShutdownCleanup.deleteRunFolder(folder.resolve("planted"));
        String jvm = options.withPlantedBug(NodeProcess.FAST_START_JVM_FLAGS, folder);
        return new FaultCampaign(options.seed(), nodes, layout(), kinds, folder, network, engine, backend, jvm);
    }
}
