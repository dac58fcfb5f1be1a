package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.CloneMachine;
import dev.huck.harness.Await;
import dev.huck.harness.RespTestClient;
import dev.huck.harness.RespTestClient.ErrorReply;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.GroupInfo;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the sharded clone on in-process nodes. */
@Tag("long")
class RatisShardsTest {
    /** A key of each shard, in the order of the shards. */
    private static final List<String> KEYS = List.of("b", "c", "a");

    private static final List<String> IDS = List.of("x", "y", "z");
    private static final String CHANNEL = "__keyevent@0__:del";

    @TempDir
    Path folder;

    private final Map<String, RatisNode> nodes = new TreeMap<>();
    private final Map<String, Options> options = new TreeMap<>();
    private final List<RespTestClient> clients = new ArrayList<>();

    @AfterEach
    void stopAll() throws IOException {
        for (RespTestClient client : clients) {
            client.close();
        }
        nodes.values().forEach(RatisNode::shutdown);
        nodes.values().forEach(Node::close);
    }

    @Test
    void clusterPortSharedStateAndMessagesWorkBeforeAndAfterAFailover() throws Exception {
        startCluster();
        // Each node leads one shard, and reaches the other shards through the relay.
        for (int shard = 0; shard < KEYS.size(); shard++) {
            place(shard, List.of(IDS.get(shard)));
        }
        for (String id : IDS) {
            assertClusterPortKnowsLeaders(id, IDS);
        }
        assertSharedStateAndMessagesReachAllShards("first");

        for (int shard = 0; shard < KEYS.size(); shard++) {
            place(shard, IDS);
        }
        RatisNode killed = Objects.requireNonNull(nodes.remove(awaitLeader(0)));
        killed.asReplica().kill();
        killed.close();
        // Leadership is transferred until both remaining nodes lead a shard.
        List<String> leaders = Await.value("evenly spread leaders", () -> {
            List<String> current = List.of(awaitLeader(0), awaitLeader(1), awaitLeader(2));
            return current.containsAll(nodes.keySet()) ? current : null;
        });
        for (String id : nodes.keySet()) {
            assertClusterPortKnowsLeaders(id, leaders);
        }
        String survivor = leaders.get(0);
        assertEquals(List.of("first", "first", "first"), connect(survivor).call("MGET", "a", "b", "c"));
        assertSharedStateAndMessagesReachAllShards("second");
    }

    private void startCluster() throws Exception {
        for (String id : IDS) {
            int firstPort = Ports.freeRange(KEYS.size());
            Options.Builder builder = RatisTestNodes.options(folder.resolve(id))
                    .id(id)
                    .shards(KEYS.size())
                    .clusterPorts(firstPort, firstPort + KEYS.size() - 1)
                    .electionTimeoutMin(Duration.ofSeconds(2))
                    .electionTimeoutMax(Duration.ofSeconds(3))
                    .maxCommandBytes(1 << 20);
            if (!nodes.isEmpty()) {
                builder.join(node("x").address());
            }
            Options built = builder.build();
            options.put(id, built);
            nodes.put(id, (RatisNode) Node.open(built, CloneMachine::new));
            Await.until("a vote", () -> RatisTestNodes.voters(node(id)) == nodes.size());
        }
        Await.until(
                "shards with three replicas",
                () -> node("x").groups().list().stream()
                                .filter(group ->
                                        group.name().startsWith("shard-") && group.state() == GroupInfo.State.READY)
                                .filter(group -> group.voters().size() == IDS.size())
                                .count()
                        == KEYS.size());
    }

