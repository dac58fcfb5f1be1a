package dev.huck.coordination.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the manual's procedures for changing passwords and the peer secret, and writes after every step. */
@Tag("long")
class SecretRotationIT {
    private static final String OLD = "old-password";
    private static final String NEW = "new-password";

    @TempDir
    Path folder;

    /** The password with which the test's clients log in as the user default. */
    private String clientPassword = OLD;

    private ClusterProcesses start(String... options) throws Exception {
        return ClusterProcesses.withStableLeader(folder, options)
                .launcher("coordinator")
                .connectWith((host, port) -> {
                    RespTestClient client = new RespTestClient(port);
                    assertEquals("OK", client.call("AUTH", clientPassword));
                    return client;
                })
                .grow(3);
    }

    /** Runs one of the commands in the manual's section, and waits until all nodes have applied it. */
    private static void runStep(ClusterProcesses cluster, String start, int number) throws Exception {
        String command = ManualPage.find("users.md", "Change a password", "`(" + start + " .*?)`")
                .get(number);
        Object reply = cluster.awaitLeader().ask((Object[]) command.split(" ", -1));
        assertTrue("OK".equals(reply) || reply instanceof Long, command + ": " + reply);
        cluster.awaitCaughtUp();
    }

    private static void assertLogins(ClusterProcesses cluster, String user, String password, boolean isAccepted)
            throws IOException {
        for (NodeProcess node : cluster.alive()) {
            try (RespTestClient client = new RespTestClient(node.port())) {
                assertEquals(isAccepted, "OK".equals(client.call("AUTH", user, password)), password);
            }
        }
    }

    private static void assertAllNodesWrite(ClusterProcesses cluster) throws IOException {
        for (NodeProcess node : cluster.alive()) {
            Object reply = node.askWithRetry("BLOB", "PUT", "/written", node.address());
            assertInstanceOf(List.class, reply, String.valueOf(reply));
        }
    }

    private static void rollingRestart(ClusterProcesses cluster, Consumer<NodeProcess> change) throws Exception {
        for (NodeProcess node : cluster.nodes()) {
            assertEquals(0, node.terminate());
            assertAllNodesWrite(cluster);
            change.accept(node);
            node.start();
            Await.until("the node to be ready", () -> "OK".equals(node.ask("RAFT", "READY")));
            assertAllNodesWrite(cluster);
        }
    }

    @Test
    void passwordsChangeWithoutAFailedLogin() throws Exception {
        Path file = Files.writeString(folder.resolve("auth"), OLD + "\n");
        try (ClusterProcesses cluster = start("--auth-file", file.toString())) {
            changePasswordOfAUser(cluster);

            runStep(cluster, "ACL SETUSER default", 0);
            assertLogins(cluster, "default", OLD, true);
            clientPassword = NEW;
            Files.writeString(file, NEW + "\n");
            rollingRestart(cluster, node -> {});
            runStep(cluster, "ACL SETUSER default", 1);
            assertLogins(cluster, "default", OLD, false);
            assertAllNodesWrite(cluster);
        }
    }

    private void changePasswordOfAUser(ClusterProcesses cluster) throws Exception {
        assertEquals("OK", cluster.awaitLeader().ask("ACL", "SETUSER", "shop", "on", ">" + OLD, "~*", "+@all"));
        runStep(cluster, "ACL SETUSER shop", 0);
        assertLogins(cluster, "shop", OLD, true);
        assertLogins(cluster, "shop", NEW, true);
        NodeProcess follower = cluster.others(cluster.awaitLeader()).get(0);
        String lock = "http://" + follower.address() + "/api/locks/job";
        try (RespTestClient open = new RespTestClient(follower.port());
                CurlProcess http = new CurlProcess(folder, "-s", "-w", "closed", "-u", "shop:" + OLD, lock)) {
            assertEquals("OK", open.call("AUTH", "shop", OLD));
            http.await("granted", 1);

            runStep(cluster, "ACL SETUSER shop", 1);
            assertLogins(cluster, "shop", OLD, false);
            assertLogins(cluster, "shop", NEW, true);
            assertEquals("PONG", open.call("PING"));

            runStep(cluster, "CLIENT KILL", 0);
            assertThrows(IOException.class, open::receive);
            http.await("closed", 1);
        }
    }

    @Test
    void peerSecretChangesWhileAllRunningNodesWrite() throws Exception {
        String before = Files.writeString(folder.resolve("before"), "the-old-secret-of-peers\n")
                .toString();
        String after = Files.writeString(folder.resolve("after"), "the-new-secret-of-peers\n")
                .toString();
        try (ClusterProcesses cluster = start("--auth", OLD, "--peer-secret-file", before)) {
            rollingRestart(
                    cluster,
                    node -> node.withoutOption("--peer-secret-file")
                            .withOption("--peer-secret-file", after)
                            .withOption("--peer-secret-before-file", before));
            rollingRestart(cluster, node -> node.withoutOption("--peer-secret-before-file"));
            for (NodeProcess node : cluster.nodes()) {
                assertEquals(
                        List.of(),
                        node.stderr()
                                .lines()
                                .filter(line -> line.contains("refusing "))
                                .toList());
            }
        }
    }
}
