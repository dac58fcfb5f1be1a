package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.HuckNodeProcess;
import dev.huck.bench.load.OneShotClient;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.ShardLayout;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** Fills six shards on three nodes, and on six nodes, until writes are refused for lack of memory. */
final class ShardCapacityScenario implements BenchmarkScenario {
    private static final int SHARDS = 6;
    private static final int HEAP_MB = 128;
    private static final String VALUE = "v".repeat(1_000);
    private static final int BATCH_KEYS = 500;

    /** A refusal counts only if it lasts, because a node accepts writes again once it has collected its garbage. */
    private static final int MAX_REFUSALS = 4;

    private static final double REFUSAL_PAUSE_SECONDS = 0.4;

    @Override
    public String name() {
        return "shard-capacity";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        long ofThree = capacity(context, 3);
        String what = "values of 1,000 bytes in heaps of " + HEAP_MB + " MB, six nodes against three";
        findings.accept(ScenarioResult.of(what, (double) capacity(context, 6), "keys")
                .withBaseline((double) ofThree)
                .atLeast(1.7));
    }

    private static long capacity(BenchmarkScenarioContext context, int nodes) throws IOException {
        try (BenchmarkedHuckCluster cluster = context.clusterWithHeap(HEAP_MB, nodes, "--shards", "" + SHARDS)) {
            new ShardLayout(cluster, SHARDS).rebalance();
            try (RespTestClient client = cluster.nodes().get(0).connect()) {
                long keys = fill(client);
                Object stored = client.pipelineWithRetry(List.<Object[]>of(new Object[] {"DBSIZE"}))
                        .get(0);
                if (!(stored instanceof Long size && size >= keys)) {
                    throw new IOException(keys + " keys were acknowledged, but DBSIZE says " + stored);
                }
                for (HuckNodeProcess node : cluster.nodes()) {
                    OneShotClient.call(node.address(), "PING"); // Fails if a node has run out of memory.
                }
                return keys;
            }
        }
    }

    /** Returns the number of keys before the first batch that is refused for good. */
    private static long fill(RespTestClient client) throws IOException {
        long keys = 0;
        for (int refusals = 0; refusals < MAX_REFUSALS; ) {
            List<Object[]> batch = LongStream.range(keys, keys + BATCH_KEYS)
                    .mapToObj(key -> new Object[] {"SET", "key:" + key, VALUE})
                    .toList();
            boolean isRefused = false;
            for (Object reply : client.pipelineWithRetry(batch)) {
                if (reply instanceof RespTestClient.ErrorReply error) {
                    if (!error.message().startsWith("OOM ")) {
                        throw new IOException("after " + keys + " keys: " + error.message());
                    }
                    isRefused = true;
                }
            }
            if (isRefused) {
                refusals++;
                BenchmarkScenarioContext.sleep(REFUSAL_PAUSE_SECONDS);
            } else {
                refusals = 0;
                keys += BATCH_KEYS;
            }
        }
        return keys;
    }
}
