package dev.huck.matrix;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks when the replicated settings of a {@code redis.conf} take effect. */
@Tag("long")
@Timeout(180)
class RedisConfigurationFileIT {
    private static final String WARNING = "maxmemory applies only to a new cluster, and this cluster has '1000'";

    @TempDir
    Path folder;

    private String file() throws Exception {
        String text = """
                maxmemory 256mb
                maxmemory-policy allkeys-lru
                notify-keyspace-events Ex
                slowlog-max-len 7
                tracking-table-max-keys 9
                """;
        return Files.writeString(folder.resolve("redis.conf"), text).toString();
    }

    @Test
    void fileConfiguresANewClusterAndNeverOverridesConfigSet() throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(folder, "--config", file())) {
            NodeProcess first = cluster.add();
            assertEquals("268435456", setting(first, "maxmemory"));
            assertEquals("allkeys-lru", setting(first, "maxmemory-policy"));
            assertEquals("xE", setting(first, "notify-keyspace-events"));
            assertEquals("OK", first.ask("CONFIG", "SET", "maxmemory", "1000", "slowlog-max-len", "8"));

            first.terminate();
            first.start();
            cluster.grow(2);

            for (NodeProcess node : cluster.nodes()) {
                ClusterProcesses.await("the warning", () -> node.stderr().contains(WARNING) ? true : null);
                assertEquals("1000", setting(node, "maxmemory"));
                assertEquals("7", setting(node, "slowlog-max-len"));
                assertEquals("9", setting(node, "tracking-table-max-keys"));
                assertFalse(node.stderr().contains("notify-keyspace-events applies"), node.stderr());
            }
        }
    }

    @Test
    void fileConfiguresAClusterWhoseNodesStartTogether() throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(folder)) {
            List<String> options = List.of("--config", file(), "--expect", "2");
            NodeProcess one = cluster.prepare(options);
            NodeProcess other = cluster.prepare(options);
            one.launch("--join", other.address());
            other.start("--join", one.address());
            one.awaitListening();
            for (NodeProcess node : cluster.nodes()) {
                ClusterProcesses.await(
                        "maxmemory", () -> setting(node, "maxmemory").equals("268435456") ? true : null);
            }
        }
    }

    @Test
    void nodeKeepsItsDataInTheCurrentFolderWhenARedisDirectiveIsAdded() throws Exception {
        int port = Ports.free();
        Path file = Files.writeString(folder.resolve("node.conf"), "dir .\nport " + port + "\n");
        try (NodeProcess node = new NodeProcess(folder.resolve("node"), port, List.of("--config", file.toString()))) {
            node.runVerbatimIn(Files.createDirectory(folder.resolve("current"))).start();
            assertEquals("OK", node.askWithRetry("SET", "key", "kept"));
            node.terminate();
            Files.writeString(file, "daemonize no\n", StandardOpenOption.APPEND);
            assertEquals("kept", node.start().askWithRetry("GET", "key"));
        }
    }

    private static String setting(NodeProcess node, String name) throws Exception {
        return node.result("CONFIG", "GET", name) instanceof Result.Array reply
                ? reply.elements().get(1).asString()
                : "";
    }
}
