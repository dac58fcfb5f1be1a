package dev.huck.example.tickets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.NodeProcess;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends the commands from Uhaha's README to this ticket server, using free ports. */
@Tag("ci")
class UhahaReadmeIT {
    private static final List<NodeProcess> NODES = new ArrayList<>();
    private static final int[] PORTS = new int[3];

    @TempDir
    static Path folder;

    @BeforeAll
    static void start() throws Exception {
        for (int i = 0; i < PORTS.length; i++) {
            PORTS[i] = Ports.free();
        }
        launch(PORTS[0], "-n", "1", "-a", ":" + PORTS[0]);
        launch(PORTS[1], "-n", "2", "-a", ":" + PORTS[1], "-j", ":" + PORTS[0]);
        launch(PORTS[2], "-n", "3", "-a", ":" + PORTS[2], "-j", ":" + PORTS[0]);
        for (NodeProcess node : NODES) {
            node.awaitListening();
        }
        Await.until("three voters", () -> ask("RAFT SERVER LIST").matches("(?s)(.*voter\r\n\\$4\r\ntrue.*){3}"));
    }

    /** All nodes have the same working directory, as in the README. */
    private static NodeProcess launch(int port, String... arguments) throws IOException {
        NodeProcess node = new NodeProcess(folder.resolve("output" + port), port, List.of(arguments))
                .launcher("ticket")
                .runVerbatimIn(folder);
        NODES.add(node);
        // Long timeouts keep the first node the leader, even on a busy computer.
        node.launch("--election-timeout-min", "10s", "--election-timeout-max", "20s");
        return node;
    }

    @AfterAll
    static void stop() {
        NODES.forEach(NodeProcess::close);
    }

    /** Returns the raw reply of the first node; empty if the node does not answer. */
    private static String ask(String command) {
        return ask(PORTS[0], command);
    }

    private static String ask(int port, String command) {
        try (Socket client = new Socket("127.0.0.1", port)) {
            client.getOutputStream().write((command + "\r\nQUIT\r\n").getBytes(StandardCharsets.UTF_8));
            String replies = new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return replies.replaceAll("\\+OK\r\n$", "");
        } catch (IOException e) {
            return "";
        }
    }

    @Test
    void ticketNumbersIncreaseByOne() {
        String first = ask("TICKET");
        String second = ask("TICKET");
        assertTrue(first.matches(":\\d+\r\n"), first);
        assertEquals(
                Integer.parseInt(first.substring(1).strip()) + 1,
                Integer.parseInt(second.substring(1).strip()));
    }

    @Test
    void newNodeCanBeAddedAndRemoved() throws Exception {
        int port = Ports.free();
        NodeProcess node = launch(port, "-n", "4", "-a", ":" + port);
        node.awaitListening();
        assertEquals("$1\r\n1\r\n", ask("RAFT SERVER ADD 4 :" + port), node.stderr());
        assertEquals(ask("RAFT LEADER"), ask(port, "RAFT LEADER"));
        assertTrue(ask("RAFT SERVER LIST").startsWith("*4\r\n"));
        assertEquals("$1\r\n1\r\n", ask("RAFT SERVER REMOVE 4"));
        assertTrue(ask("RAFT SERVER LIST").startsWith("*3\r\n"));
    }

    @Test
    void snapshotHasFileAndCanBeDownloaded() {
        String id = ask("RAFT SNAPSHOT NOW").split("\r\n")[4];
        assertTrue(ask("RAFT SNAPSHOT LIST").contains(id));
        assertTrue(Files.isRegularFile(Path.of(ask("RAFT SNAPSHOT FILE " + id).split("\r\n")[1])));
        assertTrue(ask("RAFT SNAPSHOT READ " + id).matches("(?s)[$]\\d{2,}\r\n.*"));
        assertTrue(ask("RAFT SNAPSHOT READ " + id + " RANGE 0 4").startsWith("$4\r\n"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "VERSION | [$]\\d+ \\S+",
                "MACHINE | [*]6 [$]3 now [$]19 \\d+ [$]6 uptime [$]\\d+ \\d+ [$]8 boottime [$]19 \\d+",
                "RAFT LEADER | [$]\\d+ 127.0.0.1:\\d+",
                "RAFT INFO state | [*]2 [$]5 state [$]6 Leader",
                "RAFT SERVER LIST | [*]3 ([*]8 [$]2 id .*){3}",
                "RAFT SERVER REMOVE x | -peer is unknown",
                "RAFT SNAPSHOT NOW | [*]6 [$]2 id [$]\\d+ \\d+-\\d+ [$]4 size .*",
                "RAFT SNAPSHOT LIST | [*]\\d+.*",
                "RAFT SNAPSHOT FILE x | -ERR no snapshot has the id 'x'.*",
                "PING | [+]PONG",
                "ECHO hello | [$]5 hello",
                "BARRIER | [+]OK",
            })
    void builtInCommandsReplyAsInUhaha(String command, String reply) {
        String answer = ask(command).replace("\r\n", " ").strip();
        assertTrue(answer.matches("(?s)" + reply), answer);
    }
}
