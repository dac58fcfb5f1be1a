package dev.huck.system.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes that are known by host name, like Kubernetes pods, and get a new IP address at each start. */
@Tag("ci")
class NodeAddressChangeIT {
    /**
     * Reconnecting takes about a second. The JVM's DNS cache would keep the old address for 30 seconds, starting a few
     * seconds before the measurement.
     */
    private static final long MAX_RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(15);

    @TempDir
    Path folder;

    @Test
    void nodeRestartedUnderSameHostNameAtNewAddressIsReconnectedQuickly() throws Exception {
        int port = Ports.free();
        writeHostsFile("127.0.0.1 first", "127.0.0.2 second");
        try (NodeProcess first = node("first", "127.0.0.1", port).jvm(jvm());
                NodeProcess before = node("second", "127.0.0.2", port).jvm(jvm());
                NodeProcess after = node("second", "127.0.0.3", port).jvm(jvm())) {
            first.launch();
            awaitWrite(first);
            before.launch("-j", "first:" + port);
            ClusterProcesses.await(
                    "two voters",
                    () -> first.info("raft")
                                    .getOrDefault("raft_num_voting_nodes", "")
                                    .equals("2")
                            ? first
                            : null);
            before.terminate();
            writeHostsFile("127.0.0.1 first", "127.0.0.3 second");
            after.launch();
            ClusterProcesses.await("the node listens", () -> answers(after, "PING", "PONG") ? after : null);
            long listens = System.nanoTime();
            ClusterProcesses.await(
                    "a write",
                    () -> answers(first, "SET", "OK") || answers(after, "SET", "OK")
                            ? first
                            : null); // a write needs both nodes
            long waited = System.nanoTime() - listens;
            System.out.println("the first write after " + TimeUnit.NANOSECONDS.toMillis(waited) + " ms");
            assertTrue(
                    waited < MAX_RECONNECT_NANOS,
                    () -> "the moved node was unreachable for " + TimeUnit.NANOSECONDS.toMillis(waited) + " ms");
        }
    }

    private NodeProcess node(String name, String host, int port) {
        return new NodeProcess(folder.resolve(name), host, port, List.of("--advertise", name + ":" + port, "-n", name));
    }

    private String jvm() {
        return NodeProcess.FAST_START_JVM_FLAGS + " -Djdk.net.hosts.file=" + folder.resolve("hosts");
    }

    private void writeHostsFile(String... lines) throws IOException {
        Path next = Files.write(folder.resolve("hosts.next"), List.of(lines));
        Files.move(next, folder.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
    }

    private static void awaitWrite(NodeProcess node) throws Exception {
        ClusterProcesses.await("a leader", () -> answers(node, "SET", "OK") ? node : null);
    }

    private static boolean answers(NodeProcess node, String command, String expected) {
        try {
            Object answer = command.equals("SET") ? node.ask("SET", "k", "v") : node.ask(command);
            return expected.equals(answer);
        } catch (IOException e) {
            return false;
        }
    }
}
