package dev.huck.coordination.http;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.huck.coordination.Coordinator;
import dev.huck.coordination.watch.ReplyFields;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class IdleTimeoutTest {
    @RegisterExtension
    static final TestCluster NODE =
            TestCluster.of(1, Coordinator::new).options(options -> options.idleTimeout(Duration.ofSeconds(1)));

    @Test
    void lockHoldersAndWatchersOutlastAnIdleClient() throws IOException {
        long before = ReplyFields.of(NODE.send("KEY", "PUT", "/k", "first")).number("index") - 1;
        int port = RawHttpRequest.port(NODE.node(0));
        try (RawHttpRequest lock = new RawHttpRequest(NODE.node(0), "GET /api/locks/job", "");
                RawHttpRequest watch = new RawHttpRequest(NODE.node(0), "GET /api/keys/k?stream=true", "");
                RespTestClient follower = new RespTestClient(port)) {
            assertEquals("granted", lock.next("event: "));
            assertEquals(200, watch.status());
            assertNotNull(follower.call("FOLLOW", "/k", "AFTER", before));

            awaitDisconnectOfAnIdleClient();
            awaitDisconnectOfAnIdleClient();
            NODE.send("KEY", "PUT", "/k", "second").orThrow();

            assertAll(
                    () -> assertEquals(new Result.Nil(), NODE.send("LOCK", "ACQUIRE", "/job", "WAIT", 0)),
                    () -> assertNotNull(watch.next("data: "), "the watch has ended"),
                    () -> awaitValue(follower, "second"));
        }
    }

    private static void awaitDisconnectOfAnIdleClient() throws IOException {
        try (RawHttpRequest idle = new RawHttpRequest(NODE.node(0), "GET /api/keys/k", "")) {
            assertEquals(200, idle.status());
            assertNull(idle.next("HTTP/1.1 "));
        }
    }

    private static void awaitValue(RespTestClient follower, String value) throws IOException {
        String event;
        do {
            event = String.valueOf(follower.receive());
        } while (!event.contains(value));
    }
}
