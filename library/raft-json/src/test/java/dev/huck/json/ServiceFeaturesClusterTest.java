package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.Options;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
@Timeout(120)
class ServiceFeaturesClusterTest {
    /** Sends an inline command, as a user unless that is empty, and returns the first line of its reply. */
    static String send(Node node, String user, String command) throws IOException {
        int port = Integer.parseInt(node.address().replaceAll(".*:", ""));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            String first = user.isEmpty() ? "ping" : "auth " + user + " secret";
            socket.getOutputStream().write((first + "\r\n" + command + "\r\n").getBytes(StandardCharsets.UTF_8));
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            assertReply(user.isEmpty() ? "-NOAUTH" : "+OK", in.readLine());
            return in.readLine();
        }
    }

    private static void assertReply(String start, String reply) {
        assertTrue(reply.startsWith(start), reply);
    }

    @Test
    void usersAreKnownThroughAFollowerAndHaveOnlyTheirRights() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, Till::machine)
                .options(options -> options.forward(true).password("secret"))
                .start()) {
            cluster.send("acl", "setuser", "anna", "on", ">secret", "+pay", "+paidbycaller")
                    .orThrow();
            cluster.send("acl", "setuser", "ben", "on", ">secret", "~*", "+@all", "-pay")
                    .orThrow();
            Node follower = cluster.node((cluster.leader() + 1) % 3);
            // This read waits until the follower has the users.
            assertEquals(":0", send(follower, "default", "paidbycaller"));

            assertEquals(":5", send(follower, "anna", "pay 5"));
            for (int node = 0; node < 3; node++) {
                assertEquals(":0", send(cluster.node(node), "default", "paidbycaller"));
                assertEquals(":7", send(cluster.node(node), "anna", "huck.once key pay 2"));
                assertEquals(":7", send(cluster.node(node), "anna", "paidbycaller"));
            }
            assertReply("-KEYREUSED", send(follower, "default", "huck.once key pay 2"));
            assertReply("-NOAUTH", send(follower, "", "huck.once other pay 2"));
            assertReply("-NOPERM", send(follower, "ben", "huck.once other pay 2"));
            assertReply("-NOPERM", send(follower, "ben", "huck.as ben pay 2"));
            assertReply("-NOPERM", send(follower, "ben", "huck.once other huck.as anna pay 2"));
            assertReply("-NOPERM", send(follower, "default", "huck.as anna pay 2"));
            assertReply("-ERR unknown", send(follower, "ben", "huck.once a huck.once b pay 2"));
            assertReply("-ERR wrong number", send(follower, "default", "huck.once a"));
            for (String prefix : List.of("", "huck.once other ", "huck.as default ")) {
                assertReply("-ERR the command 'settle' is internal", send(follower, "default", prefix + "settle 1"));
            }
            assertReply("-ERR the command 'recovered' is internal", send(follower, "default", "recovered"));
            assertEquals(8, Calls.withKey(cluster.as(Till.class), "other").pay(1));
            cluster.send("raft", "compare").orThrow();
            try (Client client = cluster.client()) {
                assertEquals(
                        List.of("anna", "anna", "default"),
                        client.feed(Till.Event.class).read(0, 10, Duration.ofSeconds(30)).stream()
                                .map(event -> ((Till.Paid) event.value()).user())
                                .toList());
            }
        }
    }

    @Test
    void serviceLearnsOfARestoreAndAForcedConfigurationButNotOfARestart(@TempDir Path folder) throws Exception {
        Options.Builder restored = Options.builder().directory(folder).address("127.0.0.1:0");
        try (TestCluster cluster = TestCluster.of(1, Till::machine).start()) {
            cluster.as(Till.class).pay(1);
            Path backup =
                    Path.of(cluster.send("raft", "group", "backup").orThrow().asString());
            assertEquals(1, recoveries(restored.restore(backup).build()));
        }
        Options restarted =
                Options.builder().directory(folder).address("127.0.0.1:0").build();
        assertEquals(1, recoveries(restarted));
        try (NodeDirectory directory = NodeDirectory.open(folder)) {
            directory.forceConfiguration().carryOut();
        }
        assertEquals(2, recoveries(restarted));
    }

    private static int recoveries(Options options) {
        try (Node node = Node.open(options, Till::machine);
                Client client = node.client()) {
            return client.as(Till.class).recoveries();
        }
    }

    @Test
    void serviceLearnsThatItsGroupWasCreatedAgain() {
        try (TestCluster cluster =
                TestCluster.of(1, Till::machine).kind("till", Till::machine).start()) {
            assertEquals(
                    0, cluster.createGroup("shop", "till", 0).as(Till.class).recoveries());
            cluster.node(0).groups().drop("shop").toCompletableFuture().join();
            assertTrue(cluster.createGroup("shop", "till", 0).as(Till.class).recoveries() > 0);
        }
    }
}