    private void place(int shard, List<String> ids) throws Exception {
        node("x")
                .groups()
                .place("shard-" + shard, ids)
                .toCompletableFuture()
                .get(RatisTestNodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private String awaitLeader(int shard) throws Exception {
        return Await.value(
                "a leader of shard " + shard,
                () -> nodes.keySet().stream()
                        .filter(id -> node(id).groups()
                                .replica("shard-" + shard)
                                .filter(replica -> replica.status().role() == Role.LEADER)
                                .isPresent())
                        .findAny()
                        .orElse(null));
    }

    private void assertClusterPortKnowsLeaders(String id, List<String> leaders) throws Exception {
        int ownShard = leaders.indexOf(id);
        RespTestClient client = connect(clusterPort(id) + ownShard);
        List<Integer> ports = IntStream.range(0, KEYS.size())
                .mapToObj(shard -> clusterPort(leaders.get(shard)) + shard)
                .toList();
        List<Long> slots = new ArrayList<>();
        for (String key : KEYS) {
            slots.add((Long) client.call("CLUSTER", "KEYSLOT", key));
        }
        Await.until(
                "the slots of " + leaders,
                () -> client.call("CLUSTER", "SLOTS") instanceof List<?> ranges
                        && slots.stream()
                                .map(slot -> portOf(ranges, slot))
                                .toList()
                                .equals(ports));

        List<?> hello = (List<?>) Objects.requireNonNull(client.call("HELLO"));
        assertEquals("master", hello.get(hello.indexOf("role") + 1));
        String lines = String.valueOf(client.call("CLUSTER", "NODES"));
        assertEquals(
                IDS.size(),
                lines.lines().filter(line -> line.contains("master")).count(),
                lines);
        assertTrue(lines.matches("(?s).*:" + ports.get(ownShard) + "@\\d+ myself,master .*"), lines);
        for (int shard = 0; shard < KEYS.size(); shard++) {
            String key = "{" + KEYS.get(shard) + "}direct";
            RespTestClient atShard = connect(clusterPort(id) + shard);
            Object expected = leaders.get(shard).equals(id)
                    ? "OK"
                    : new ErrorReply("MOVED " + slots.get(shard) + " 127.0.0.1:" + ports.get(shard));
            // A node serves the key itself while its replica and the directory name different leaders.
            Await.until(expected + " from " + id, () -> expected.equals(atShard.call("SET", key, id)));
        }
    }

    private static int portOf(List<?> ranges, long slot) {
        return ranges.stream()
                .map(range -> (List<?>) range)
                .filter(range -> (Long) range.get(0) <= slot && slot <= (Long) range.get(1))
                .mapToInt(range -> ((Long) ((List<?>) range.get(2)).get(1)).intValue())
                .sum();
    }

    /** Leaves {@code name} as the value of each key. */
    private void assertSharedStateAndMessagesReachAllShards(String name) throws IOException {
        List<String> ids = List.copyOf(nodes.keySet());
        RespTestClient admin = connect(ids.get(ids.size() - 1));
        RespTestClient user = connect(ids.get(0));
        RespTestClient subscriber = connect(ids.get(1));
        subscriber.call("SUBSCRIBE", CHANNEL);

        Object sha = admin.call("SCRIPT", "LOAD", "return redis.call('set', KEYS[1], '" + name + "')");
        String function = "function(keys) redis.call('publish', '" + CHANNEL
                + "', keys[1]) return redis.call('get', keys[1]) end";
        assertEquals(
                name,
                admin.call(
                        "FUNCTION",
                        "LOAD",
                        "#!lua name=" + name + "\nredis.register_function('" + name + "', " + function + ")"));
        assertEquals("OK", admin.call("CONFIG", "SET", "notify-keyspace-events", "Eg"));
        for (String key : KEYS) {
            assertEquals("OK", user.call("EVALSHA", sha, 1, key));
            assertEquals(name, user.call("FCALL", name, 1, key));
            assertEquals(List.of("message", CHANNEL, key), subscriber.receive());
            assertEquals(1L, user.call("DEL", "{" + key + "}direct"));
            assertEquals(List.of("message", CHANNEL, "{" + key + "}direct"), subscriber.receive());
        }
        user.call("PUBLISH", CHANNEL, name);
        assertEquals(List.of("message", CHANNEL, name), subscriber.receive());
    }

    private RatisNode node(String id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    private int clusterPort(String id) {
        return Objects.requireNonNull(options.get(id)).clusterPort();
    }

    private RespTestClient connect(String id) throws IOException {
        String address = node(id).address();
        return connect(Integer.parseInt(address.substring(address.indexOf(':') + 1)));
    }

    private RespTestClient connect(int port) throws IOException {
        RespTestClient client = new RespTestClient("127.0.0.1", port, (int) RatisTestNodes.TIMEOUT.toMillis());
        clients.add(client);
        return client;
    }
}
