package dev.huck.bench.peers;

import com.google.gson.Gson;
import dev.huck.bench.cluster.Machine;
import dev.huck.harness.Await;
import dev.huck.harness.ChildProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Three nodes of one Raft library, each in its own process. */
final class PeerCluster implements AutoCloseable {
    private static final int NODES = 3;

    private final ChildProcesses children;
    private final List<PeerProcess> nodes = new ArrayList<>();
    private long commands;

    PeerCluster(ChildProcesses children, Path folder, Library library) throws IOException {
        this.children = children;
        List<Integer> ports = Machine.freePorts(NODES);
        try {
            for (int i = 0; i < NODES; i++) {
                nodes.add(new PeerProcess(children, library, new Seat(i, ports, folder.resolve("" + i))));
            }
            leader();
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private PeerProcess leader() throws IOException {
        return Await.retrying("leader", () -> {
            for (PeerProcess node : nodes) {
                if (Boolean.parseBoolean(node.ask(PeerNode.LEADS))) {
                    return node;
                }
            }
            return null;
        });
    }

    /** Makes the leader keep the given number of commands in flight for the given time, and measures the cluster. */
    Measured load(int outstanding, Duration time) throws IOException {
        PeerProcess leader = leader();
        Duration before = processorTime();
        String answer = leader.ask(PeerNode.LOAD + " " + outstanding + " " + time.toMillis());
        Duration used = processorTime().minus(before);
        Served served = new Gson().fromJson(answer, Served.class);
        if (served.failure() != null) {
            throw new IOException("a command has failed: " + served.failure());
        }
        commands += served.commands();
        return new Measured(served.perSecond(), served.p50(), served.p99(), used.toNanos() / 1e3 / served.commands());
    }

    /** Verifies that every node has applied every command exactly once. */
    void check() throws IOException {
        for (PeerProcess node : nodes) {
            Await.retrying("node that has applied " + commands + " commands", () -> {
                String sum = node.ask(PeerNode.SUM);
                return sum.equals("" + commands) ? sum : null;
            });
        }
    }

    private Duration processorTime() {
        return nodes.stream().map(PeerProcess::processorTime).reduce(Duration.ZERO, Duration::plus);
    }

    @Override
    public void close() {
        nodes.forEach(node -> children.end(node.process()));
    }
}
