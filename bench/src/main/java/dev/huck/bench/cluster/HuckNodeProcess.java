package dev.huck.bench.cluster;

import dev.huck.bench.compare.PausableServers;
import dev.huck.bench.load.OneShotClient;
import dev.huck.bench.load.ResourceMonitor;
import dev.huck.harness.Await;
import dev.huck.harness.ChildProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A node of the Redis clone in its own process. It keeps its port when it is restarted. */
public final class HuckNodeProcess implements ServerUnderTest, PausableServers {
    private final Path folder;
    private final boolean isSecure;
    private final int clusterPort;
    private final NodeProcess process;

    /**
     * Starts a node without waiting for it.
     *
     * @param folder the folder for the node's data and output; existing data is reused
     */
    public HuckNodeProcess(ChildProcesses children, NodeLauncher launcher, Path folder, List<String> options)
            throws IOException {
        this.folder = folder;
        isSecure = options.contains("--tls-cert");
        int shards = options.contains("--shards") ? Integer.parseInt(options.get(options.indexOf("--shards") + 1)) : 0;
        clusterPort = shards > 0 ? BenchmarkHost.freeRange(shards) : 0;
        process = launcher.node(folder, BenchmarkHost.freePort(), options).startedBy(children);
        if (clusterPort != 0) {
            process.withOption("--cluster-port", clusterPort + "-" + (clusterPort + shards - 1));
        }
        process.launch();
    }

    @Override
    public String address() {
        return (isSecure ? "tls://" : "") + plainAddress();
    }

    /** Returns the node's address without {@code tls://}, as other nodes know it. */
    String plainAddress() {
        return process.address();
    }

    /** Returns a shard's address for cluster clients, which only a node with {@code --shards} has. */
    public String clusterAddress(int shard) {
        return process.host() + ":" + (clusterPort + shard);
    }

    /** Opens a connection to the usual port, without TLS. */
    public RespTestClient connect() throws IOException {
        return new RespTestClient(process.host(), process.port(), (int) Await.TIMEOUT.toMillis());
    }

    /** Returns the CPU time of the node's live threads. Unlike that of a {@link ResourceMonitor}, it is not rounded. */
    public long cpuNanos() throws IOException {
        long nanos = 0;
        try (Stream<Path> threads = Files.list(Path.of("/proc", "" + pid(), "task"))) {
            for (Path thread : threads.toList()) {
                try {
                    nanos += Long.parseLong(
                            Files.readString(thread.resolve("schedstat")).split(" ", -1)[0]);
                } catch (IOException e) {
                    if (Files.exists(thread)) {
                        throw e;
                    }
                }
            }
        }
        return nanos;
    }

    long pid() {
        return process.pid();
    }

    /** Waits until the node answers PING, whatever its Raft state. */
    void awaitListening() throws IOException {
        boolean listens = Await.retrying(
                "node that listens",
                () -> process.isAlive()
                        && !OneShotClient.call(address(), "PING").isEmpty());
        if (!listens) {
            throw new IOException("a node has stopped: " + process.stderr());
        }
    }

    /** Kills the node and waits until it has ended. */
    public void kill() {
        process.close();
    }

    /** Restarts a killed node with its data, without waiting for it. */
    public void restart() throws IOException {
        process.launch();
    }

    @Override
    public void pause() throws IOException {
        if (process.isAlive()) {
            process.pause();
        }
    }

    @Override
    public void resume() throws IOException {
        if (process.isAlive()) {
            process.resume();
        }
    }

    /** Returns the value of a metric in {@code RAFTSTATS}. */
    public long stat(String name) throws IOException {
        List<String> stats = OneShotClient.call(address(), "RAFTSTATS");
        int at = stats.indexOf(name);
        if (at < 0) {
            throw new IOException("RAFTSTATS has no " + name);
        }
        return Long.parseLong(stats.get(at + 1));
    }

    /** Measures what the node holds, after a full garbage collection. Needs the JDK's {@code jcmd}. */
    public NodeFootprint footprint() throws IOException {
        return NodeFootprint.of(pid(), process.data());
    }

    /** Enables the node's garbage collection log; see {@link NodeLauncher#enableGcLog}. */
    Optional<Path> enableGcLog() throws IOException {
        return NodeLauncher.enableGcLog(process, folder.resolve("gc.log"));
    }

    @Override
    public ResourceMonitor resourceMonitor() throws IOException {
        return new ResourceMonitor(List.of(pid()), List.of());
    }

    @Override
    public void close() {
        kill();
    }
}
