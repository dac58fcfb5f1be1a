package dev.huck.system.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.harness.Await;
import dev.huck.harness.RespTestClient;
import dev.huck.harness.RespTestClient.ErrorReply;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Short forms of the calls that the tests of groups make. Nodes are named by their numbers in the {@link TestCluster}. */
final class GroupTestCalls {
    private GroupTestCalls() {}

    static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Returns the message with which a stage fails. */
    static String failure(CompletionStage<?> stage) {
        return assertThrows(ExecutionException.class, () -> done(stage))
                .getCause()
                .getMessage();
    }

    static List<String> ids(TestCluster cluster, int... nodes) {
        return IntStream.of(nodes)
                .mapToObj(node -> cluster.node(node).status().id())
                .toList();
    }

    static RespTestClient connect(TestCluster cluster, int node, String group) throws IOException {
        RespTestClient client =
                new RespTestClient(Integer.parseInt(cluster.node(node).address().split(":")[1]));
        assertEquals("OK", client.call("RAFT", "GROUP", "USE", group));
        return client;
    }

    /** Sends lines of words as one pipeline, and returns the replies as text, with only the code of each error. */
    static String pipeline(RespTestClient client, String... lines) throws IOException {
        return client
                .pipeline(
                        Stream.of(lines).map(line -> (Object[]) line.split(" ")).toList())
                .stream()
                .map(reply ->
                        reply instanceof ErrorReply error ? error.message().split(" ")[0] : reply)
                .toList()
                .toString();
    }
}
