package dev.huck.coordination.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.coordination.Coordinator;
import dev.huck.coordination.CoordinatorShell;
import dev.huck.coordination.watch.ReplyFields;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.EOFException;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("ci")
class FollowChangesCommandTest {
    @RegisterExtension
    static final TestCluster NODE = TestCluster.of(1, Coordinator::new);

    private static RespTestClient connect() throws IOException {
        String address = NODE.node(0).address();
        return new RespTestClient(Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)));
    }

    /** Returns the key and value of the next pushed change. */
    private static String next(RespTestClient wire) throws IOException {
        Result.Array change = (Result.Array) wire.receiveResult();
        assertEquals("change", change.elements().get(0).asString());
        return text(change.elements().get(1));
    }

    private static String text(Result event) {
        return CoordinatorShell.text(ReplyFields.of(event).values().getOrDefault("key", new Result.Nil())) + " "
                + CoordinatorShell.text(ReplyFields.of(event).values().getOrDefault("value", new Result.Nil()));
    }

    private static long newest() {
        return ReplyFields.of(NODE.send("KEY", "GET", "/")).number("index");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void followSendsMissedChangesAndThenLiveChanges(int protocol) throws IOException {
        long before = newest();
        NODE.send("KEY", "PUT", "/a/b", "missed");
        NODE.send("KEY", "PUT", "/ab", "not below");
        try (RespTestClient below = connect();
                RespTestClient one = connect()) {
            below.result("HELLO", protocol);
            below.send("FOLLOW", "/a", "SUBTREE", "AFTER", before);
            one.send("FOLLOW", "/a", "AFTER", before);
            assertEquals("/a/b missed", next(below));
            NODE.send("KEY", "PUT", "/a", "itself");
            NODE.send("DELETE", "/a");
            assertEquals("/a itself", next(below));
            assertEquals("/a/b (nil)", next(below));
            assertEquals("/a (nil)", next(below));
            assertEquals("/a itself", next(one));
            assertEquals("/a (nil)", next(one));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void followWithProgressBeginsWithItsPosition(int protocol) throws IOException {
        NODE.send("KEY", "PUT", "/progress", "before");
        try (RespTestClient wire = connect()) {
            wire.result("HELLO", protocol);
            assertEquals(
                    "[position " + newest() + "]",
                    CoordinatorShell.text(wire.result("FOLLOW", "/progress", "PROGRESS")));
            NODE.send("KEY", "PUT", "/progress", "after");
            assertEquals("/progress after", next(wire));
        }
    }

    @Test
    @Tag("long")
    void positionOfIdleFollowerAdvancesWithChangesElsewhere() throws IOException {
        try (RespTestClient wire = connect()) {
            wire.result("FOLLOW", "/idle", "PROGRESS");
            NODE.send("KEY", "PUT", "/elsewhere", "1");
            assertEquals("[position " + newest() + "]", CoordinatorShell.text(wire.receiveResult()));
        }
    }

    @Test
    void followOnceSendsOneChangeAndClosesConnection() throws IOException {
        long before = newest();
        NODE.send("KEY", "PUT", "/once", "1");
        NODE.send("KEY", "PUT", "/once", "2");
        try (RespTestClient wire = connect()) {
            assertEquals("/once 1", text(wire.result("FOLLOW", "/once", "AFTER", before, "ONCE")));
            assertThrows(EOFException.class, wire::receive);
        }
    }

    /**
     * Otherwise the client would wait until the cluster reaches that change number, and miss all changes until then.
     */
    @Test
    void followRefusesChangeNumberThatClusterHasNotReached() throws IOException {
        try (RespTestClient wire = connect()) {
            assertEquals(
                    "GONE",
                    CoordinatorShell.text(wire.result("FOLLOW", "/", "AFTER", newest() + 1))
                            .split(" ")[0]);
        }
    }
}
