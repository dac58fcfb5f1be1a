package dev.huck.bench.etcd;

import dev.huck.bench.baseline.Scratch;
import dev.huck.bench.cluster.HuckCluster;
import dev.huck.bench.cluster.Launcher;
import dev.huck.bench.cluster.Machine;
import dev.huck.bench.cluster.Server;
import dev.huck.bench.load.Generator;
import dev.huck.bench.load.protocol.Mix;
import dev.huck.bench.report.Figures;
import dev.huck.bench.report.Home;
import dev.huck.bench.report.Table;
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
public final class EtcdCommand implements Callable<Integer> {
    private static final int NODES = 3;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--etcd", paramLabel = "FILE", description = "the etcd to compare with (default: from the PATH)")
    private String etcd = "etcd";

    @Option(names = "--program", paramLabel = "FILE", description = "the coordinator (default: bin/coordinator)")
    private Path program = Home.FOLDER.resolve(Path.of("bin", "coordinator"));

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
    private record Way(String name, Server server, List<String> all, Mix command) {
        Figures measure(Shape shape, double warmup, double seconds) throws IOException {
            List<String> targets = shape.toAll() ? all : List.of(server.address());
            return Figures.of(Generator.run(shape.load(targets, command, warmup, seconds), server.watch()));
        }
    }

    @Override
    public Integer call() throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        String version = Machine.firstLine(etcd, "--version");
        if (version.equals(Machine.UNKNOWN)) {
            throw new IOException(
                    "there is no etcd " + (etcd.equals("etcd") ? "on the PATH; --etcd FILE names one" : "at " + etcd));
        }
        Launcher launcher = new Launcher(program, jvmFlags);
        out.println(launcher.version() + "; " + version);
        out.flush();
        try (Scratch scratch = new Scratch(folder.toAbsolutePath().resolve("run"));
                ChildProcesses children = new ChildProcesses(scratch);
                HuckCluster huck =
                        new HuckCluster(children, launcher, scratch.folder().resolve("coordinator"), NODES, List.of());
                EtcdCluster members =
                        new EtcdCluster(children, etcd, scratch.folder().resolve("etcd"), NODES)) {
            List<Way> ways = List.of(
                    new Way("etcd, gRPC", members, members.addresses(), Mix.ETCD_PUT),
                    new Way("coordinator, RESP", huck, huck.addresses(), Mix.KEY_PUT),
                    new Way("coordinator, HTTP", huck, huck.addresses(), Mix.HTTP_PUT));
            for (Way way : ways.subList(1, ways.size())) {
                // The warm-up is retried, because cold JVMs on a busy host may be too slow to keep a stable leader.
                Await.retrying("coordinator to warm up", () -> way.measure(new Shape(100, true), 0, settling));
            }
            Table table = new Table("load", "server", "writes/s", "of etcd", "median", "99th percentile", "CPU");
            for (Shape shape : Shape.ALL) {
                compare(shape, ways, scratch.folder(), table);
            }
            out.print(table.markdown());
            out.flush();
        }
        return 0;
    }

    /** Measures the servers in alternation, so that all of them run under the same conditions on the host. */
    private void compare(Shape shape, List<Way> ways, Path data, Table table) throws IOException {
        List<List<Figures>> measured = new ArrayList<>();
        ways.forEach(way -> measured.add(new ArrayList<>()));
        for (int round = 0; round < rounds; round++) {
            for (int i = 0; i < ways.size(); i++) {
                Machine.sync(data);
                measured.get(i).add(ways.get(i).measure(shape, seconds / 4, seconds));
            }
        }
        for (int i = 0; i < ways.size(); i++) {
            Figures medians = Figures.median(measured.get(i));
            table.row(
                    shape.toString(),
                    ways.get(i).name(),
                    text("%,.0f", medians.perSecond()),
                    text("%.1f ×", ratio(measured.get(i), measured.get(0))),
                    text("%.1f ms", medians.p50() / 1e3),
                    text("%.1f ms", medians.p99() / 1e3),
                    text("%.0f µs", medians.serverMicros()));
        }
    }

    /** Returns the median of the per-round throughput ratios. */
    private static double ratio(List<Figures> some, List<Figures> others) {
        List<Double> ratios = new ArrayList<>();
        for (int i = 0; i < some.size(); i++) {
            ratios.add(some.get(i).perSecond() / others.get(i).perSecond());
        }
        return Figures.median(ratios, Double::doubleValue);
    }

    private static String text(String format, double figure) {
        return String.format(Locale.ROOT, format, figure);
    }
}
