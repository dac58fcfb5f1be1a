package dev.huck.coordination.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.coordination.Coordinator;
import dev.huck.coordination.Shell;
import dev.huck.harness.Wire;
import dev.huck.raft.api.Node;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.EOFException;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class CutOffTest {
    @RegisterExtension
    final TestCluster cluster = TestCluster.of(2, Coordinator::new);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNodeWithoutAMajorityEndsItsWatches(boolean hasLed) throws IOException {
        int stays = hasLed ? cluster.leader() : 1 - cluster.leader();
        Node node = cluster.node(stays);
        try (Call stream = new Call(node, "GET /api/keys/a?stream=true", "");
                Wire follow = following(node)) {
            assertEquals(200, stream.status());
            cluster.kill(1 - stays);

            String error = Shell.text(follow.receiveResult());
            assertTrue(error.startsWith("CLUSTERDOWN this node has known no leader"), error);
            assertThrows(EOFException.class, follow::receive);
            assertEquals("unavailable", stream.next("event: "));
            assertNull(stream.next("event: "));
        }
        try (Call curl = new Call(node, "GET /api/keys/a?stream=true&after=0", "");
                Call browser = new Call(node, "GET /api/keys/a?stream=true", "", "Last-Event-ID: 0")) {
            assertEquals(503, curl.status());
            assertEquals(200, browser.status());
            assertEquals("unavailable", browser.next("event: "));
        }
    }

    /** Starts a {@code FOLLOW}, and retries because the node refuses the command during an election. */
    private Wire following(Node node) throws IOException {
        while (true) {
            cluster.send("KEY", "PUT", "/b", "x");
            Wire wire = new Wire(Call.port(node));
            if (!wire.result("FOLLOW", "/b", "AFTER", newest() - 1).isError()) {
                return wire;
            }
            wire.close();
        }
    }

    private long newest() {
        return Fields.of(cluster.send("KEY", "GET", "/")).number("index");
    }
}
