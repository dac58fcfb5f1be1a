package dev.huck.bench.peers;

import com.google.gson.Gson;
import dev.huck.bench.baseline.ScratchFolder;
import dev.huck.bench.cluster.BenchmarkHost;
import dev.huck.harness.Await;
import dev.huck.harness.ChildProcesses;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Three nodes of one Raft library, each in its own process. */
final class RaftLibraryCluster implements AutoCloseable {
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");

    private final LibrarySetup setup;
    private final ChildProcesses children;
    private final List<BenchmarkedNodeProcess> nodes = new ArrayList<>();
    private long commands;

    /**
     * Starts the nodes, and waits until they have a leader.
     *
     * @param folder where the nodes write; it is emptied first, and deleted with the cluster
     */
    RaftLibraryCluster(Path folder, LibrarySetup setup) throws IOException {
        this.setup = setup;
        ScratchFolder disk = new ScratchFolder(folder);
        ScratchFolder memory = new ScratchFolder(
                Files.createTempDirectory(Files.isWritable(SHARED_MEMORY) ? SHARED_MEMORY : folder, "huck-bench-"));
        children = new ChildProcesses(() -> {
            memory.close();
            disk.close();
        });
        try {
            List<Integer> ports = Await.retrying("free ports", RaftLibraryCluster::freePorts);
            for (int i = 0; i < BenchmarkedNodeConfig.NODES; i++) {
                nodes.add(new BenchmarkedNodeProcess(
                        children,
                        new BenchmarkedNodeConfig(
                                setup,
                                i,
                                ports,
                                folder.resolve("" + i),
                                memory.folder().resolve("" + i))));
            }
            leader();
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** Returns ports that are free for TCP, and fails if one of them is taken for UDP, which Aeron uses. */
    private static List<Integer> freePorts() throws IOException {
        List<Integer> ports = BenchmarkHost.freePorts(BenchmarkedNodeConfig.PORTS);
        for (int port : ports) {
            new DatagramSocket(port, InetAddress.getLoopbackAddress()).close();
        }
        return ports;
    }

    LibrarySetup setup() {
        return setup;
    }

    private BenchmarkedNodeProcess leader() throws IOException {
        return Await.retrying("leader", () -> {
            for (BenchmarkedNodeProcess node : nodes) {
                if (Boolean.parseBoolean(node.ask(PeerProcessMain.LEADS))) {
                    return node;
                }
            }
            return null;
        });
    }

    /** Makes the leader keep the given number of commands in flight for the given time, and measures the cluster. */
    ClusterMeasurement load(int outstanding, Duration time) throws IOException {
        BenchmarkedNodeProcess leader = leader();
        Duration before = cpuTime();
        String answer = leader.ask(PeerProcessMain.LOAD + " " + outstanding + " " + time.toMillis());
        Duration used = cpuTime().minus(before);
        LoadMeasurement served = new Gson().fromJson(answer, LoadMeasurement.class);
        if (served.failure() != null) {
            throw new IOException("a command has failed: " + served.failure());
        }
        commands += served.commands();
        return new ClusterMeasurement(
                served.perSecond(), served.p50(), served.p99(), used.toNanos() / 1e3 / served.commands());
    }

    /** Verifies that every node has applied every command exactly once. */
    void verifyAppliedOnce() throws IOException {
        for (BenchmarkedNodeProcess node : nodes) {
            Await.retrying("node that has applied " + commands + " commands", () -> {
                String sum = node.ask(PeerProcessMain.SUM);
                if (!sum.equals("" + commands)) {
                    throw new IOException("node " + nodes.indexOf(node) + " has applied " + sum);
                }
                return sum;
            });
        }
    }

    private Duration cpuTime() {
        return nodes.stream().map(BenchmarkedNodeProcess::cpuTime).reduce(Duration.ZERO, Duration::plus);
    }

    @Override
    public void close() {
        children.close();
    }
}
