package dev.huck.bench.etcd;

import dev.huck.bench.baseline.ScratchFolder;
import dev.huck.bench.cluster.BenchmarkHost;
import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.NodeLauncher;
import dev.huck.bench.cluster.ServerUnderTest;
import dev.huck.bench.load.LoadGenerator;
import dev.huck.bench.load.protocol.LoadOperationMix;
import dev.huck.bench.report.PerformanceMetrics;
import dev.huck.bench.report.ProjectPaths;
import dev.huck.bench.report.ReportTable;
import dev.huck.harness.Await;
import dev.huck.harness.ChildProcesses;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Implements {@code huck-bench etcd}, which compares the write throughput of the coordination service and etcd. */
@Command(
        name = "etcd",
        description = {
            "Compares the coordination service with etcd: writes per second, as etcd's documentation measures them.",
            "",
            "Starts three nodes of each on this machine and puts the same load on them in turn. Everything it starts"
                    + " listens on loopback only, and ends with it."
        },
        mixinStandardHelpOptions = true)
public final class EtcdBenchCommand implements Callable<Integer> {
    private static final int NODES = 3;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--etcd", paramLabel = "FILE", description = "the etcd to compare with (default: from the PATH)")
    private String etcd = "etcd";

    @Option(names = "--program", paramLabel = "FILE", description = "the coordinator (default: bin/coordinator)")
    private Path program = ProjectPaths.FOLDER.resolve(Path.of("bin", "coordinator"));

    @Option(
            names = "--node-jvm",
            paramLabel = "FLAGS",
            description = "JVM flags for the coordinators that replace the launcher's")
    private @Nullable String jvmFlags;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "for all data, on the disk to be measured (default: ${DEFAULT-VALUE}); removed afterwards")
    private Path folder = Path.of("target", "bench-etcd");

    @Option(names = "--rounds", paramLabel = "N", description = "measurements of each load (default: ${DEFAULT-VALUE})")
    private int rounds = 3;

    @Option(names = "--seconds", paramLabel = "S", description = "duration of each (default: ${DEFAULT-VALUE})")
    private double seconds = 4;

    @Option(
            names = "--settling",
            paramLabel = "S",
            description = "warm-up of the coordinators, by RESP and by HTTP each (default: ${DEFAULT-VALUE})")
    private double settling = 20;

    /** A measured cluster together with the protocol through which it receives the load. */
    private record ServerAndProtocol(String name, ServerUnderTest server, List<String> all, LoadOperationMix command) {
        PerformanceMetrics measure(EtcdLoadProfile profile, double warmup, double seconds) throws IOException {
            List<String> targets = profile.toAll() ? all : List.of(server.address());
            return PerformanceMetrics.of(
                    LoadGenerator.run(profile.load(targets, command, warmup, seconds), server.resourceMonitor()));
        }
    }

    @Override
    public Integer call() throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        String version = BenchmarkHost.firstOutputLine(etcd, "--version");
        if (version.equals(BenchmarkHost.UNKNOWN)) {
            throw new IOException(
                    "there is no etcd " + (etcd.equals("etcd") ? "on the PATH; --etcd FILE names one" : "at " + etcd));
        }
        NodeLauncher launcher = new NodeLauncher(program, jvmFlags);
        out.println(launcher.version() + "; " + version);
        out.flush();
        try (ScratchFolder scratch = new ScratchFolder(folder.toAbsolutePath().resolve("run"));
                ChildProcesses children = new ChildProcesses(scratch);
                BenchmarkedHuckCluster huck = new BenchmarkedHuckCluster(
                        children, launcher, scratch.folder().resolve("coordinator"), NODES, List.of());
                EtcdCluster members =
                        new EtcdCluster(children, etcd, scratch.folder().resolve("etcd"), NODES)) {
            List<ServerAndProtocol> servers = List.of(
                    new ServerAndProtocol("etcd, gRPC", members, members.addresses(), LoadOperationMix.ETCD_PUT),
                    new ServerAndProtocol("coordinator, RESP", huck, huck.addresses(), LoadOperationMix.KEY_PUT),
                    new ServerAndProtocol("coordinator, HTTP", huck, huck.addresses(), LoadOperationMix.HTTP_PUT));
            for (ServerAndProtocol target : servers.subList(1, servers.size())) {
                // The warm-up is retried, because cold JVMs on a busy host may be too slow to keep a stable leader.
                Await.retrying(
                        "coordinator to warm up", () -> target.measure(new EtcdLoadProfile(100, true), 0, settling));
            }
            ReportTable table =
                    new ReportTable("load", "server", "writes/s", "of etcd", "median", "99th percentile", "CPU");
            for (EtcdLoadProfile profile : EtcdLoadProfile.ALL) {
                compare(profile, servers, scratch.folder(), table);
            }
            out.print(table.markdown());
            out.flush();
        }
        return 0;
    }

    /** Measures the servers in alternation, so that all of them run under the same conditions on the host. */
    private void compare(EtcdLoadProfile profile, List<ServerAndProtocol> servers, Path data, ReportTable table)
            throws IOException {
        List<List<PerformanceMetrics>> measured = new ArrayList<>();
        servers.forEach(target -> measured.add(new ArrayList<>()));
        for (int round = 0; round < rounds; round++) {
            for (int i = 0; i < servers.size(); i++) {
                BenchmarkHost.sync(data);
                measured.get(i).add(servers.get(i).measure(profile, seconds / 4, seconds));
            }
        }
        for (int i = 0; i < servers.size(); i++) {
            PerformanceMetrics medians = PerformanceMetrics.median(measured.get(i));
            table.row(
                    profile.toString(),
                    servers.get(i).name(),
                    text("%,.0f", medians.perSecond()),
                    text("%.1f ×", ratio(measured.get(i), measured.get(0))),
                    text("%.1f ms", medians.p50() / 1e3),
                    text("%.1f ms", medians.p99() / 1e3),
                    text("%.0f µs", medians.serverMicros()));
        }
    }

    /** Returns the median of the per-round throughput ratios. */
    private static double ratio(List<PerformanceMetrics> some, List<PerformanceMetrics> others) {
        List<Double> ratios = new ArrayList<>();
        for (int i = 0; i < some.size(); i++) {
            ratios.add(some.get(i).perSecond() / others.get(i).perSecond());
        }
        return PerformanceMetrics.median(ratios, Double::doubleValue);
    }

    private static String text(String format, double figure) {
        return String.format(Locale.ROOT, format, figure);
    }
}
