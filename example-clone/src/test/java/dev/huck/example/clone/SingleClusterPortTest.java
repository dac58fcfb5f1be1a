package dev.huck.example.clone;

import static dev.huck.example.clone.ClusterPortFixture.SHARDS;
import static dev.huck.example.clone.ClusterPortFixture.pipeline;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.RespTestClient;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests one cluster port for each node, which is the master of all shards that the node leads. */
@Tag("ci")
class SingleClusterPortTest {
    @Test
    void clientThatDoesNotKnowANewMasterGetsAnErrorOrACompleteResult() throws Exception {
        try (ClusterPortFixture nodes = new ClusterPortFixture(3, 1)) {
            for (int shard = 0; shard < SHARDS; shard++) {
                nodes.transfer(shard, shard / 2);
            }
            nodes.assertThatFenceCoversAllShards(nodes.connect(1, 0));
            nodes.assertThatFenceCoversAllShards(nodes.connect(2, 0)); // This node leads no shard.
            RespTestClient usual = nodes.connectToUsualPort(0);
            assertEquals("[OK, OK]", pipeline(usual, "MSET a 1 b 2 c 3", "CONFIG SET notify-keyspace-events E$"));
            List<RespTestClient> subscribers = List.of(nodes.connect(0, 0), nodes.connect(1, 0));
            for (RespTestClient subscriber : subscribers) {
                subscriber.call("SUBSCRIBE", "__keyevent@0__:set");
            }
            usual.call("SET", "a", 1);
            usual.call("SET", "b", 1);
            assertEquals(
                    List.of("message", "__keyevent@0__:set", "b"),
                    subscribers.get(0).receive());
            assertEquals(
                    List.of("message", "__keyevent@0__:set", "a"),
                    subscribers.get(1).receive());

            RespTestClient stale = nodes.connect(0, 0);
            assertEquals("[[b, c], MOVED]", pipeline(stale, "KEYS *", "GET a"));
            nodes.transfer(1, 2);
            assertEquals("[CLUSTERDOWN, [b]]", pipeline(stale, "KEYS *", "KEYS *"));

            nodes.transfer(1, 1);
            assertEquals("[CLUSTERDOWN]", pipeline(stale, "SCAN 1"));
            assertEquals("OK", stale.call("FLUSHALL"));
            assertEquals(0L, usual.call("DBSIZE"));
        }
    }
}
