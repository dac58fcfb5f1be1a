package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.load.LoadGenerator;
import dev.huck.bench.load.LoadSpec;
import dev.huck.bench.load.protocol.LoadOperationMix;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/**
 * Counts elections while ten million elements are written into two hashes, two sorted sets and two streams, and while a
 * million keys are written and overwritten in the coordinator.
 */
final class LargeStateScenario implements BenchmarkScenario {
    private static final long ELEMENTS = 10_000_000;
    private static final long COORDINATOR_KEYS = 1_000_000;
    /** The memory per element that three nodes need together. */
    private static final long BYTES_PER_ELEMENT = 800;

    private static final List<LoadOperationMix> COLLECTION_WRITES =
            List.of(LoadOperationMix.HSET, LoadOperationMix.ZADD, LoadOperationMix.XADD);
    /** Each value size has its own collection. */
    private static final List<Integer> VALUE_SIZES = List.of(100, 20);

    @Override
    public String name() {
        return "large";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        int divisor = context.isQuick() ? 10 : 1;
        long elements = ELEMENTS / divisor;
        context.requireMemory(elements * BYTES_PER_ELEMENT);
        try (BenchmarkedHuckCluster huck = context.cluster(3);
                StabilityMonitor stability = new StabilityMonitor(huck, "SET", "other", "value")) {
            long each = elements / (COLLECTION_WRITES.size() * (long) VALUE_SIZES.size()) + 1;
            for (int size : VALUE_SIZES) {
                for (LoadOperationMix command : COLLECTION_WRITES) {
                    writeEachKey(huck, command, size, each, stability);
                }
            }
            stability.report("%,d elements in six collections".formatted(elements), findings);
        }
        long keys = COORDINATOR_KEYS / divisor;
        try (BenchmarkedHuckCluster coordinator = context.coordinatorCluster();
                StabilityMonitor stability = new StabilityMonitor(coordinator, "KEY", "PUT", "/other", "value")) {
            writeEachKey(coordinator, LoadOperationMix.KEY_PUT, 100, keys, stability);
            writeEachKey(coordinator, LoadOperationMix.KEY_PUT, 100, keys, stability);
            stability.report("%,d keys in the coordinator".formatted(keys), findings);
        }
    }

    private static void writeEachKey(
            BenchmarkedHuckCluster cluster, LoadOperationMix command, int size, long keys, StabilityMonitor stability)
            throws IOException {
        LoadSpec load = new LoadSpec(List.of(cluster.address()), 50, 16, command, size, keys, false, 0, 1, 0, null);
        stability.count(LoadGenerator.runForEachKey(load, cluster.resourceMonitor()));
    }
}
