package dev.huck.system.campaign;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import dev.huck.system.campaign.RecordedOperation.CommandType;
import dev.huck.system.campaign.RecordedOperation.Completion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Records the value of every key at the end of the cycle that wrote it, and checks that later cycles do not change the
 * value.
 */
public final class FinalValueChecker {
    private static final int BATCH = 200;
    private static final int TIMEOUT_MILLIS = 20_000;

    private final Map<String, String> values = new TreeMap<>();

    /** By key, the writes whose outcome is unknown. One that a broken link has delayed may take effect after its cycle. */
    private final Map<String, List<RecordedOperation>> unknownWrites = new TreeMap<>();

    /** Appends a final read of every key to the history, and records the values, which later cycles must not change. */
    public void recordFinalReads(ClusterProcesses cluster, OperationHistory history) throws Exception {
        List<String> keys = history.calls().stream()
                .map(RecordedOperation::key)
                .distinct()
                .sorted()
                .toList();
        for (RecordedOperation call : history.calls()) {
            if (call.kind().isWrite() && call.outcome() == Completion.UNKNOWN) {
                unknownWrites
                        .computeIfAbsent(call.key(), key -> new ArrayList<>())
                        .add(call);
            }
        }
        for (RecordedOperation read : readAll(cluster.awaitLeader(), keys)) {
            history.add(read);
            values.put(read.key(), read.output());
        }
    }

    /** Returns the keys whose values have changed since the end of the cycle that wrote them. */
    public List<String> changedKeys(ClusterProcesses cluster) throws Exception {
        return readAll(cluster.awaitLeader(), List.copyOf(values.keySet())).stream()
                .filter(read -> !mayBecome(
                        values.get(read.key()), read.output(), unknownWrites.getOrDefault(read.key(), List.of())))
                .map(read -> read.key() + " was " + values.get(read.key()) + " and is " + read.output())
                .toList();
    }

    /** Whether up to three of the writes, each at most once, turn one value into the other. */
    static boolean mayBecome(String from, String to, List<RecordedOperation> writes) {
        return mayBecome(from, to, writes, 3);
    }

    private static boolean mayBecome(String from, String to, List<RecordedOperation> writes, int steps) {
        if (from.equals(to) || steps == 0) {
            return from.equals(to);
        }
        for (RecordedOperation write : writes) {
            List<RecordedOperation> others = new ArrayList<>(writes);
            others.remove(write);
            if (mayBecome(new SequentialKeyModel().step(from, write, null), to, others, steps - 1)) {
                return true;
            }
        }
        return false;
    }

    private static List<RecordedOperation> readAll(NodeProcess node, List<String> keys) throws IOException {
        List<RecordedOperation> reads = new ArrayList<>();
        for (Map.Entry<String, List<String>> group : keys.stream()
                .collect(Collectors.groupingBy(DataLayout::groupOf))
                .entrySet()) {
            reads.addAll(readAll(node, group.getKey(), group.getValue()));
        }
        return reads;
    }

    /** @param group the group to select; empty for none */
    private static List<RecordedOperation> readAll(NodeProcess node, String group, List<String> keys)
            throws IOException {
        List<RecordedOperation> reads = new ArrayList<>();
        try (RespTestClient wire = new RespTestClient(node.host(), node.port(), TIMEOUT_MILLIS)) {
            Object[] use = {"RAFT", "GROUP", "USE", group};
            if (!group.isEmpty()
                    && wire.pipelineWithRetry(List.<Object[]>of(use)).get(0)
                            instanceof RespTestClient.ErrorReply error) {
                throw new IOException("the recovered cluster refused the group " + group + ": " + error.message());
            }
            for (int from = 0; from < keys.size(); from += BATCH) {
                List<String> batch = keys.subList(from, Math.min(keys.size(), from + BATCH));
                long called = System.nanoTime();
                List<Object> replies = wire.pipelineWithRetry(
                        batch.stream().map(key -> new Object[] {"GET", key}).toList());
                long returned = System.nanoTime();
                for (int i = 0; i < batch.size(); i++) {
                    if (replies.get(i) instanceof RespTestClient.ErrorReply failure) {
                        throw new IOException("the recovered cluster refused a read: " + failure.message());
                    }
                    String output = replies.get(i) == null ? "" : (String) replies.get(i);
                    reads.add(new RecordedOperation(
                            -1,
                            node.address(),
                            CommandType.GET,
                            batch.get(i),
                            "",
                            called,
                            returned,
                            Completion.DONE,
                            output));
                }
            }
        }
        return reads;
    }
}
