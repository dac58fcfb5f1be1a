package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.common.HostPort;
import dev.huck.harness.Await;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.GroupInfo;
import dev.huck.raft.testkit.cluster.Ports;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** An in-process clone with three shards and cluster ports. The keys {@code b}, {@code c} and {@code a} belong to the shards 0, 1 and 2. */
final class ClusterPortFixture implements AutoCloseable {
    static final int SHARDS = 3;
    static final List<String> KEY_OF_SHARD = List.of("b", "c", "a");

    final TestCluster cluster;
    private final List<Integer> firstPorts = new ArrayList<>();
    private final List<RespTestClient> clients = new ArrayList<>();

    /** Starts the nodes, and waits until each shard has three replicas and a leader of its own. */
    ClusterPortFixture(int nodes) throws Exception {
        this(nodes, options -> {});
    }

    /** @param more changes the options of each node */
    ClusterPortFixture(int nodes, Consumer<Options.Builder> more) throws Exception {
        cluster = TestCluster.of(nodes, CloneMachine::new)
                .options(options -> more.accept(configure(options)))
                .start();
        Await.until(
                "three shards with three replicas",
                () -> cluster.node(0).groups().list().stream()
                                .filter(group -> group.id() != 0
                                        && group.state() == GroupInfo.State.READY
                                        && group.voters().size() == 3)
                                .count()
                        == SHARDS);
        Await.until(
                "spread leaders",
                () -> IntStream.range(0, SHARDS).map(this::leader).distinct().count() == SHARDS);
    }

    private Options.Builder configure(Options.Builder options) {
        int first = Ports.freeRange(SHARDS);
        firstPorts.add(first);
        return options.shards(SHARDS)
                .id("n" + (firstPorts.size() - 1))
                .durability(Durability.LOW)
                .clusterPorts(first, first + SHARDS - 1)
                .electionTimeoutMin(Duration.ofMillis(1500))
                .electionTimeoutMax(Duration.ofSeconds(2))
                .leaderPatience(Duration.ofSeconds(20))
                .requestTimeout(Duration.ofSeconds(20));
    }

    int port(int node, int shard) {
        return firstPorts.get(node) + shard;
    }

    RespTestClient connect(int node, int shard) throws IOException {
        return connectTo(port(node, shard));
    }

    RespTestClient connectToUsualPort(int node) throws IOException {
        return connectTo(
                HostPort.parse(cluster.node(node).address()).orElseThrow().port());
    }

    RespTestClient connectToMaster(int shard) throws IOException {
        return connect(leader(shard), shard);
    }

    private RespTestClient connectTo(int port) throws IOException {
        RespTestClient client = new RespTestClient(port);
        clients.add(client);
        return client;
    }

    /** Returns the number of the node that node 0 knows as a shard's leader. */
    int leader(int shard) {
        return leader(shard, 0);
    }

    private int leader(int shard, int asked) {
        return Integer.parseInt(cluster.node(asked).groups().list().stream()
                .filter(group -> group.name().equals("shard-" + shard))
                .findAny()
                .flatMap(GroupInfo::leader)
                .orElse("n-1")
                .substring(1));
    }

    /** Makes a node a shard's leader, and waits until the first three nodes know. */
    void transfer(int shard, int node) throws Exception {
        Await.until("n" + node + " leads shard " + shard, () -> {
            boolean isKnown = IntStream.range(0, 3).allMatch(asked -> leader(shard, asked) == node);
            if (!isKnown) {
                try (RespTestClient admin = connectToUsualPort(leader(shard))) {
                    pipeline(admin, "RAFT GROUP USE shard-" + shard, "RAFT TRANSFER n" + node);
                }
            }
            return isKnown;
        });
    }

    /** Sets and lifts a fence through a client's port, and looks at its effect in each shard. */
    void assertThatFenceCoversAllShards(RespTestClient admin) throws Exception {
        String[] writes =
                KEY_OF_SHARD.stream().map(key -> "DEL {" + key + "}none").toArray(String[]::new);
        RespTestClient client = connectToUsualPort(0);
        assertEquals("OK", admin.call("REPLICATION", "FENCE", "new:1"));
        assertEquals("[READONLY, READONLY, READONLY]", pipeline(client, writes));
        assertTrue(String.valueOf(admin.call("REPLICATION", "STATUS")).contains("moved-to, new:1"));
        Await.until(
                "INFO shows the fence",
                () -> String.valueOf(admin.call("INFO", "follow")).contains("\nfenced:1"));
        assertEquals("OK", admin.call("REPLICATION", "UNFENCE"));
        assertEquals("[0, 0, 0]", pipeline(client, writes));
    }

    void disconnectAll() throws IOException {
        for (RespTestClient client : clients) {
            client.close();
        }
        clients.clear();
    }

    @Override
    public void close() throws IOException {
        disconnectAll();
        cluster.close();
    }

    /** Sends lines of words as one pipeline, and returns the replies as text, with only the code of each error. */
    static String pipeline(RespTestClient client, String... lines) throws IOException {
        return client
                .pipeline(
                        Stream.of(lines).map(line -> (Object[]) line.split(" ")).toList())
                .stream()
                .map(reply -> reply instanceof RespTestClient.ErrorReply error
                        ? error.message().split(" ")[0]
                        : reply)
                .toList()
                .toString();
    }
}
