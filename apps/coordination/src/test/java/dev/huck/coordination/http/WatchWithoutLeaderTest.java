package dev.huck.coordination.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.coordination.Coordinator;
import dev.huck.coordination.CoordinatorShell;
import dev.huck.coordination.watch.ReplyFields;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Node;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.EOFException;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class WatchWithoutLeaderTest {
    @RegisterExtension
    final TestCluster cluster = TestCluster.of(2, Coordinator::new);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nodeWithoutMajorityEndsItsWatches(boolean hasLed) throws IOException {
        int stays = hasLed ? cluster.leader() : 1 - cluster.leader();
        Node node = cluster.node(stays);
        try (RawHttpRequest stream = new RawHttpRequest(node, "GET /api/keys/a?stream=true", "");
                RespTestClient follow = following(node)) {
            assertEquals(200, stream.status());
            cluster.kill(1 - stays);

            String error = CoordinatorShell.text(follow.receiveResult());
            assertTrue(error.startsWith("CLUSTERDOWN this node has known no leader"), error);
            assertThrows(EOFException.class, follow::receive);
            assertEquals("unavailable", stream.next("event: "));
            assertNull(stream.next("event: "));
        }
        try (RawHttpRequest curl = new RawHttpRequest(node, "GET /api/keys/a?stream=true&after=0", "");
                RawHttpRequest browser =
                        new RawHttpRequest(node, "GET /api/keys/a?stream=true", "", "Last-Event-ID: 0")) {
            assertEquals(503, curl.status());
            assertEquals(200, browser.status());
            assertEquals("unavailable", browser.next("event: "));
        }
    }

    /** Starts a {@code FOLLOW}, and retries because the node refuses the command during an election. */
    private RespTestClient following(Node node) throws IOException {
        while (true) {
            cluster.send("KEY", "PUT", "/b", "x");
            RespTestClient wire = new RespTestClient(RawHttpRequest.port(node));
            if (!wire.result("FOLLOW", "/b", "AFTER", newest() - 1).isError()) {
                return wire;
            }
            wire.close();
        }
    }

    private long newest() {
        return ReplyFields.of(cluster.send("KEY", "GET", "/")).number("index");
    }
}
