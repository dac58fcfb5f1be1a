package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.CloneMachine;
import dev.huck.harness.Await;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.ClusterHealth;
import dev.huck.raft.api.ClusterHealth.NodeHealth;
import dev.huck.raft.api.ClusterHealth.Problem;
import dev.huck.raft.api.GroupEvent;
import dev.huck.raft.api.Health;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.runtime.node.AbstractNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what three in-process nodes report about their cluster's health, on both engines. */
@Tag("long")
class ClusterHealthTest {
    @TempDir
    Path folder;

    private final Map<String, Node> nodes = new TreeMap<>();

    @AfterEach
    void stopAll() {
        List.copyOf(nodes.keySet()).forEach(this::kill);
        PartitionedTransportProvider.CUT.clear();
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "ratis"})
    void groupWhoseReplicasAreAllDeadIsUnavailable(String engine) throws Exception {
        start(engine, options -> options.shards(2));
        awaitHealthy(3);
        node("x").groups().place("shard-0", List.of("z")).toCompletableFuture().join();
        awaitHealthy(3);
        assertEquals("OK", ask("RAFT CANSTOP"));
        assertContains("UNSAFE these groups would have no majority without z: shard-0 (has one", ask("RAFT CANSTOP z"));
        assertContains("cluster_state:ok", ask("CLUSTER INFO"));
        Await.until(
                "the move's event",
                () -> events(GroupEvent.Type.MOVED).stream()
                        .anyMatch(event -> event.matches("Moved shard-0 from x.* to z")));

        kill("z");
        ClusterHealth health = health();
        assertEquals(
                List.of(true, true, false),
                health.nodes().stream().map(NodeHealth::isUp).toList());
        assertEquals(List.of("shard-0"), health.groupsWith(Problem.UNAVAILABLE));
        assertEquals(List.of("default", "shard-0", "shard-1"), health.groupsWith(Problem.UNDER_REPLICATED));
        assertContains("[unavailable, [shard-0], under-replicated, [default,", ask("RAFT HEALTH"));
        assertContains("shard-0, id, 1, kind, default, state, unavailable, leader, null,", ask("RAFT GROUP LIST"));
        assertContains("default (2 of 3 voters are healthy now), shard-1 (2 of 3", ask("RAFT CANSTOP"));
        assertContains("groups_unavailable:1\r\ngroups_under_replicated:3\r\n", ask("INFO groups"));
        assertContains("cluster_state:fail", ask("CLUSTER INFO"));
        assertContains("cluster_slots_fail:8192", ask("CLUSTER INFO"));
        assertContains(" master,fail - ", ask("CLUSTER NODES"));
        assertContains("health, fail", ask("CLUSTER SHARDS"));
        assertEquals(List.of("Unavailable: shard-0"), events(GroupEvent.Type.UNAVAILABLE));
        assertContains("these groups are unavailable and can't move: shard-0.", ask("RAFT GROUP REBALANCE"));

        kill("y");
        assertEquals(List.of("default", "shard-0", "shard-1"), health().groupsWith(Problem.UNAVAILABLE));
        assertContains("'shard-1'", ask("GET a"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "ratis"})
    void clusterWithOneGroupKnowsItsDeadNodes(String engine) throws Exception {
        start(engine, options -> {});
        awaitHealthy(1);
        assertEquals(List.of(), health().groupsThatNeed(List.of("x")));

        kill("z");
        assertEquals(List.of(), health().groupsWith(Problem.UNAVAILABLE));
        assertEquals(List.of("default"), health().groupsThatNeed(List.of("x")));

        kill("y");
        assertEquals(List.of("default"), health().groupsWith(Problem.UNAVAILABLE));
        Await.until("a failed cluster", () -> ask("CLUSTER INFO").contains("cluster_state:fail"));
    }

    @Test
    void nodeWithoutReplicasThatIsCutOffFromTheLeaderServesItsClientsAndSaysSo() throws Exception {
        start("raft", options -> options.shards(1).transport("partitioned"), "y", "z", "w");
        Await.until(
                "three voters",
                () -> node("y").groups().list().stream()
                                .filter(group -> group.voters().size() == 3)
                                .count()
                        == 2);
        start("raft", options -> options.shards(1).transport("partitioned"), "x");
        Await.until(
                "a ready node",
                () -> ask("RAFT READY").equals("OK") && ask("SET k v").equals("OK"));
        for (ClusterHealth.GroupHealth group : health().groups()) {
            Set<Set<String>> cut = PartitionedTransportProvider.CUT;
            cut.clear();
            cut.add(Set.of(
                    node("x").address(), node(group.leader().orElseThrow()).address()));
            Await.until("the broken link", () -> ask("RAFT HEALTH").contains("can't reach each other"));
            Await.until("a write", () -> ask("SET k v").equals("OK"));
            assertEquals(List.of(), health().groupsWith(Problem.UNAVAILABLE));
            assertContains("cluster_state:ok", ask("CLUSTER INFO"));
            assertEquals("OK", ask("RAFT READY"));
            assertTrue(node("x").health().hasFailed(Health.PROBLEMS));
            cut.clear();
            Await.until("the healed link", () -> health().problems().isEmpty());
        }
    }

    private void start(String engine, Consumer<Options.Builder> change) throws Exception {
        start(engine, change, "x", "y", "z");
    }

    private void start(String engine, Consumer<Options.Builder> change, String... ids) throws Exception {
        for (String id : ids) {
            Options.Builder options = RatisTestNodes.options(folder.resolve(id))
                    .engine(engine)
                    .id(id)
                    .leaderPatience(Duration.ofSeconds(3))
                    .requestTimeout(Duration.ofSeconds(10))
                    .electionTimeoutMin(Duration.ofMillis(1500))
                    .electionTimeoutMax(Duration.ofMillis(2500))
                    .maxCommandBytes(1 << 20);
            change.accept(options);
            if (!nodes.isEmpty()) {
                options.join(nodes.values().iterator().next().address());
            }
            nodes.put(id, Node.open(options.build(), CloneMachine::new));
            Await.until("a vote", () -> RatisTestNodes.voters(node(id)) >= Math.min(3, nodes.size()));
        }
    }

    private void awaitHealthy(int groups) throws Exception {
        Await.until(
                "healthy groups",
                () -> health().groups().stream()
                                .filter(group -> group.problems().isEmpty()
                                        && group.leader().isPresent())
                                .filter(group -> group.voters().size() == 3
                                        || group.voters().equals(List.of("z")))
                                .count()
                        == groups);
    }

    private Node node(String id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    private void kill(String id) {
        Node killed = Objects.requireNonNull(nodes.remove(id));
        ((AbstractNode) killed).asReplica().kill();
        killed.close();
    }

    private String ask(String line) throws IOException {
        String address = node("x").address();
        int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
        try (RespTestClient client = new RespTestClient("127.0.0.1", port, (int) RatisTestNodes.TIMEOUT.toMillis())) {
            Object reply = client.call((Object[]) line.split(" "));
            return reply instanceof RespTestClient.ErrorReply error ? error.message() : String.valueOf(reply);
        }
    }

    private static void assertContains(String expected, String actual) {
        assertTrue(actual.contains(expected), () -> "no '" + expected + "' in: " + actual);
    }

    private ClusterHealth health() {
        return node("x").clusterHealth().toCompletableFuture().join();
    }

    private List<String> events(GroupEvent.Type type) {
        return node("x").pastGroupEvents().stream()
                .filter(event -> event.type() == type)
                .map(GroupEvent::description)
                .toList();
    }
}
