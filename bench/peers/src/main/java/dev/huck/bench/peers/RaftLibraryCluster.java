package dev.huck.bench.peers;

import com.google.gson.Gson;
import dev.huck.bench.baseline.ScratchFolder;
import dev.huck.bench.cluster.BenchmarkHost;
import dev.huck.bench.compare.BenchmarkSubject;
import dev.huck.bench.compare.LoadSlice;
import dev.huck.bench.compare.PausableServers;
import dev.huck.harness.Await;
import dev.huck.harness.ChildProcesses;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Three nodes of one Raft library, each in its own process. */
final class RaftLibraryCluster implements PausableServers, AutoCloseable {
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");

    private final LibrarySetup setup;
    private final ChildProcesses children;
    private final List<BenchmarkedNodeProcess> nodes = new ArrayList<>();
    private final BenchmarkedNodeProcess leader;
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
            leader = awaitLeader();
            for (BenchmarkedNodeProcess node : nodes) {
                node.ask(PeerProcessMain.RAISE_TIMEOUTS);
            }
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

    private BenchmarkedNodeProcess awaitLeader() throws IOException {
        return Await.retrying("leader", () -> {
            for (BenchmarkedNodeProcess node : nodes) {
                if (Boolean.parseBoolean(node.ask(PeerProcessMain.LEADS))) {
                    return node;
                }
            }
            return null;
        });
    }

    /** Returns the load in which the leader keeps the given number of commands in flight. */
    BenchmarkSubject candidate(int outstanding) {
        return new BenchmarkSubject(this, seconds -> load(outstanding, seconds));
    }

    private LoadSlice load(int outstanding, double seconds) throws IOException {
        Duration before = cpuTime();
        String answer = leader.ask(PeerProcessMain.LOAD + " " + outstanding + " " + Math.round(seconds * 1000));
        Duration used = cpuTime().minus(before);
        LoadMeasurement served = new Gson().fromJson(answer, LoadMeasurement.class);
        if (served.failure() != null) {
            throw new IOException("a command of " + setup + " has failed: " + served.failure());
        }
        commands += served.commands();
        return new LoadSlice(
                served.seconds(),
                served.perSecond(),
                used.toNanos() / 1e3 / served.commands(),
                served.p50(),
                served.p99());
    }

    /** Keeps one command in flight for the given time, and returns what the kernel has counted for each. */
    Map<String, Double> countForEachCommand(double seconds) throws IOException {
        List<Long> pids = nodes.stream().map(BenchmarkedNodeProcess::pid).toList();
        long commandsBefore = commands;
        Map<String, Long> before = KernelCounters.read(pids);
        load(1, seconds);
        Map<String, Double> counts = new LinkedHashMap<>();
        KernelCounters.read(pids)
                .forEach((name, after) -> counts.put(
                        name, (after - before.getOrDefault(name, 0L)) / (double) (commands - commandsBefore)));
        return counts;
    }

    @Override
    public void pause() throws IOException {
        for (BenchmarkedNodeProcess node : nodes) {
            node.pause();
        }
    }

    @Override
    public void resume() throws IOException {
        for (BenchmarkedNodeProcess node : nodes) {
            node.resume();
        }
    }

    /** Verifies that the first leader still leads, and that every node has applied every command exactly once. */
    @Override
    public void verify() throws IOException {
        if (!Boolean.parseBoolean(leader.ask(PeerProcessMain.LEADS))) {
            throw new IOException("the leader of " + setup + " has changed");
        }
        for (BenchmarkedNodeProcess node : nodes) {
            Await.retrying("node of " + setup + " that has applied " + commands + " commands", () -> {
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
