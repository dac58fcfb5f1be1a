package dev.huck.bench.scenarios.support;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.HuckNodeProcess;
import dev.huck.bench.load.protocol.LoadOperationMix;
import dev.huck.bench.load.protocol.LoadProtocol;
import dev.huck.bench.load.protocol.RespSetGetProtocol;
import dev.huck.harness.Await;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Asks a cluster with shards where its shards and keys are. */
public record ShardLayout(BenchmarkedHuckCluster cluster, int count) {
    private static final int SLOTS = 16_384;
    private static final int REPLICAS = 3;
    private static final int KEYS_PER_PIPELINE = 1_000;

    /** Waits until every shard has all its replicas, and the leaders are spread evenly. */
    public void awaitSettled() throws IOException {
        Await.retrying("cluster with " + count + " settled shards", () -> isSettled() ? this : null);
    }

    private boolean isSettled() throws IOException {
        int nodes = cluster.nodes().size();
        List<HuckNodeProcess> leaders = leaders();
        return hasAllReplicas()
                && leaders.stream()
                        .allMatch(node -> Collections.frequency(leaders, node) <= (count + nodes - 1) / nodes);
    }

    private boolean hasAllReplicas() throws IOException {
        int nodes = cluster.nodes().size();
        List<?> groups = list("RAFT", "GROUP", "LIST");
        for (Object group : groups) {
            List<?> fields = (List<?>) group;
            List<?> voters = (List<?>) fields.get(fields.indexOf("voters") + 1);
            if (!fields.contains("ready") || voters.size() < Math.min(REPLICAS, nodes)) {
                return false;
            }
        }
        return groups.size() > count;
    }

    /** Waits until all nodes have joined, and moves replicas until the nodes have equally many. */
    public void rebalance() throws IOException {
        Await.retrying("cluster of all nodes", () -> cluster.hasLeaderAndAllVoters() && hasAllReplicas() ? this : null);
        try (GroupClient client = new GroupClient(cluster.leader())) {
            client.run("REBALANCE");
        }
        awaitSettled();
    }

    /** Returns the leader of each shard. */
    public List<HuckNodeProcess> leaders() throws IOException {
        List<?> ranges = list("CLUSTER", "SLOTS");
        List<HuckNodeProcess> leaders = new ArrayList<>();
        for (int shard = 0; shard < count; shard++) {
            leaders.add(ownerOf(shard, ranges));
        }
        return leaders;
    }

    private HuckNodeProcess ownerOf(int shard, List<?> ranges) throws IOException {
        long slot = (2L * shard + 1) * SLOTS / (2L * count);
        for (Object each : ranges) {
            List<?> range = (List<?>) each;
            List<?> owner = (List<?>) range.get(2);
            for (HuckNodeProcess node : cluster.nodes()) {
                if ((Long) range.get(0) <= slot
                        && slot <= (Long) range.get(1)
                        && node.clusterAddress(shard).equals(owner.get(0) + ":" + owner.get(1))) {
                    return node;
                }
            }
        }
        throw new IOException("no cluster port serves the slot " + slot);
    }

    /** Returns, for each shard, a protocol that sets those keys of a load that the shard has. */
    public List<LoadProtocol> setsByShard(SetCommandLoad load) throws IOException {
        List<LongStream.Builder> numbers = IntStream.range(0, count)
                .mapToObj(shard -> LongStream.builder())
                .toList();
        try (RespTestClient client = cluster.nodes().get(0).connect()) {
            for (long next = 0; next < load.keys(); ) {
                List<Object[]> questions = LongStream.range(next, Math.min(load.keys(), next + KEYS_PER_PIPELINE))
                        .mapToObj(key -> new Object[] {"CLUSTER", "KEYSLOT", RespSetGetProtocol.key(load.size(), key)})
                        .toList();
                for (Object slot : client.pipeline(questions)) {
                    numbers.get((int) ((Long) slot * count / SLOTS)).add(next++);
                }
            }
        }
        SplittableRandom random = new SplittableRandom();
        return numbers.stream()
                .map(builder -> builder.build().toArray())
                .map(keys -> LoadOperationMix.SET.protocol(
                        load.size(), load.pipeline(), () -> keys[random.nextInt(keys.length)]))
                .toList();
    }

    private List<?> list(Object... words) throws IOException {
        try (RespTestClient client = cluster.nodes().get(0).connect()) {
            Object reply = client.call(words);
            if (reply instanceof List<?> list) {
                return list;
            }
            throw new IOException(List.of(words) + ": " + reply);
        }
    }
}
