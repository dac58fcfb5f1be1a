package dev.huck.bench.cluster;

import dev.huck.bench.compare.PausableServers;
import dev.huck.bench.load.OneShotClient;
import dev.huck.bench.load.ResourceMonitor;
import dev.huck.harness.Await;
import dev.huck.harness.ChildProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** A cluster of Huck nodes, each started as a process by the launcher script. */
public final class BenchmarkedHuckCluster implements ServerUnderTest, PausableServers {
    private static final int MAX_VOTERS_WITH_SHARDS = 5;

    private final ChildProcesses children;
    private final NodeLauncher launcher;
    private final Path folder;
    private final List<String> options;
    private final List<HuckNodeProcess> nodes = new ArrayList<>();
    private final List<Path> gcLogs = new ArrayList<>();
    private final long firstTerm;
    private int startedNodes;

    /**
     * Starts the nodes and waits until they form a cluster.
     *
     * @param folder the folder for the nodes' data and output
     * @param size number of nodes
     * @param options the command-line options of each node
     */
    public BenchmarkedHuckCluster(
            ChildProcesses children, NodeLauncher launcher, Path folder, int size, List<String> options)
            throws IOException {
        this.children = children;
        this.launcher = launcher;
        this.folder = folder;
        this.options = List.copyOf(options);
        try {
            while (nodes.size() < size) {
                add();
            }
            for (HuckNodeProcess node : nodes) {
                node.awaitListening();
            }
            Await.retrying("cluster of " + size, () -> hasLeaderAndAllVoters() ? this : null);
            firstTerm = nodes.get(0).stat("term");
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** Starts another node that joins the cluster, without waiting for the join. */
    public HuckNodeProcess add() throws IOException {
        List<String> all = new ArrayList<>(options);
        if (!nodes.isEmpty()) {
            all.addAll(List.of("--join", nodes.get(0).plainAddress()));
        }
        HuckNodeProcess node = new HuckNodeProcess(children, launcher, folder.resolve("" + ++startedNodes), all);
        nodes.add(node);
        return node;
    }

    /** Whether the cluster has a leader and all nodes have joined: as voters, of which a cluster with shards has only five. */
    public boolean hasLeaderAndAllVoters() throws IOException {
        List<String> members = OneShotClient.call(nodes.get(0).address(), "RAFT", "SERVER", "LIST");
        // A member's fields say whether it is the leader and whether it is a voter.
        int voters = options.contains("--shards") ? Math.min(MAX_VOTERS_WITH_SHARDS, nodes.size()) : nodes.size();
        return Collections.frequency(members, "voter") == nodes.size()
                && Collections.frequency(members, "true") > voters;
    }

    /** Removes a node from the cluster and stops it. */
    public void remove(HuckNodeProcess node) throws IOException {
        OneShotClient.call(address(), "RAFTREMOVEPEER", node.plainAddress());
        nodes.remove(node);
        node.close();
    }

    /** The current leader. */
    public HuckNodeProcess leader() throws IOException {
        String address = address();
        return nodes.stream()
                .filter(node -> node.address().equals(address))
                .findFirst()
                .orElseThrow(() -> new IOException("the leader is not a node of this benchmark:" + address));
    }

    /** Returns a follower other than the first node, which is the node that is asked for the leader's address. */
    public HuckNodeProcess follower() throws IOException {
        HuckNodeProcess last = nodes.get(nodes.size() - 1);
        return last == leader() ? nodes.get(nodes.size() - 2) : last;
    }

    @Override
    public String address() throws IOException {
        String plain = Await.retrying(
                "leader",
                () -> OneShotClient.call(nodes.get(0).address(), "RAFTLEADER").stream()
                        .filter(line -> !line.isEmpty())
                        .findFirst()
                        .orElse(null));
        return nodes.stream()
                .filter(node -> node.plainAddress().equals(plain))
                .findFirst()
                .map(HuckNodeProcess::address)
                .orElse(plain);
    }

    public List<HuckNodeProcess> nodes() {
        return List.copyOf(nodes);
    }

    /** Returns the addresses of all nodes. */
    public List<String> addresses() {
        return nodes.stream().map(HuckNodeProcess::address).toList();
    }

    /** Makes later resource monitors include garbage collection pauses, if this JDK has {@code jcmd}. */
    void enableGcLogs() throws IOException {
        for (HuckNodeProcess node : nodes) {
            node.enableGcLog().ifPresent(gcLogs::add);
        }
    }

    @Override
    public ResourceMonitor resourceMonitor() throws IOException {
        return new ResourceMonitor(nodes.stream().map(HuckNodeProcess::pid).toList(), gcLogs);
    }

    @Override
    public void pause() throws IOException {
        for (HuckNodeProcess node : nodes) {
            node.pause();
        }
    }

    @Override
    public void resume() throws IOException {
        for (HuckNodeProcess node : nodes) {
            node.resume();
        }
    }

    /** Fails if there was an election since the cluster was formed. */
    @Override
    public void verify() throws IOException {
        long term = nodes.get(0).stat("term");
        if (term != firstTerm) {
            throw new IOException("the leader has changed: the term was " + firstTerm + ", and is " + term);
        }
    }

    @Override
    public void close() {
        nodes.forEach(HuckNodeProcess::close);
    }
}
