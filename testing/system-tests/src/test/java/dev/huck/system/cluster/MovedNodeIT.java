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

/** Nodes that are known by their names, as pods are, and have another address after each start. */
@Tag("ci")
class MovedNodeIT {
    /** It takes about a second. A JVM would keep the old address for 30 seconds, from a few seconds before this time begins. */
    private static final long PATIENCE = TimeUnit.SECONDS.toNanos(15);

    @TempDir
    Path folder;

    @Test
    void aNodeThatComesBackUnderItsNameAtAnotherAddressIsFoundAtOnce() throws Exception {
        int port = Ports.free();
        names("127.0.0.1 first", "127.0.0.2 second");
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
            names("127.0.0.1 first", "127.0.0.3 second");
            after.launch();
            ClusterProcesses.await("the node listens", () -> answers(after, "PING", "PONG") ? after : null);
            long listens = System.nanoTime();
            ClusterProcesses.await(
                    "a write",
                    () -> answers(first, "SET", "OK") || answers(after, "SET", "OK") ? first : null); // it takes both
            long waited = System.nanoTime() - listens;
            System.out.println("the first write after " + TimeUnit.NANOSECONDS.toMillis(waited) + " ms");
            assertTrue(
                    waited < PATIENCE, () -> "looked for in vain for " + TimeUnit.NANOSECONDS.toMillis(waited) + " ms");
        }
    }

    private NodeProcess node(String name, String host, int port) {
        return new NodeProcess(folder.resolve(name), host, port, List.of("--advertise", name + ":" + port, "-n", name));
    }

    private String jvm() {
        return NodeProcess.QUICK_JVM + " -Djdk.net.hosts.file=" + folder.resolve("hosts");
    }

    private void names(String... lines) throws IOException {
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
