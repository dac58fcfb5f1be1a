package dev.huck.system.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Repeats each write command of each bundled server with ever new arguments in a small heap. The node must stay level, or else refuse
 * the command, report that, restart in the same heap, and recover when the data is deleted. Each command has a group of its own, so
 * dropping that group deletes the data of any server.
 */
@Tag("long")
@Timeout(1500)
class EveryWriteIT {
    private static final int HEAP_MEGABYTES = 48;
    private static final int BATCH_BYTES = 400_000;

    @TempDir
    Path folder;

    private int groups;

    @ParameterizedTest
    @CsvSource({"clone, 90", "coordinator, 12", "ticket, 0", "timeseries, 1", "kvdb, 2"})
    void noWriteStopsTheNode(String server, int leastCommands) throws Exception {
        try (ClusterProcesses cluster =
                ClusterProcesses.withStableLeader(folder, "--durability", "low").launcher(server)) {
            cluster.jvm(NodeProcess.FAST_START_JVM_FLAGS + " -Xmx" + HEAP_MEGABYTES + "m");
            NodeProcess node = cluster.grow(1).awaitLeader();
            Set<String> repeated = new TreeSet<>();
            Set<String> refused = new TreeSet<>();
            for (WriteTemplate.Syntax write : WriteTemplate.writesOf(node)) {
                try (RespTestClient client = connectToNewGroup(node)) {
                    WriteTemplate template = WriteTemplate.find(write, client);
                    if (template != null) {
                        repeated.add(write.name());
                        if (isRefused(template, client)) {
                            // The commands with denyoom all meet the same guard, so a few of them are enough here.
                            checkFullNode(node, write.name(), refused.size() < 3 || !write.isMarkedAsGrowing());
                            refused.add(write.name());
                        }
                    }
                } catch (IOException e) {
                    throw new AssertionError(write.name() + " has stopped the node: " + node.stderr(), e);
                }
                assertEquals("OK", node.askWithRetry("RAFT", "GROUP", "DROP", "g" + groups));
                Await.until(
                        "the heap has room after " + write.name(),
                        () -> !health(node).contains("refuse writes"));
            }
            assertTrue(repeated.size() >= leastCommands, repeated::toString);
        }
    }

    private RespTestClient connectToNewGroup(NodeProcess node) throws Exception {
        String name = "g" + ++groups;
        Await.until("the group is created", () -> "OK".equals(node.ask("RAFT", "GROUP", "CREATE", name)));
        RespTestClient client = new RespTestClient("127.0.0.1", node.port(), 60_000);
        assertEquals("OK", client.call("RAFT", "GROUP", "USE", name));
        return client;
    }

    /** Sends as many bytes as the heap has, unless the node refuses them. */
    private static boolean isRefused(WriteTemplate template, RespTestClient client) throws IOException {
        for (long sent = 0; sent < (long) HEAP_MEGABYTES << 20; sent += BATCH_BYTES) {
            List<Object> replies = client.pipeline(Stream.generate(template::next)
                    .limit(Math.max(1, BATCH_BYTES / template.bytes()))
                    .toList());
            if (replies.stream()
                    .anyMatch(reply -> String.valueOf(reply).matches(".*=OOM (command not|the heap is full).*"))) {
                return true;
            }
        }
        return false;
    }

    private void checkFullNode(NodeProcess node, String command, boolean restarts) throws Exception {
        Await.until(
                "the health reports the heap after " + command,
                () -> health(node).contains("The heap of node"));
        if (restarts) {
            node.kill();
            node.start();
            Await.until("the group serves again after " + command, () -> {
                assertTrue(node.isAlive(), () -> "no restart after " + command);
                try (RespTestClient client = new RespTestClient(node.port())) {
                    client.call("RAFT", "GROUP", "USE", "g" + groups);
                    return client.call("RAFT", "SESSION", "OPEN") instanceof Long;
                }
            });
        }
    }

    private static String health(NodeProcess node) throws IOException {
        return String.valueOf(node.ask("RAFT", "HEALTH"));
    }
}
