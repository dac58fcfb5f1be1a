package dev.huck.bench.streams;

import dev.huck.bench.baseline.ScratchFolder;
import dev.huck.bench.load.OneShotClient;
import dev.huck.bench.report.ProjectPaths;
import dev.huck.harness.Await;
import dev.huck.harness.ChildProcesses;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Measures how soon a change reaches many event streams of one node, and the streams' CPU cost while nothing changes.
 */
@Command(
        name = "streams",
        description =
                "Starts a coordinator, opens event streams, and measures how soon all of them have a change, and what"
                        + " they cost the node while nothing changes.",
        mixinStandardHelpOptions = true)
public final class EventStreamBenchCommand implements Callable<Integer> {
    /** The time allowed for the node to notice that the streams were closed. */
    private static final long CLOSE_DELAY_NANOS = TimeUnit.SECONDS.toNanos(2);

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--streams", defaultValue = "5000", description = "streams that are read (${DEFAULT-VALUE})")
    private int streams;

    @Option(names = "--silent", defaultValue = "10", description = "extra streams, never read (${DEFAULT-VALUE})")
    private int silent;

    @Option(
            names = "--changes",
            defaultValue = "100",
            description = "changes, plus as many to warm up (${DEFAULT-VALUE})")
    private int changes;

    @Option(
            names = "--idle",
            defaultValue = "60",
            description = "seconds without changes, with the streams and without (${DEFAULT-VALUE})")
    private int idle;

    @Option(names = "--dir", description = "for the node's data; emptied (${DEFAULT-VALUE})")
    private Path folder = Path.of("target", "bench", "streams");

    @Option(names = "--program", description = "the coordinator to start (bin/coordinator)")
    private Path program = ProjectPaths.FOLDER.resolve(Path.of("bin", "coordinator"));

    @Override
    public Integer call() throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        ScratchFolder scratch = new ScratchFolder(folder);
        try (ChildProcesses children = new ChildProcesses(scratch)) {
            InetSocketAddress address = freeAddress();
            Process node = children.start(node(address, scratch.folder()));
            String name = "127.0.0.1:" + address.getPort();
            Await.retrying(
                    "node that leads",
                    () -> OneShotClient.call(name, "RAFT", "READY").contains("+OK") ? node : null);
            double together = 0;
            try (EventStreamLoadClients audience = new EventStreamLoadClients(address)) {
                audience.openStreams(streams);
                for (int i = 0; i < silent; i++) {
                    audience.openUnreadStream();
                }
                out.printf("%,d streams are read, %,d are not%n", streams, silent);
                measure(audience, changes); // Warms up the JIT compiler.
                long[] nanos = measure(audience, changes);
                out.printf(
                        Locale.ROOT,
                        "a change reaches all within %.0f ms (median), %.0f ms (90 %%), %.0f ms (slowest)%n",
                        nanos[nanos.length / 2] / 1e6,
                        nanos[nanos.length * 9 / 10] / 1e6,
                        nanos[nanos.length - 1] / 1e6);
                if (idle > 0) {
                    together = idle(audience, node);
                }
            }
            if (idle > 0) {
                try (EventStreamLoadClients noStreams = new EventStreamLoadClients(address)) {
                    noStreams.idle(CLOSE_DELAY_NANOS);
                    double alone = idle(noStreams, node);
                    out.printf(
                            Locale.ROOT,
                            "idle streams cost %.2f %% of a core; the node alone takes %.2f %%%n",
                            together - alone,
                            alone);
                }
            }
            out.flush();
        }
        return 0;
    }

    /** Returns the percentage of a core that the node uses while nothing changes. */
    private double idle(EventStreamLoadClients audience, Process node) throws IOException {
        Duration before = cpuTime(node);
        audience.idle(TimeUnit.SECONDS.toNanos(idle));
        return 100 * cpuTime(node).minus(before).toNanos() / 1e9 / idle;
    }

    private static long[] measure(EventStreamLoadClients audience, int changes) throws IOException {
        long[] nanos = new long[changes];
        for (int i = 0; i < changes; i++) {
            nanos[i] = audience.measureChange();
        }
        Arrays.sort(nanos);
        return nanos;
    }

    private ProcessBuilder node(InetSocketAddress address, Path folder) {
        Path data = folder.resolve("data").toAbsolutePath();
        return new ProcessBuilder(
                        program.toAbsolutePath().toString(), "-p", "" + address.getPort(), "-d", data.toString())
                .redirectOutput(folder.resolve("out").toFile())
                .redirectError(folder.resolve("err").toFile());
    }

    private static InetSocketAddress freeAddress() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return new InetSocketAddress(InetAddress.getLoopbackAddress(), socket.getLocalPort());
        }
    }

    private static Duration cpuTime(Process process) throws IOException {
        return process.info()
                .totalCpuDuration()
                .orElseThrow(() -> new IOException("can't read the CPU time of process " + process.pid()));
    }
}
