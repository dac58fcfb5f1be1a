package dev.huck.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.huck.harness.Await;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Compares a node's replies with those in a release's {@code data/NAME.txt}. */
final class RecordedReplies {
    /** The port on which {@code testing/released/make} ran its nodes. */
    static final int PORT = 7591;

    private static final ObjectMapper JSON = new ObjectMapper();
    /** {@code redis-cli --json} prints this before the text of an error reply. */
    private static final String ERROR = "error:";

    /**
     * The current text of each released error that was reworded on purpose. Nodes still compare the released text, which
     * {@link TypedServiceCompatibilityIT} checks in a cluster of both builds.
     */
    private static final Map<String, String> REWORDED_ERRORS = Map.of(
            "ERR unknown command 'CANCEL', with args beginning with: '1' ",
            "ERR 'cancel' works once all nodes are upgraded to version 2");

    private RecordedReplies() {}

    /** Describes a node with the id and options that {@code testing/released/make} has used. */
    static NodeProcess node(Path folder, int port) {
        return new NodeProcess(folder.resolve("node" + port), port, List.of("-n", "a", "--session-expiry", "87600h"));
    }

    static void start(NodeProcess node) throws Exception {
        node.start();
        Await.until("the node to be ready", () -> "OK".equals(node.ask("RAFT", "READY", "GROUPS")));
    }

    /** Sends the commands on one connection, because some of them select a group. */
    static void compare(RecordedReleaseFiles release, String name, NodeProcess node) throws IOException {
        List<String> lines = release.lines("data/" + name + ".txt");
        assertFalse(lines.isEmpty(), name);
        try (RespTestClient client = new RespTestClient(node.port())) {
            for (int i = 0; i < lines.size(); i += 2) {
                Object[] command = lines.get(i).substring("> ".length()).split(" ");
                // The node's new address replaces the recorded one in the configuration soon after the start.
                String reply = format(client.call(command)).replace(node.address(), "127.0.0.1:" + PORT);
                assertEquals(
                        withoutTimeLeft(withoutProblems(normalize(lines.get(i + 1)))),
                        withoutTimeLeft(withoutProblems(reply)),
                        release + " " + name + " " + lines.get(i));
            }
        }
    }

    private static String normalize(String recorded) throws IOException {
        return recorded.startsWith(ERROR)
                ? formatError(JSON.readTree(recorded.substring(ERROR.length())).asText())
                : JSON.readTree(recorded).toString();
    }

    private static String format(@Nullable Object reply) throws IOException {
        return reply instanceof RespTestClient.ErrorReply error
                ? formatError(error.message())
                : JSON.writeValueAsString(reply);
    }

    /** Gives both texts of a reworded error the same form, because released libraries still send the released text. */
    private static String formatError(String message) throws IOException {
        return ERROR + JSON.writeValueAsString(REWORDED_ERRORS.getOrDefault(message, message));
    }

    /** Removes the last field of {@code RAFT HEALTH}, which is for people, and which older releases lack. */
    private static String withoutProblems(String reply) {
        return reply.replaceFirst("^(\\[\"unavailable\",.*),\"problems\",\\[[^\\]]*]]$", "$1]");
    }

    /**
     * Removes the remaining seconds of coordinator sessions from a reply, because they count down while the test runs.
     */
    private static String withoutTimeLeft(String reply) {
        return reply.replaceAll("\"left\",\\d+", "\"left\"");
    }
}
