package dev.huck.system.tables;

import static dev.huck.system.tables.TableServer.DISK;
import static dev.huck.system.tables.TableServer.STORE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.client.HuckClient;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import dev.huck.harness.StateComparisons;
import dev.huck.raft.api.Feed;
import dev.huck.raft.api.FeedEvent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the heap limits neither the timers, nor the idempotency keys, nor the feed of a service on disk. */
@Tag("long")
class BeyondHeapIT {
    private static final int HEAP_MEGABYTES = 128;
    private static final int COUNT = Integer.getInteger("huck.it.count", 1_000_000);
    private static final int BATCH = 1_000;
    private static final int EVENTS = 16_000;
    private static final int EVENT_LENGTH = 10_000;

    @Test
    void timersKeysAndFeedSurviveARestartAndReachANewNode(@TempDir Path folder) throws Exception {
        try (ClusterProcesses cluster = TableServer.cluster(folder, Documents.class, HEAP_MEGABYTES, STORE, DISK)
                .grow(1)) {
            NodeProcess first = cluster.awaitLeader();
            fill(first);
            first.kill();
            first.start();
            assertHasAll(cluster.awaitLeader());

            NodeProcess second = cluster.add();
            cluster.awaitVoters(2);
            StateComparisons.assertNoAlarm(cluster);
            assertHasAll(second);
            assertEquals(cluster.nodes(), cluster.alive());
        }
    }

    private static void fill(NodeProcess node) throws Exception {
        assertEquals("OK", node.askWithRetry("RAFT", "FEED", "RETAIN", 512 << 20));
        try (RespTestClient client = new RespTestClient(node.port())) {
            for (int first = 0; first < EVENTS; first += 100) {
                assertEquals("OK", client.call("EMIT", first, 100, EVENT_LENGTH));
            }
            for (int first = 0; first < COUNT; first += BATCH) {
                assertEquals("OK", client.call("SCHEDULE", BATCH, "P1D"));
                assertIssues(client, IntStream.range(first, first + BATCH).toArray());
            }
        }
    }

    /** The key with the number n has the reply n + 1, whether it is new or repeated. */
    private static void assertIssues(RespTestClient client, int[] keys) throws Exception {
        List<Object> replies = client.pipelineWithRetry(IntStream.of(keys)
                .mapToObj(key -> new Object[] {"HUCK.ONCE", "request-" + key, "ISSUE"})
                .toList());
        for (int i = 0; i < keys.length; i++) {
            assertEquals(keys[i] + 1L, replies.get(i));
        }
    }

    private static void assertHasAll(NodeProcess node) throws Exception {
        try (RespTestClient client = new RespTestClient(node.port())) {
            assertIssues(
                    client,
                    IntStream.iterate(COUNT - 1, key -> key >= 0, key -> key - 997)
                            .toArray());
        }
        TableServer.awaitMetric(node, "huck_service_timers", value -> value == COUNT);
        TableServer.awaitMetric(node, "huck_service_idempotency_keys", value -> value == COUNT);
        TableServer.awaitMetric(node, "huck_feed_bytes", value -> value > HEAP_MEGABYTES << 20);
        try (HuckClient client = HuckClient.connect(node.address())) {
            Feed<Documents.Event> feed = client.feed(Documents.Event.class);
            long position = 0;
            for (int id = 0; id < EVENTS; ) {
                List<FeedEvent<Documents.Event>> events = feed.read(position, 100, Duration.ofSeconds(10));
                assertTrue(!events.isEmpty(), "the feed ends before event " + id);
                for (FeedEvent<Documents.Event> event : events) {
                    assertEquals(new Documents.Event(id, Documents.text(id, EVENT_LENGTH)), event.value());
                    position = event.position();
                    id++;
                }
            }
        }
    }
}
