package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RequiredPrograms;
import dev.huck.harness.RespTestClient;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.StatefulRedisConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that clients need not know the leader: any node serves them, or redirects them in the way that they expect. */
@Timeout(180)
@Tag("ci")
class AnyNodeIT {
    /** A cluster with the default {@code --redirect}, shared by several tests. */
    @AutoClose
    private static ClusterProcesses shared;

    @TempDir
    Path folder;

    @BeforeAll
    static void createCluster(@TempDir Path folder) {
        shared = ClusterProcesses.withStableLeader(folder);
    }

    private ClusterProcesses threeNodes(String... options) throws Exception {
        ClusterProcesses cluster = ClusterProcesses.withStableLeader(folder, options);
        try {
            return cluster.grow(3);
        } catch (Exception | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    private static NodeProcess follower(ClusterProcesses cluster) throws Exception {
        return cluster.others(cluster.awaitLeader()).get(0);
    }

    @Test
    void redisCliWorksInEveryModeAgainstAFollower() throws Exception {
        RequiredPrograms.require("redis-cli");
        SharedTestCluster.reset(shared);
        String port = "" + follower(shared).port();
        assertEquals("OK\n", cli("", port, "SET", "a", "1"));
        assertEquals("2\n", cli("", port, "-3", "INCR", "a"));
        assertEquals("2\n", cli("", port, "-c", "GET", "a"));
        assertEquals("3\n4\n", cli("incr a\nincr a\n", port));
        assertEquals("a\n", cli("", port, "--scan"));
        assertTrue(cli("SET b 1\r\nSET c 2\r\n", port, "--pipe").contains("errors: 0, replies: 2"));
        assertTrue(cli("", port, "-i", "0.1", "-r", "2", "INFO", "server").contains("redis_version:"));
        assertTrue(cli("", port, "--cluster", "check", "127.0.0.1:" + port).contains("All 16384 slots covered"));
    }

    /** Commands that arrive at any node during a leadership transfer are delayed instead of failing. */
    @Test
    void clientsSeeNoErrorDuringLeadershipTransfer() throws Exception {
        SharedTestCluster.reset(shared);
        AtomicBoolean stopped = new AtomicBoolean();
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<Future<Long>> clients = new ArrayList<>();
            for (NodeProcess node : shared.nodes()) {
                clients.add(threads.submit(() -> increments(node, stopped)));
            }
            for (int i = 0; i < 3; i++) {
                NodeProcess leader = shared.awaitLeader();
                assertEquals("OK", leader.ask("RAFT", "TRANSFER"));
                Thread.sleep(100); // Let the clients run for a while between transfers.
            }
            stopped.set(true);
            long done = 0;
            for (Future<Long> client : clients) {
                done += client.get();
            }
            assertEquals("" + done, shared.awaitLeader().ask("GET", "counter"));
        } finally {
            stopped.set(true);
            threads.shutdownNow();
        }
    }

    /** Sends pipelined increments, so that the order of the replies is checked too. */
    private static long increments(NodeProcess node, AtomicBoolean stopped) throws IOException {
        long done = 0;
        try (RespTestClient wire = new RespTestClient(node.port())) {
            while (!stopped.get()) {
                long last = 0;
                for (int i = 0; i < 4; i++) {
                    wire.send("INCR", "counter");
                }
                for (int i = 0; i < 4; i++) {
                    Object reply = wire.receive();
                    assertTrue(reply instanceof Long value && value > last, reply + " after " + last);
                    last = (Long) reply;
                    done++;
                }
            }
        }
        return done;
    }

    @Test
    void lettuceReconnectsWithoutErrorWhenItsNodeShutsDown() throws Exception {
        NodeProcess leader = SharedTestCluster.reset(shared);
        RedisClient client = RedisClient.create("redis://127.0.0.1:" + leader.port());
        ExecutorService threads = Executors.newSingleThreadExecutor();
        try (StatefulRedisConnection<String, String> connection = client.connect()) {
            Future<Integer> ended = threads.submit(leader::terminate);
            long sent = 0;
            while (!ended.isDone() || sent < 100) {
                assertEquals(++sent, connection.sync().incr("moved"));
            }
            assertEquals(0, ended.get());
        } finally {
            threads.shutdownNow();
            client.shutdown();
        }
    }

    @Test
    void redisClusterClientsGetMovedRedirectsAndSeeDeadNodes() throws Exception {
        RequiredPrograms.require("redis-cli");
        try (ClusterProcesses cluster = threeNodes("--redirect", "moved")) {
            NodeProcess leader = cluster.awaitLeader();
            NodeProcess follower = follower(cluster);
            assertEquals(
                    new RespTestClient.ErrorReply("MOVED 15495 " + leader.address()), follower.ask("SET", "a", "1"));
            assertEquals(new RespTestClient.ErrorReply("MOVED 15495 " + leader.address()), follower.ask("GET", "x{a}"));
            assertEquals("OK\n", cli("", "" + follower.port(), "-c", "SET", "a", "1"));

            NodeProcess dead = cluster.others(leader).get(1);
            dead.kill();
            String nodes = (String) follower.ask("CLUSTER", "NODES");
            assertTrue(
                    nodes.lines().anyMatch(line -> line.contains(dead.address()) && line.endsWith(" disconnected")),
                    nodes);
        }
    }

    @Test
    void sentinelClientsAreDisconnectedWhenTheirNodeLosesLeadership() throws Exception {
        try (ClusterProcesses cluster = threeNodes("--redirect", "sentinel")) {
            NodeProcess leader = cluster.awaitLeader();
            assertEquals(
                    new RespTestClient.ErrorReply("READONLY You can't write against a read only replica."),
                    follower(cluster).ask("SET", "a", "1"));
            try (RespTestClient client = new RespTestClient(leader.port());
                    RespTestClient listener = new RespTestClient(leader.port())) {
                assertEquals("OK", client.call("SET", "a", "1"));
                assertEquals(List.of("subscribe", "+switch-master", 1L), listener.call("SUBSCRIBE", "+switch-master"));
                leader.ask("RAFT", "TRANSFER");
                assertEquals("", client.readUntilClosed());
                List<?> message = (List<?>) listener.receive();
                NodeProcess next = cluster.awaitLeader();
                assertNotEquals(leader, next);
                assertEquals("mymaster 127.0.0.1 " + leader.port() + " 127.0.0.1 " + next.port(), message.get(2));
            }
        }
    }

    private String cli(String input, String port, String... words) throws Exception {
        List<String> command = new ArrayList<>(List.of("redis-cli", "-p", port));
        command.addAll(List.of(words));
        Path in = Files.writeString(folder.resolve("in"), input);
        Path out = folder.resolve("out");
        Process process = new ProcessBuilder(command)
                .redirectInput(in.toFile())
                .redirectErrorStream(true)
                .redirectOutput(out.toFile())
                .start();
        assertTrue(process.waitFor(60, TimeUnit.SECONDS), "no end: " + command);
        return Files.readString(out);
    }
}
