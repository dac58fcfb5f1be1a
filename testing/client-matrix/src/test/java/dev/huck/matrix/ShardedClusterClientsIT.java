package dev.huck.matrix;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RequiredPrograms;
import dev.huck.harness.RespTestClient;
import dev.huck.matrix.ClientWorkload.FailoverPhase;
import dev.huck.matrix.ClientWorkload.PhaseStats;
import dev.huck.raft.testkit.cluster.Ports;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Cluster clients write to the cluster ports of a clone with shards, while nodes are restarted, added, drained and killed. */
@Tag("long")
class ShardedClusterClientsIT {
    private static final int SHARDS = 6;
    private static final String OPTIONS = "--shards " + SHARDS
            + " --election-timeout-min 1500ms --election-timeout-max 2s --leader-patience 15s --request-timeout 20s";

    /** How often each client must write after a change. */
    private static final int WRITES = 30;

    private static final long PAUSE_MILLIS = 200;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private final Map<NodeProcess, String> clusterAddresses = new HashMap<>();
    private final List<ClientWorkload> runs = new ArrayList<>();
    private final List<Executable> expectations = new ArrayList<>();
    private FailoverPhase phase = FailoverPhase.CONNECT;

    @Test
    @Timeout(900)
    void clientsLoseNoWriteAndSeeErrorsOnlyWhenANodeStops() throws Exception {
        RequiredPrograms.require("redis-cli");
        try (ClusterProcesses cluster = new ClusterProcesses(folder, OPTIONS.split(" "))) {
            NodeProcess killed = addNode(cluster);
            NodeProcess drained = addNode(cluster);
            NodeProcess survivor = addNode(cluster);
            cluster.awaitVoters(3);
            awaitMasters(survivor, 3);
            Await.until("two leaders on each node", () -> leaders(survivor).equals(List.of(2L, 2L, 2L)));
            startClients(
                    survivor,
                    Stream.of(survivor, drained, killed)
                            .map(clusterAddresses::get)
                            .toList());
            endPhase("start", survivor, FailoverPhase.HAND_OVER);

            drained.terminate();
            drained.start();
            endPhase("restart", survivor, FailoverPhase.HAND_OVER);
            awaitMasters(survivor, 3);
            endPhase("return", survivor, FailoverPhase.HAND_OVER);

            addNode(cluster);
            cluster.awaitVoters(4);
            change(survivor, "RAFT", "GROUP", "REBALANCE");
            awaitMasters(survivor, 4);
            endPhase("add", survivor, FailoverPhase.HAND_OVER);

            change(survivor, "RAFT", "GROUP", "DRAIN", drained.address());
            endPhase("drain", survivor, FailoverPhase.HAND_OVER);

            change(cluster.awaitLeader(), "RAFTREMOVEPEER", drained.address());
            drained.terminate();
            endPhase("remove", survivor, FailoverPhase.KILL);

            awaitMasters(survivor, 3);
            killed.kill();
            awaitMasters(survivor, 2);
            endPhase("kill", survivor, FailoverPhase.KILL);
            endPhase("recovered", survivor, FailoverPhase.KILL);

            runs.forEach(ClientWorkload::close);
            for (ClientWorkload run : runs) {
                expectNoLoss(run, survivor);
            }
            expectCompleteFlush(survivor, killed);
        } finally {
            runs.forEach(ClientWorkload::close);
        }
        assertAll(expectations);
    }

    private NodeProcess addNode(ClusterProcesses cluster) throws Exception {
        int port = Ports.freeRange(SHARDS);
        NodeProcess node = cluster.add("--cluster-port", port + "-" + (port + SHARDS - 1));
        clusterAddresses.put(node, node.host() + ":" + port);
        return node;
    }

    private void startClients(NodeProcess node, List<String> seeds) throws Exception {
        List<RedisClientMatrixRow> rows = new ArrayList<>(ShardedClusterClients.all());
        node.ask("CONFIG", "SET", "notify-keyspace-events", "Ex");
        rows.addAll(ShardedClusterClients.applications(node.address()));
        for (RedisClientMatrixRow row : rows) {
            String reason = row.skipReason(node);
            if (reason.isEmpty()) {
                runs.add(new ClientWorkload(row, seeds, PAUSE_MILLIS));
            } else {
                RequiredPrograms.reportSkipped(row.client() + ": " + reason);
            }
        }
    }

    private static void change(NodeProcess node, Object... command) throws Exception {
        try (RespTestClient client = new RespTestClient(node.host(), node.port(), 180_000)) {
            Object reply = client.call(command);
            assertTrue(!(reply instanceof RespTestClient.ErrorReply), List.of(command) + ": " + reply);
        }
    }

    /** Returns how many shards each node leads, for the nodes that lead any. The ids of a node's ports begin alike. */
    private static List<Long> leaders(NodeProcess node) throws Exception {
        Map<String, Long> slots = new HashMap<>();
        for (String line : String.valueOf(node.ask("CLUSTER", "NODES")).lines().toList()) {
            Stream.of(line.split(" "))
                    .filter(word -> word.matches("\\d+-\\d+"))
                    .map(range -> range.split("-"))
                    .forEach(range -> slots.merge(
                            line.substring(0, 16), Long.parseLong(range[1]) - Long.parseLong(range[0]) + 1, Long::sum));
        }
        return slots.values().stream()
                .map(count -> Math.round(count * SHARDS / 16384.0))
                .toList();
    }

