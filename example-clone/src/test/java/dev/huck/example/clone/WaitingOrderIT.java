package dev.huck.example.clone;

import static dev.huck.harness.ClusterProcesses.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.Wire;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients of different nodes are served in the order in which they came, although the leader changes. */
@Timeout(180)
@Tag("ci")
class WaitingOrderIT {
    private static final int CLIENTS = 12;

    @TempDir
    Path folder;

    private final List<Wire> wires = new ArrayList<>();

    @AfterEach
    void disconnect() throws IOException {
        for (Wire wire : wires) {
            wire.close();
        }
    }

    @Test
    void whenTheLeaderHandsOver() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.steady(folder)) {
            NodeProcess leader = cluster.grow(3).awaitLeader();
            List<Wire> line = lineUp(leader, cluster.alive());
            assertEquals("OK", leader.ask("RAFT", "TRANSFER"));
            assertServedInOrder(line, leader);
        }
    }

    /** Its own client never comes back, and another one arrives during the election. */
    @Test
    void whenTheLeaderIsKilled() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.steady(folder, "--request-timeout", "60s")) {
            NodeProcess leader = cluster.grow(3).awaitLeader();
            List<NodeProcess> others = cluster.others(leader);
            List<Wire> line = lineUp(leader, others);
            pop(leader);
            awaitWaiting(leader, CLIENTS + 1);
            leader.kill();
            line.add(pop(others.get(0)));
            cluster.awaitLeader(others);
            assertServedInOrder(line, others.get(1));
        }
    }

    private List<Wire> lineUp(NodeProcess leader, List<NodeProcess> nodes) throws Exception {
        List<Wire> line = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            line.add(pop(nodes.get(i % nodes.size())));
            awaitWaiting(leader, i + 1);
        }
        return line;
    }

    private Wire pop(NodeProcess node) throws IOException {
        Wire wire = new Wire(node.host(), node.port(), (int) ClusterProcesses.PATIENCE.toMillis());
        wires.add(wire);
        wire.send("BLPOP", "jobs", 0);
        return wire;
    }

    private static void awaitWaiting(NodeProcess node, int commands) throws Exception {
        await(
                commands + " waiting commands",
                () -> ("" + commands).equals(node.info("raft").get("raft_waiting_commands")) ? node : null);
    }

    /** Pushes at once, so the jobs may be there before the clients are back. */
    private static void assertServedInOrder(List<Wire> line, NodeProcess node) throws Exception {
        List<String> jobs =
                IntStream.range(0, line.size()).mapToObj(Integer::toString).toList();
        node.insist(Stream.concat(Stream.of("RPUSH", "jobs"), jobs.stream()).toArray());
        List<Object> served = new ArrayList<>();
        for (Wire wire : line) {
            Object reply = wire.receive();
            served.add(reply instanceof List<?> pair ? pair.get(1) : reply);
        }
        assertEquals(jobs, served);
    }
}
