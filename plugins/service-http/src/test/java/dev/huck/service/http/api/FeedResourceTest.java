package dev.huck.service.http.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.service.http.HttpTestNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class FeedResourceTest {
    private TestCluster cluster = TestCluster.of(1, EmittingService::machine);

    @AfterEach
    void stop() {
        cluster.close();
    }

    private EventStreamClient open(int node, String target, String... headers) throws IOException {
        return new EventStreamClient(cluster.node(node).address(), target, headers);
    }

    private void emit(String text, int times) {
        cluster.as(EmittingService.class).emit(text, times);
    }

    private static String note(long number, String text) {
        return "{\"number\":\"" + number + "\",\"text\":\"" + text + "\"}";
    }

    private static void assertContains(String text, String... parts) {
        for (String part : parts) {
            assertTrue(text.contains(part), text);
        }
    }

    private void assertRefused(int status, String part, String target, String... headers) throws IOException {
        try (EventStreamClient refused = open(0, target, headers)) {
            assertEquals(status, refused.status(), target);
            assertContains(refused.rest(), "\"status\":" + status, part);
        }
    }

    @Test
    void streamBeginsNowOrAfterTheGivenPosition() throws Exception {
        cluster.start();
        emit("old", 2);
        String start;
        try (EventStreamClient fromNow = open(0, "/feed")) {
            start = fromNow.awaitId();
            emit("a\r\n\ndata: ü", 1);
            assertEquals(note(3, "a\\r\\n\\ndata: ü"), fromNow.next());
        }
        try (EventStreamClient all = open(0, "/feed?after=0");
                EventStreamClient reconnected = open(0, "/feed?after=0", "Last-Event-ID: " + start)) {
            assertEquals(note(1, "old"), all.next());
            assertEquals(note(2, "old"), all.next());
            assertEquals(start, all.lastId());
            assertEquals(all.next(), reconnected.next());
        }
    }

    @Test
    void longEventsArriveInOrderUnlessTheyExceedTheBudget() throws Exception {
        cluster.options(options -> options.memoryBudgetBytes(4 << 20)).start();
        String text = "x".repeat(200_000);
        try (EventStreamClient first = open(0, "/feed?after=0");
                EventStreamClient second = open(0, "/feed?after=0")) {
            emit(text, 2);
            emit("short", 1);
            for (EventStreamClient reader : List.of(first, second)) {
                assertEquals(note(1, text), reader.next());
                assertEquals(note(2, text), reader.next());
                assertEquals(note(3, "short"), reader.next());
            }
            // JSON needs six bytes for this character.
            emit("\0".repeat(800_000), 1);
            assertContains(first.next(), "error {", "\"status\":500", "NOREPLY");
        }
        Result limited = cluster.send("raft", "feed", "read", 0, "maxlen", 100_000);
        assertEquals(
                List.of(new Result.Nil()),
                ((Result.Array) limited).elements().stream().skip(1).toList());
    }

    @Test
    void invalidPositionsAndParametersAreNamed() throws Exception {
        cluster.start();
        for (String query :
                new String[] {"after=", "after=-1", "after=x", "after=9223372036854775808", "after=0&after=0"}) {
            assertRefused(400, "\"parameter\":\"after\"", "/feed?" + query);
        }
        assertRefused(400, "\"parameter\":\"from\"", "/feed?from=0");
        assertRefused(400, "\"parameter\":\"Last-Event-ID\"", "/feed", "Last-Event-ID: 1e3");
    }

    @Test
    void positionThatTheFeedLacksIsAnError() throws Exception {
        cluster.start();
        cluster.client().feed().retain(1 << 10);
        emit("x", 100);
        long earliest = cluster.client().feed().earliest();
        String resumeAfter = "\"resumeAfter\":\"" + earliest + "\"";
        assertRefused(410, resumeAfter, "/feed?after=0");
        assertRefused(410, "\"code\":\"UNDONE\"", "/feed?after=" + Long.MAX_VALUE);
        try (EventStreamClient reconnected = open(0, "/feed", "Last-Event-ID: 0");
                EventStreamClient resumed = open(0, "/feed?after=" + earliest)) {
            assertContains(reconnected.next(), "error {", "TRIMMED", resumeAfter);
            assertEquals("", reconnected.lastId() + reconnected.rest());
            assertEquals(200, resumed.status());
        }
    }

    /** The events are far more than the sockets' buffers hold, and a node that queued the rest would exceed its limit for output. */
    @Test
    @Tag("ci")
    void slowReaderGetsEveryEventAndIsToldWhenItIsTooLate() throws Exception {
        cluster.options(options -> options.maxOutputBytes(1 << 20)).start();
        String text = "x".repeat(10_000);
        try (EventStreamClient slow = open(0, "/feed?after=0");
                EventStreamClient late = open(0, "/feed?after=0")) {
            for (int i = 0; i < 15; i++) {
                emit(text, 100);
            }
            for (int number = 1; number <= 1_500; number++) {
                assertEquals(note(number, text), slow.next());
            }
            cluster.client().feed().retain(1 << 10);
            String event = late.next();
            for (int number = 1; !event.startsWith("error "); number++) {
                assertEquals(note(number, text), event);
                event = late.next();
            }
            assertContains(event, "\"status\":410", "TRIMMED");
        }
    }

    @Test
    void streamHasTheRightsOfItsUserAndEndsWhenTheyAreWithdrawn() throws Exception {
        cluster.options(options -> options.password("administrator")).start();
        String login = "Authorization: Basic "
                + Base64.getEncoder().encodeToString("reader:secret".getBytes(StandardCharsets.UTF_8));
        cluster.send("acl", "setuser", "reader", "on", ">secret", "+@read").orThrow();
        assertRefused(401, "NOAUTH", "/feed?after=0");
        assertRefused(403, "NOPERM", "/feed?after=0", login);
        for (String withdrawal : new String[] {"resetkeys", "-raft|feed|read"}) {
            cluster.send("acl", "setuser", "reader", "%R~*", "+raft|feed|read", "+raft|feed|info")
                    .orThrow();
            try (EventStreamClient reader = open(0, "/feed", login)) {
                emit("allowed", 1);
                assertContains(reader.next(), "allowed");
                cluster.send("acl", "setuser", "reader", withdrawal).orThrow();
                emit("forbidden", 1);
                String rest = reader.rest();
                assertEquals(-1, rest.indexOf("forbidden"), rest);
            }
            assertRefused(403, "NOPERM", "/feed", login);
        }
    }

    @Test
    void eachGroupHasItsOwnFeed() throws Exception {
        cluster = TestCluster.of(1, HttpTestNode::counter)
                .kind("notes", EmittingService::machine)
                .start();
        cluster.createGroup("a", "notes").as(EmittingService.class).emit("in a", 1);
        cluster.createGroup("b", "notes").as(EmittingService.class).emit("in b", 1);
        try (EventStreamClient b = open(0, "/groups/b/feed?after=0")) {
            assertEquals(note(1, "in b"), b.next());
            cluster.node(0).groups().drop("b").toCompletableFuture().join();
            assertEquals(-1, b.rest().indexOf("\"number\""));
        }
        assertEquals(404, ApiClient.of(cluster.node(0)).get("/feed").status());
        assertRefused(404, "", "/groups/b/feed");
    }

    @Test
    @Tag("long")
    void anotherNodeContinuesTheStreamAndANodeWithoutAMajorityEndsIt() throws Exception {
        cluster = TestCluster.of(3, EmittingService::machine)
                .kind("notes", EmittingService::machine)
                .start();
        emit("before", 10);
        int leader = cluster.leader();
        int second = (leader + 1) % 3;
        int third = (leader + 2) % 3;
        cluster.createGroup("elsewhere", "notes", second)
                .as(EmittingService.class)
                .emit("far", 1);
        try (EventStreamClient withoutReplica = open(third, "/groups/elsewhere/feed?after=0")) {
            assertEquals(note(1, "far"), withoutReplica.next());
        }

        String lastId;
        try (EventStreamClient first = open(leader, "/feed?after=0")) {
            for (int number = 1; number <= 4; number++) {
                assertEquals(note(number, "before"), first.next());
            }
            lastId = first.lastId();
        }
        cluster.kill(leader);
        emit("after", 10);
        try (EventStreamClient continued = open(third, "/feed", "Last-Event-ID: " + lastId)) {
            for (int number = 5; number <= 20; number++) {
                assertEquals(note(number, number <= 10 ? "before" : "after"), continued.next());
            }
            cluster.kill(second);
            assertContains(continued.next(), "error {", "\"status\":503");
            lastId = continued.lastId();
        }
        try (EventStreamClient reconnected = open(third, "/feed", "Last-Event-ID: " + lastId)) {
            assertContains(reconnected.next(), "error {", "\"status\":503");
        }
    }
}