    /** Waits longer than {@link Await} does, because a new replica takes over only after 25 election timeouts. */
    private void awaitMasters(NodeProcess node, int count) throws Exception {
        long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
        while (leaders(node).size() != count) {
            assertTrue(
                    System.nanoTime() < end,
                    "expected " + count + " nodes with slots: " + node.ask("CLUSTER", "NODES"));
            Thread.sleep(250);
        }
    }

    /** Lets every client write some more, checks the topology, and judges what the clients saw since the last call. */
    private void endPhase(String name, NodeProcess node, FailoverPhase next) throws Exception {
        List<Integer> before = runs.stream().map(run -> run.stats(phase).done).toList();
        long end = System.nanoTime() + Await.TIMEOUT.toNanos();
        for (int i = 0; i < runs.size(); i++) {
            String client = runs.get(i).row.client();
            // Each step of these clients visits every master.
            int writes = client.endsWith("functions") || client.endsWith("scan") ? WRITES / SHARDS : WRITES;
            boolean hasWritten = runs.get(i).awaitDone(before.get(i) + writes, end);
            expectations.add(() -> assertTrue(hasWritten, client + " has stopped writing at: " + name));
        }
        awaitClusterCheck(node);
        for (ClientWorkload run : runs) {
            PhaseStats stats = run.stats(phase);
            run.enter(next);
            String client = run.row.client();
            System.out.printf(
                    "%-9s %-18s %4d writes, longest gap %5s ms, %d errors %s%n",
                    name,
                    client,
                    stats.done,
                    stats.gap(),
                    stats.errors.size(),
                    stats.errors.stream().distinct().limit(3).toList());
            List<String> wrong = stats.errors.stream()
                    .filter(error -> error.contains(ShardedClusterClients.WRONG))
                    .toList();
            expectations.add(() -> assertEquals(List.of(), wrong, client + " at: " + name));
            if (!name.equals("kill") && !name.equals("restart")) {
                // Redisson closes its connections to an old master, whatever is in flight.
                List<String> errors = stats.errors.stream()
                        .filter(error -> !error.matches("(?s)Redis server response timeout.* ! R:.*"))
                        // The removed node stops too, and redis-py then repeats the command at all masters, as it would
                        // in Redis.
                        .filter(error -> !(name.equals("remove")
                                && error.matches(".*Library ('.*' already exists|not found).*")))
                        // A node that stops can't confirm that every shard has got a library.
                        .filter(error -> !(name.equals("remove") && error.contains("UNKNOWN the change is recorded")))
                        .toList();
                expectations.add(() -> assertEquals(List.of(), errors, client + " at: " + name + " " + run.warnings()));
            }
        }
        phase = next;
    }

    /** The check asks one node after the other, so it fails if a shard changes its leader meanwhile. */
    private void awaitClusterCheck(NodeProcess node) throws Exception {
        Await.until("redis-cli --cluster check to pass", () -> {
            String report = RedisCliProcessClientFactory.run(
                    List.of("redis-cli", "--cluster", "check", clusterAddresses.get(node)), "");
            boolean passes = report.contains("[OK] All nodes agree about slots configuration")
                    && report.contains("[OK] All 16384 slots covered")
                    && !report.contains("[ERR]")
                    && !report.contains("[WARNING]");
            if (!passes) {
                System.out.println(report);
                Thread.sleep(1_000);
            }
            return passes;
        });
    }

    /** The client connects while a node is down, and flushes after that node has taken its shards back. */
    private void expectCompleteFlush(NodeProcess node, NodeProcess stopped) throws Exception {
        RedisClientMatrixRow row = ShardedClusterClients.allMasters("flush");
        if (!row.skipReason(node).isEmpty()) {
            return;
        }
        try (ListPushClient client = row.connector().open(row.mode(), "flush", List.of(clusterAddresses.get(node)))) {
            client.push(0);
            stopped.start();
            awaitMasters(node, 3);
            client.push(1);
        }
        Object left = node.ask("DBSIZE");
        expectations.add(() -> assertEquals(0L, left, "keys after FLUSHALL"));
    }

    private void expectNoLoss(ClientWorkload run, NodeProcess node) throws Exception {
        List<Object> command = new ArrayList<>(List.of("MGET"));
        command.addAll((List<?>) node.ask("KEYS", run.key + ":*"));
        Map<String, Integer> increments = new HashMap<>();
        if (node.ask(command.toArray()) instanceof List<?> values) {
            for (int i = 0; i < values.size(); i++) {
                String number = command.get(i + 1)
                        .toString()
                        .substring(run.key.length() + 1)
                        .split(":", 2)[0];
                increments.merge(number, Integer.parseInt(values.get(i).toString()), Integer::sum);
            }
        }
        int expected =
                run.row.client().equals(ShardedClusterClients.BENCHMARK) ? ShardedClusterClients.BENCHMARK_REQUESTS : 1;
        int lost = run.countLost(increments.keySet().stream()
                .filter(number -> increments.get(number) >= expected)
                .toList());
        long repeated =
                increments.values().stream().filter(count -> count > expected).count();
        System.out.printf(
                "%-18s %4d stored, %d lost, %d repeated%n", run.row.client(), increments.size(), lost, repeated);
        expectations.add(() -> assertEquals(0, lost, run.row.client() + " has lost writes"));
    }
}
