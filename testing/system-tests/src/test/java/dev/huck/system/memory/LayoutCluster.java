package dev.huck.system.memory;

import dev.huck.harness.Await;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.Engine;
import dev.huck.harness.Layout;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Nodes of the clone in some layout, whose first node the tests use. The tags b, c and a belong to the shards 0, 1 and 2. */
record LayoutCluster(Layout layout, ClusterProcesses processes) implements AutoCloseable {
    /** Starts nodes that tolerate the long pauses of a full heap. */
    static LayoutCluster start(Layout layout, Engine engine, Path folder, int nodes, int heapMegabytes)
            throws Exception {
        return start(layout, engine, folder, nodes, NodeProcess.FAST_START_JVM_FLAGS + " -Xmx" + heapMegabytes + "m");
    }

    static LayoutCluster start(Layout layout, Engine engine, Path folder, int nodes, String jvmFlags) throws Exception {
        ClusterProcesses processes =
                layout.cluster(engine, folder, ClusterProcesses.LONG_TIMEOUTS.toArray(String[]::new));
        processes.jvm(jvmFlags);
        LayoutCluster cluster = new LayoutCluster(layout, processes);
        try {
            processes.growOneByOne(nodes);
            layout.awaitGroups(processes);
            cluster.awaitWrites();
            return cluster;
        } catch (Exception | AssertionError e) {
            processes.close();
            throw e;
        }
    }

    NodeProcess node() {
        return processes.nodes().get(0);
    }

    RespTestClient connect() throws IOException {
        return layout.connect(node());
    }

    @Nullable
    Object ask(Object... words) throws IOException {
        try (RespTestClient client = connect()) {
            return client.call(words);
        }
    }

    /** Sends a command to one group. */
    @Nullable
    Object askGroup(String group, Object... words) throws IOException {
        try (RespTestClient client = new RespTestClient(node().port())) {
            return client.pipelineWithRetry(List.of(new Object[] {"RAFT", "GROUP", "USE", group}, words))
                    .get(1);
        }
    }

    /** Returns the sum of a figure of {@code RAFTSTATS} over the layout's groups. */
    long sumOfStats(String name) throws IOException {
        long sum = 0;
        for (String group : layout.groups()) {
            List<?> stats = (List<?>) Objects.requireNonNull(askGroup(group, "RAFTSTATS"));
            sum += Long.parseLong(String.valueOf(stats.get(stats.indexOf(name) + 1)));
        }
        return sum;
    }

    /** Returns a field of {@code INFO}. */
    long info(String section, String field) throws IOException {
        return field(ask("INFO", section), field);
    }

    static long field(@Nullable Object info, String field) {
        return Long.parseLong(Objects.toString(info).replaceAll("(?s).*\n" + field + ":(\\d+).*", "$1"));
    }

    /** Waits until each group takes writes and scripts, and knows the size of the heap. Leaves three keys. */
    void awaitWrites() throws Exception {
        Await.until("writes and scripts", () -> writesInEachShard() && ask("EVAL", "return 1", 1, "a") instanceof Long);
        for (String group : layout.groups()) {
            Await.until(
                    "the size of the heap",
                    () -> writesInEachShard()
                            && askGroup(group, "CONFIG", "GET", "heap-size") instanceof List<?> size
                            && !size.contains("0"));
        }
    }

    /** Kills and restarts all nodes, and waits until they have the same number of keys. */
    void restart() throws Exception {
        Object keys = Objects.requireNonNull(ask("DBSIZE"));
        for (NodeProcess node : processes.nodes()) {
            node.kill();
        }
        for (NodeProcess node : processes.nodes()) {
            node.start();
        }
        // A read waits until the log is replayed, which may take longer than the client's timeout.
        Await.retrying(keys + " keys", () -> keys.equals(ask("DBSIZE")) ? keys : null);
    }

    private boolean writesInEachShard() throws IOException {
        return "OK".equals(ask("SET", "a", 1)) && "OK".equals(ask("SET", "b", 1)) && "OK".equals(ask("SET", "c", 1));
    }

    @Override
    public void close() {
        processes.close();
    }
}
