package dev.huck.coordination.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.coordination.Coordinator;
import dev.huck.coordination.watch.ReplyFields;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MultiKeyChangeEventsTest {
    @RegisterExtension
    static final TestCluster NODE = TestCluster.of(1, Coordinator::new);

    /**
     * @param others the number of changes outside the watched subtree; 1,100 is more than a stream reads at once
     */
    @ParameterizedTest
    @ValueSource(ints = {1, 1_100})
    void lastChangeOfTransactionIsOneThatTheWatcherReceives(int others) throws IOException {
        long before = ReplyFields.of(NODE.send("KEY", "GET", "/")).number("index");
        try (RawHttpRequest tree = new RawHttpRequest(
                        NODE.node(0), "GET /api/keys/a?stream=true&children=true&after=" + before, "");
                RawHttpRequest key =
                        new RawHttpRequest(NODE.node(0), "GET /api/keys/a/1?stream=true&after=" + before, "");
                RespTestClient follow = new RespTestClient(RawHttpRequest.port(NODE.node(0)))) {
            // After their first change, the streams are up to date and share one read of the history.
            NODE.send("KEY", "PUT", "/a/1", "first");
            tree.next("data: ");
            key.next("data: ");
            follow.send("FOLLOW", "/a", "SUBTREE", "AFTER", before + 1);

            List<Object> words = new ArrayList<>(List.of("/none", "MISSING", "THEN"));
            List<String> paths = new ArrayList<>(List.of("/a/1", "/b", "/a/2"));
            for (int i = 0; i < others; i++) {
                paths.add("/b/" + i);
            }
            paths.forEach(path -> words.addAll(List.of("BLOB", "PUT", path, "x")));
            NODE.send("CAS", words.toArray()).orThrow();

            long first = before + 2;
            long last = before + 4;
            String event = tree.next("data: ");
            assertTrue(event.contains("\"txn\":[" + first + "," + last + "]"), event);
            for (String alone : List.of(tree.next("data: "), key.next("data: "))) {
                assertFalse(alone.contains("txn"), alone);
            }
            for (long id : List.of(first, last)) {
                ReplyFields change = ReplyFields.of(
                        ((Result.Array) follow.receiveResult()).elements().get(1));
                assertEquals(List.of(id, last), List.of(change.number("id"), change.number("last")));
            }
        }
    }
}
