package dev.huck.coordination.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.coordination.Coordinator;
import dev.huck.coordination.CoordinatorShell;
import dev.huck.coordination.watch.ReplyFields;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Changes other keys until the watchers' positions have left the change history. */
@Tag("ci")
class IdleWatcherTest {
    @RegisterExtension
    static final TestCluster NODES = TestCluster.of(3, Coordinator::new);

    private static long newest() {
        return ReplyFields.of(NODES.send("KEY", "GET", "/")).number("index");
    }

    /** Stores more than the history holds, so that deleting the directory evicts every earlier change. */
    private static void fill(String directory) {
        for (int i = 0; i < 34; i++) {
            NODES.send("BLOB", "PUT", directory + "/" + i, new byte[1 << 20]).orThrow();
        }
    }

    private static String changes(long after, String path) {
        return CoordinatorShell.text(NODES.send("CHANGES", after, "PATH", path));
    }

    private static String key(Result event) {
        return ReplyFields.of(event).text("key");
    }

    @Test
    void connectedWatchersSurviveLargeDeletionElsewhere() throws IOException {
        fill("/a/other");
        Node node = NODES.node(NODES.leader());
        long start = newest();
        try (RawHttpRequest quiet = new RawHttpRequest(node, "GET /api/keys/a/quiet?stream=true&after=" + start, "");
                RawHttpRequest affected =
                        new RawHttpRequest(node, "GET /api/keys/a/other/0?stream=true&after=" + start, "");
                RespTestClient follow = new RespTestClient(RawHttpRequest.port(node));
                RespTestClient once = new RespTestClient(RawHttpRequest.port(node))) {
            follow.result("FOLLOW", "/a/quiet", "SUBTREE", "PROGRESS");
            once.result("FOLLOW", "/a/quiet", "ONCE", "PROGRESS");
            quiet.next("id: ");
            affected.next("id: ");
            NODES.send("DELETE", "/a/other").orThrow();
            NODES.send("BLOB", "PUT", "/a/quiet", "1").orThrow();

            assertEquals("create", quiet.next("event: "));
            assertEquals(
                    "/a/quiet",
                    key(((Result.Array) afterPositions(follow)).elements().get(1)));
            assertEquals("/a/quiet", key(afterPositions(once)));
            // The deletion may leave the history before it is read, but it is never skipped silently.
            assertTrue(List.of("delete", "gone").contains(affected.next("event: ")));
        }
    }

    private static Result afterPositions(RespTestClient wire) throws IOException {
        Result message = wire.receiveResult();
        return CoordinatorShell.text(message).startsWith("[position ") ? afterPositions(wire) : message.orThrow();
    }

    @Test
    void watchersResumeOnNodeThatRestartedFromSnapshotUnlessTheyMissedChange() throws IOException {
        long start = newest();
        NODES.send("BLOB", "PUT", "/b/missed/key", "1").orThrow();
        NODES.send("DELETE", "/b/missed").orThrow();
        fill("/b/other");
        NODES.send("BLOB", "PUT", "/b/quiet", "1").orThrow();
        int leader = NODES.leader();
        NODES.node(leader).snapshot().toCompletableFuture().join();
        NODES.restart(leader);
        Node node = NODES.node(leader);
        NODES.leader();

        String stream = "?stream=true&children=true&after=" + start;
        try (RawHttpRequest quiet = new RawHttpRequest(node, "GET /api/keys/b/quiet" + stream, "");
                RawHttpRequest missed = new RawHttpRequest(node, "GET /api/keys/b/missed" + stream, "");
                RespTestClient once = new RespTestClient(RawHttpRequest.port(node))) {
            assertEquals("create", quiet.next("event: "));
            assertEquals(410, missed.status());
            assertEquals("/b/quiet", key(once.result("FOLLOW", "/b/quiet", "AFTER", start, "ONCE")));
        }
        assertTrue(changes(start, "/b/quiet").contains("event create key /b/quiet"));
        assertTrue(changes(start, "/b/missed/key").startsWith("GONE "));
    }

    @Test
    void watcherOfExistingKeyResumesAfterManyChangesOfItsSiblings() {
        NODES.send("BLOB", "PUT", "/c/quiet", "1").orThrow();
        long start = newest();
        NODES.send("BLOB", "PUT", "/c/changed", "1").orThrow();
        for (int batch = 0; batch < 60; batch++) {
            List<Object> words = new ArrayList<>(List.of("THEN"));
            for (int i = 0; i < 200; i++) {
                words.addAll(List.of("BLOB", "PUT", "/c/" + batch + "-" + i, "v"));
            }
            NODES.send("CAS", words.toArray()).orThrow();
        }
        fill("/c/other");

        assertTrue(changes(start, "/c/quiet").endsWith("events []]"));
        assertTrue(changes(start, "/c/changed").startsWith("GONE "));
    }
}
