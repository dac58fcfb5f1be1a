package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.huck.harness.RespTestClient;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests transactions of clients that are connected to a follower, which learns of writes later than the leader. */
@Tag("ci")
class ForwardedTransactionsTest {
    private static final int TIMES = 40;

    @RegisterExtension
    static final TestCluster CLUSTER = TestCluster.of(3, CloneMachine::new)
            // The log is in memory because a leader with a slow disk steps down, which leaves the outcome of its writes
            // unknown.
            .options(options -> options.forward(true).backend("memory"));

    private static RespTestClient connect(int node) throws IOException {
        return new RespTestClient(Integer.parseInt(CLUSTER.node(node).address().split(":")[1]));
    }

    @ParameterizedTest
    @ValueSource(strings = {"LOW", "MEDIUM", "HIGH"})
    void forwardedTransactionAbortsOnlyIfAWatchedKeyChangedAfterWatch(String reads) throws Exception {
        int leader = CLUSTER.leader();
        try (RespTestClient other = connect(leader);
                RespTestClient client = connect((leader + 1) % 3)) {
            assertEquals("OK", client.call("RAFT", "READ", reads));
            for (int i = 0; i < TIMES; i++) {
                assertEquals("OK", other.call("SET", "key", "before " + i));
                assertEquals("OK", client.call("WATCH", "key"));
                assertEquals("before " + i, client.call("GET", "key"));
                assertEquals("OK", client.call("MULTI"));
                assertEquals("QUEUED", client.call("SET", "key", "done"));
                assertEquals(List.of("OK"), client.call("EXEC"), "the watched key is unchanged, round " + i);

                assertEquals("OK", other.call("SET", "key", "before " + i));
                List<Object> replies = client.pipeline(List.of(
                        new Object[] {"WATCH", "key"},
                        new Object[] {"MULTI"},
                        new Object[] {"GET", "key"},
                        new Object[] {"EXEC"}));
                assertEquals(List.of("before " + i), replies.get(3), "pipelined, round " + i);

                assertEquals("OK", client.call("WATCH", "key"));
                assertEquals("OK", other.call("SET", "key", "changed"));
                assertEquals("OK", client.call("MULTI"));
                assertEquals("QUEUED", client.call("SET", "key", "done"));
                assertNull(client.call("EXEC"), "the watched key has changed, round " + i);
            }
        }
    }
}
