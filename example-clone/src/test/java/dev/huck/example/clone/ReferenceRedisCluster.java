package dev.huck.example.clone;

import dev.huck.common.HashSlot;
import dev.huck.harness.Await;
import dev.huck.harness.ProcessStarter;
import dev.huck.harness.RedisProcess;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A real Redis Cluster of three masters with one replica each, whose masters have the slots of the clone's three shards. */
final class ReferenceRedisCluster implements AutoCloseable {
    private static final int SHARDS = ClusterPortFixture.SHARDS;

    /** The nodes {@code i} and {@code i + SHARDS} have shard {@code i}. */
    private final List<RedisProcess> nodes = new ArrayList<>();

    private final List<Integer> busPorts = new ArrayList<>();

    ReferenceRedisCluster(Path folder) throws Exception {
        try {
            for (int i = 0; i < 2 * SHARDS; i++) {
                busPorts.add(Ports.free());
                List<String> options = List.of(
                        ("--cluster-enabled yes --cluster-node-timeout 5000 --repl-diskless-sync-delay 0 --hz 500"
                                        + " --cluster-port " + busPorts.get(i))
                                .split(" "));
                nodes.add(new RedisProcess(
                        ProcessStarter.DIRECT, "redis-server", folder.resolve("redis" + i), Ports.free(), options));
            }
            form();
        } catch (Exception | AssertionError e) {
            close();
            throw e;
        }
    }

    private void form() throws Exception {
        for (int shard = 0; shard < SHARDS; shard++) {
            ask(
                    shard,
                    "CLUSTER",
                    "ADDSLOTSRANGE",
                    HashSlot.firstOf(shard, SHARDS),
                    HashSlot.firstOf(shard + 1, SHARDS) - 1);
        }
        for (int node = 1; node < nodes.size(); node++) {
            ask(node, "CLUSTER", "MEET", "127.0.0.1", nodes.get(0).port(), busPorts.get(0));
        }
        for (int shard = 0; shard < SHARDS; shard++) {
            int replica = shard + SHARDS;
            String master = ask(shard, "CLUSTER", "MYID");
            Await.until(
                    "a replica",
                    () -> ask(replica, "CLUSTER", "REPLICATE", master).equals("OK"));
        }
        for (int shard = 0; shard < SHARDS; shard++) {
            awaitMaster(shard, shard);
        }
    }

    private String ask(int node, Object... command) throws IOException {
        try (RespTestClient client = new RespTestClient(nodes.get(node).port())) {
            return String.valueOf(client.call(command));
        }
    }

    private void awaitMaster(int shard, int master) throws Exception {
        String line = "(?s).*:" + nodes.get(master).port() + "@\\S+ (myself,)?master [^\n]* "
                + HashSlot.firstOf(shard, SHARDS) + "-.*";
        for (int node = 0; node < nodes.size(); node++) {
            int asked = node;
            Await.until(
                    "node " + asked + " knows the master of shard " + shard,
                    () -> ask(asked, "CLUSTER", "NODES").matches(line)
                            && ask(asked, "CLUSTER", "INFO").contains("cluster_state:ok"));
        }
        Await.until(
                "the replica's link",
                () -> ask(other(master), "INFO", "replication").contains("master_link_status:up"));
    }

    private static int other(int node) {
        return (node + SHARDS) % (2 * SHARDS);
    }

    private int master(int shard) throws IOException {
        return ask(shard, "ROLE").startsWith("[master") ? shard : other(shard);
    }

    int portOfMaster(int shard) throws IOException {
        return nodes.get(master(shard)).port();
    }

    void failOver(int shard) throws Exception {
        int next = other(master(shard));
        ask(next, "CLUSTER", "FAILOVER");
        awaitMaster(shard, next);
    }

    @Override
    public void close() {
        nodes.forEach(RedisProcess::close);
    }
}
