package dev.huck.system.campaign;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.Wire;
import dev.huck.system.campaign.Call.Kind;
import dev.huck.system.campaign.Call.Outcome;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Records the value of every key at the end of the cycle that wrote it, and checks that later cycles do not change the
 * value.
 */
public final class Settled {
    private static final int BATCH = 200;
    private static final int TIMEOUT_MILLIS = 20_000;

    private final Map<String, String> values = new TreeMap<>();

    /** Appends a final read of every key to the history, and records the values, which later cycles must not change. */
    public void read(ClusterProcesses cluster, History history) throws Exception {
        List<String> keys =
                history.calls().stream().map(Call::key).distinct().sorted().toList();
        for (Call read : readAll(cluster.awaitLeader(), keys)) {
            history.add(read);
            values.put(read.key(), read.output());
        }
    }

    /** Returns the keys whose values have changed since the end of the cycle that wrote them. */
    public List<String> changed(ClusterProcesses cluster) throws Exception {
        return readAll(cluster.awaitLeader(), List.copyOf(values.keySet())).stream()
                .filter(read -> !read.output().equals(values.get(read.key())))
                .map(read -> read.key() + " was " + values.get(read.key()) + " and is " + read.output())
                .toList();
    }

    private static List<Call> readAll(NodeProcess node, List<String> keys) throws IOException {
        List<Call> reads = new ArrayList<>();
        try (Wire wire = new Wire(node.host(), node.port(), TIMEOUT_MILLIS)) {
            for (int from = 0; from < keys.size(); from += BATCH) {
                List<String> batch = keys.subList(from, Math.min(keys.size(), from + BATCH));
                long called = System.nanoTime();
                List<Object> replies = wire.insist(
                        batch.stream().map(key -> new Object[] {"GET", key}).toList());
                long returned = System.nanoTime();
                for (int i = 0; i < batch.size(); i++) {
                    if (replies.get(i) instanceof Wire.Failure failure) {
                        throw new IOException("the recovered cluster refused a read: " + failure.message());
                    }
                    String output = replies.get(i) == null ? "" : (String) replies.get(i);
                    reads.add(new Call(
                            -1, node.address(), Kind.GET, batch.get(i), "", called, returned, Outcome.DONE, output));
                }
            }
        }
        return reads;
    }
}
