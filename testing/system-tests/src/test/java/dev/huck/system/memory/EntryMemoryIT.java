package dev.huck.system.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.Engine;
import dev.huck.harness.Layout;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sends single writes that produce several times the heap in messages, signals, monitor lines and replies. */
@Tag("long")
@Timeout(300)
class EntryMemoryIT {
    private static final String LONG_KEY = "{a}" + "k".repeat(20_000);
    private static final int REPETITIONS = 6_000;

    @ParameterizedTest
    @EnumSource(names = {"ONE_GROUP", "SHARDS"})
    void nodeSurvivesAndReplaysTheLargestEntries(Layout layout, @TempDir Path folder) throws Exception {
        try (LayoutCluster cluster = LayoutCluster.start(layout, Engine.HUCK, folder, 1, 96);
                RespTestClient client = cluster.connect()) {
            burstOfMessagesArrivesCompletely(cluster, client);
            subscriberThatMissesKeyEventsIsDisconnected(cluster, client);
            monitorThatMissesLinesIsDisconnected(cluster, client);
            blockedClientIsWokenAfterManyOtherSignals(cluster, client);
            longReplyIsReplaced(client);
            cluster.restart();
            assertFalse(
                    cluster.node().stderr().contains("OutOfMemoryError"),
                    cluster.node().stderr());
        }
    }

    private static void repeat(RespTestClient client, String body, String end) throws IOException {
        String script = "for i = 1, " + REPETITIONS + " do " + body + " end " + end + " return 1";
        assertEquals(1L, client.call("EVAL", script, 1, LONG_KEY));
    }

    private static void assertDisconnected(RespTestClient subscriber) {
        IOException end = assertThrows(IOException.class, () -> {
            for (int i = 0; i < REPETITIONS; i++) {
                subscriber.receive();
            }
        });
        assertFalse(end instanceof SocketTimeoutException, "messages were lost silently");
    }

    private static void burstOfMessagesArrivesCompletely(LayoutCluster cluster, RespTestClient client)
            throws IOException {
        try (RespTestClient subscriber = cluster.connect()) {
            subscriber.call("SUBSCRIBE", "news");
            repeat(client, "redis.call('publish', 'news', i)", "");
            for (int i = 1; i <= REPETITIONS; i++) {
                assertEquals(List.of("message", "news", Integer.toString(i)), subscriber.receive());
            }
        }
    }

    private static void subscriberThatMissesKeyEventsIsDisconnected(LayoutCluster cluster, RespTestClient client)
            throws IOException {
        try (RespTestClient events = cluster.connect();
                RespTestClient other = cluster.connect()) {
            events.call("PSUBSCRIBE", "__key*");
            other.call("SUBSCRIBE", "news");
            assertEquals("OK", client.call("CONFIG", "SET", "notify-keyspace-events", "KEA"));
            repeat(client, "redis.call('set', KEYS[1], i)", "redis.call('del', KEYS[1])");
            assertEquals("OK", client.call("CONFIG", "SET", "notify-keyspace-events", ""));
            assertDisconnected(events);
            client.call("PUBLISH", "news", "still here");
            assertEquals(List.of("message", "news", "still here"), other.receive());
        }
    }

    private static void monitorThatMissesLinesIsDisconnected(LayoutCluster cluster, RespTestClient client)
            throws IOException {
        try (RespTestClient monitor = cluster.connect()) {
            monitor.call("MONITOR");
            client.call("GET", "a"); // Scripts are shown from the next batch on.
            String script = "local keys = {} for i = 1, 20 do keys[i] = KEYS[1] end" + " for i = 1, " + REPETITIONS
                    + " do redis.call('exists', unpack(keys)) end return 1";
            assertEquals(1L, client.call("EVAL", script, 1, LONG_KEY.substring(0, 1000)));
            if (cluster.layout() == Layout.ONE_GROUP) { // A shard's lines are sent while its script runs.
                assertDisconnected(monitor);
            }
        }
    }

    private static void blockedClientIsWokenAfterManyOtherSignals(LayoutCluster cluster, RespTestClient client)
            throws Exception {
        try (RespTestClient blocked = cluster.connect()) {
            blocked.send("BLPOP", "{a}jobs", 0);
            Await.until("the client is blocked", () -> cluster.info("clients", "blocked_clients") == 1);
            repeat(
                    client,
                    "redis.call('lpush', KEYS[1] .. i, 1) redis.call('lpop', KEYS[1] .. i)",
                    "redis.call('lpush', '{a}jobs', 1)");
            assertEquals(List.of("{a}jobs", "1"), blocked.receive());
        }
    }

    private static void longReplyIsReplaced(RespTestClient client) throws IOException {
        assertEquals("OK", client.call("SET", "a", "v".repeat(500_000)));
        List<Object[]> transaction = new ArrayList<>(Collections.nCopies(400, new Object[] {"GET", "a"}));
        transaction.add(0, new Object[] {"MULTI"});
        client.pipeline(transaction);
        String error = assertInstanceOf(RespTestClient.ErrorReply.class, client.call("EXEC"))
                .message();
        assertTrue(error.startsWith("NOREPLY done, but this node has no memory"), error);
    }
}
