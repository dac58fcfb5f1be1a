package dev.huck.system.engine;

import static dev.huck.system.engine.GroupTestCalls.done;
import static dev.huck.system.engine.GroupTestCalls.ids;
import static dev.huck.system.engine.GroupTestCalls.pipeline;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.CloneMachine;
import dev.huck.harness.Await;
import dev.huck.harness.RespTestClient;
import dev.huck.json.Machines;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Write;
import dev.huck.raft.api.admin.GroupInfo;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a group serves clients alike at a node with a replica (1) and, through the relay, at a node without (3). */
@Tag("long")
class GroupClientsTest {
    @RegisterExtension
    static final TestCluster CLUSTER = TestCluster.of(4, CloneMachine::new)
            .options(options -> options.backend("memory")
                    .electionTimeoutMin(Duration.ofSeconds(2))
                    .electionTimeoutMax(Duration.ofSeconds(4))
                    .maxCommandBytes(8 << 20)
                    .kind("tickets", () -> Machines.of(Tickets.class, new TicketCounter())));

    private final List<RespTestClient> clients = new ArrayList<>();
    private RespTestClient other;

    public interface Tickets {
        @Write
        long next();
    }

    public static final class TicketCounter implements Tickets {
        public long last;

        @Override
        public long next() {
            return ++last;
        }
    }

    private static Groups groups(int node) {
        return CLUSTER.node(node).groups();
    }

    @BeforeAll
    static void createGroups() throws Exception {
        done(groups(0).create("g", Groups.DEFAULT, ids(CLUSTER, 0, 1, 2)));
        done(groups(3).create("h", Groups.DEFAULT, ids(CLUSTER, 2)));
        done(groups(0).create("t", "tickets", ids(CLUSTER, 0, 1)));
    }

    private RespTestClient connect(int node, String group) throws IOException {
        RespTestClient client = GroupTestCalls.connect(CLUSTER, node, group);
        clients.add(client);
        return client;
    }

    @BeforeEach
    void deleteAllKeys() throws IOException {
        other = connect(0, "default");
        assertEquals(
                "[OK, OK, OK, OK, OK]",
                pipeline(other, "FLUSHALL", "RAFT GROUP USE h", "FLUSHALL", "RAFT GROUP USE g", "FLUSHALL"));
    }

    @AfterEach
    void disconnect() throws IOException {
        for (RespTestClient client : clients) {
            client.close();
        }
    }

    /** Waits until the replicas of a group on all nodes together have this many blocked clients. */
    private void awaitBlocked(String group, int count) throws Exception {
        List<RespTestClient> observers = new ArrayList<>();
        for (int node = 0; node < 4; node++) {
            if (groups(node).replica(group).isPresent()) {
                observers.add(connect(node, group));
            }
        }
        Await.until(count + " blocked clients", () -> {
            int blocked = 0;
            for (RespTestClient observer : observers) {
                blocked += String.valueOf(observer.call("INFO", "clients")).contains("blocked_clients:0") ? 0 : 1;
            }
            return blocked == count;
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void pipelineKeepsItsOrderAcrossGroups(int node) throws IOException {
        RespTestClient client = connect(node, "default");
        List<String> lines = new ArrayList<>();
        List<Object> expected = new ArrayList<>();
        for (int i = 1; i <= 20; i++) {
            for (String group : List.of("g", "h", "default")) {
                lines.addAll(List.of("RAFT GROUP USE " + group, "INCR n", "ECHO " + group, "GET n"));
                expected.addAll(List.of("OK", i, group, i));
            }
        }
        assertEquals(expected.toString(), pipeline(client, lines.toArray(String[]::new)));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void failedUseStopsCommandsUntilReset(int node) throws IOException {
        assertEquals(
                "[OK, NOTFOUND, ERR, ERR, RESET, null]",
                pipeline(connect(node, "g"), "SET k 1", "RAFT GROUP USE none", "GET k", "NOSUCH", "RESET", "GET k"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void protocolAndReplyModeApplyFromTheirPlaceInThePipeline(int node) throws IOException {
        RespTestClient client = connect(node, "g");
        String commands = "GET k,CLIENT REPLY SKIP,INCR n,CLIENT REPLY OFF,INCR n,CLIENT REPLY ON,"
                + "INCR n,HSET h f v,HELLO 3,GET k,HGETALL h,QUIT,INCR n,";
        client.sendRaw(commands.replace(",", "\r\n"));
        String replies = client.readUntilClosed();
        assertTrue(replies.startsWith("$-1\r\n+OK\r\n:3\r\n:1\r\n%"), replies);
        assertTrue(replies.endsWith("_\r\n%1\r\n$1\r\nf\r\n$1\r\nv\r\n+OK\r\n"), replies);
        assertEquals("3", other.call("GET", "n"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void loginAppliesInTheGroup(int node) throws Exception {
        String user = "reader" + node;
        RespTestClient client = connect(node, "g");
        assertEquals(
                "[OK, OK, WRONGPASS, OK, 2]",
                pipeline(
                        client,
                        "ACL SETUSER " + user + " on >secret ~* +@all -set",
                        "SET k 1",
                        "AUTH " + user + " wrong",
                        "SET k 2",
                        "GET k"));
        connect(0, "h"); // The nodes with replicas catch up with the default group.
        connect(1, "h");
        connect(2, "h");
        assertEquals("[OK, NOPERM, 2]", pipeline(client, "AUTH " + user + " secret", "SET k 3", "GET k"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void databasesTransactionsAndScriptsBelongToTheGroup(int node) throws IOException {
        RespTestClient client = connect(node, "g");
        assertEquals(
                "[OK, OK, ERR, OK, ERR, OK, null, OK, QUEUED, QUEUED, QUEUED, [1, PONG, 2], OK]",
                pipeline(
                        client,
                        "SELECT 1",
                        "SET k 1",
                        "RAFT GROUP USE h",
                        "SELECT 0",
                        "GET k", // This read may be meant for the refused group.
                        "RAFT GROUP USE g",
                        "GET k",
                        "MULTI",
                        "INCR n",
                        "PING",
                        "INCR n",
                        "EXEC",
                        "WATCH n"));
        assertEquals(3L, other.call("INCR", "n"));
        assertEquals("[OK, QUEUED, null, 3]", pipeline(client, "MULTI", "INCR n", "EXEC", "GET n"));
        assertEquals("[OK, ERR, EXECABORT]", pipeline(client, "MULTI", "NOSUCH", "EXEC"));
        Object sha = client.call("SCRIPT", "LOAD", "return redis.call('INCR', KEYS[1])");
        assertEquals(4L, client.call("EVALSHA", sha, 1, "n"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void subscribersAndMonitorsHearOnlyTheirGroup(int node) throws IOException {
        RespTestClient client = connect(node, "g");
        assertEquals(List.of("subscribe", "a", 1L), client.call("SUBSCRIBE", "a", "b"));
        assertEquals(List.of("subscribe", "b", 2L), client.receive());
        assertEquals(0L, connect(node, "h").call("PUBLISH", "a", "elsewhere"));
        assertEquals(1L, other.call("PUBLISH", "a", "here"));
        assertEquals(List.of("message", "a", "here"), client.receive());
        assertEquals(
                "[[pong, ], ERR, [unsubscribe, a, 1], [unsubscribe, b, 0], PONG]",
                pipeline(client, "PING", "GET k", "UNSUBSCRIBE a", "UNSUBSCRIBE b", "PING"));

        RespTestClient watched = connect(node, "g");
        assertEquals("OK", client.call("MONITOR"));
        watched.call("GET", "watched");
        String line = String.valueOf(client.receive());
        assertTrue(line.endsWith("\"watched\""), line);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void cachedKeyIsInvalidated(int node) throws IOException {
        RespTestClient client = connect(node, "g");
        client.call("HELLO", 3);
        assertEquals("[OK, null]", pipeline(client, "CLIENT TRACKING ON", "GET k"));
        other.call("SET", "k", 1);
        assertEquals(List.of("invalidate", List.of("k")), client.receive());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void blockedPopEndsByAPushAnUnblockOrADisconnect(int node) throws Exception {
        RespTestClient client = connect(node, "g");
        RespTestClient neighbour = connect(node, "default");
        Object id = client.call("CLIENT", "ID");
        client.send("BLPOP", "list", 0);
        awaitBlocked("g", 1);
        Await.until(
                "the client's node to count the pop",
                () -> String.valueOf(neighbour.call("INFO", "clients")).contains("\nblocked_clients:1"));
        other.call("RPUSH", "list", "a");
        assertEquals(List.of("list", "a"), client.receive());

        client.send("BLPOP", "list", 0);
        Await.until("the pop to be unblocked", () -> Long.valueOf(1).equals(neighbour.call("CLIENT", "UNBLOCK", id)));
        assertNull(client.receive());

        client.send("BLPOP", "list", 0);
        awaitBlocked("g", 1);
        client.close();
        awaitBlocked("g", 0);
        other.call("RPUSH", "list", "b");
        assertEquals(List.of("list", "b"), other.call("BLPOP", "list", 10));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void popIsConfirmedAlthoughItsClientLeavesTheGroupAtOnce(int node) throws Exception {
        RespTestClient client = connect(node, "g");
        assertEquals("OK", other.call("CONFIG", "SET", "redeliver-after", 2000));
        client.sendRaw("BLPOP list 0\r\nRAFT GROUP USE default\r\n");
        awaitBlocked("g", 1);
        other.call("RPUSH", "list", "a");
        assertEquals(List.of("list", "a"), client.receive());
        assertNull(other.call("BLPOP", "list", 3), "the element was delivered twice");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void sessionsAndTypedCallsRunOnce(int node) throws IOException {
        String incr = "RAFT SESSION DO " + other.call("RAFT", "SESSION", "OPEN") + " 1 1 INCR n";
        assertEquals("[1, 1]", pipeline(connect(node, "g"), incr, incr));
        assertEquals("[1, 1]", pipeline(other, incr, "GET n"));
        try (Client client = groups(node).client("t")) {
            Tickets tickets = client.as(Tickets.class);
            assertEquals(tickets.next() + 1, tickets.next());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void replyMayBeLongerThanAPeerFrame(int node) throws IOException {
        RespTestClient client = connect(node, "g");
        String value = "x".repeat(3 << 20);
        assertEquals("OK", client.call("SET", "k", value));
        List<?> values = (List<?>) client.call((Object[]) ("MGET" + " k".repeat(25)).split(" "));
        assertTrue(Collections.nCopies(25, value).equals(values));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void clientThatDoesNotReadDelaysNoOtherAndGetsAllReplies(int node) throws IOException {
        String value = "x".repeat(100_000);
        other.call("SET", "k", value);
        RespTestClient slow = connect(node, "g");
        slow.sendRaw("GET k\r\n".repeat(300) + "INCR n\r\n");
        RespTestClient fast = connect(node, "g");
        for (long i = 1; i <= 20; i++) {
            assertEquals(i, fast.call("INCR", "fast"));
        }
        for (int i = 0; i < 300; i++) {
            assertTrue(value.equals(slow.receive()));
        }
        assertEquals(1L, slow.receive());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void halfClosedClientGetsItsRepliesUntilACommandBlocks(int node) throws IOException {
        RespTestClient client = connect(node, "default");
        client.sendRaw("RAFT GROUP USE g\r\nINCR n\r\nGET n\r\n").shutdownOutput();
        assertEquals("+OK\r\n:1\r\n$1\r\n1\r\n", client.readUntilClosed());
        RespTestClient blocking = connect(node, "g");
        blocking.sendRaw("INCR n\r\nBLPOP list 0\r\n").shutdownOutput();
        assertEquals(":2\r\n", blocking.readUntilClosed());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void blockedCommandIsCancelledWhileItsHalfClosedClientWaitsToSelectAGroup(boolean hasRouter) throws IOException {
        RespTestClient client = connect(1, hasRouter ? "g" : "default");
        assertEquals("OK", client.call("RAFT", "GROUP", "USE", "default"));
        client.sendRaw("BLPOP jobs 0\r\nRAFT GROUP USE g\r\n").shutdownOutput();
        assertTakesNoJob(client, "default");
    }

    /** The node stops reading after 4,096 unanswered commands. */
    @ParameterizedTest
    @CsvSource({"1, default", "1, g", "3, g"})
    void blockedCommandIsCancelledWhileALongPipelineOfItsHalfClosedClientWaits(int node, String group)
            throws IOException {
        RespTestClient client = connect(node, group);
        client.sendRaw("BLPOP jobs 0\r\n" + "PING\r\n".repeat(12_000)).shutdownOutput();
        assertTakesNoJob(client, group);
    }

    /** The later commands are short, so that they and the end of the input arrive during the pause. */
    @Test
    void blockedCommandIsCancelledIfItsClientHalfClosedBeforeItsGroupWasSelected() throws IOException {
        RespTestClient client = connect(1, "default");
        assertEquals("OK", client.call("CLIENT", "PAUSE", 500));
        client.sendRaw("INCR n\r\nRAFT GROUP USE g\r\nBLPOP jobs 0\r\n" + "x\n".repeat(20_000))
                .shutdownOutput();
        // The client counts as disconnected once its command blocks, so it may miss the replies of the default group.
        String replies = client.readUntilClosed();
        assertTrue(List.of("", ":1\r\n", ":1\r\n+OK\r\n").contains(replies), replies);
        assertEquals("1", connect(0, "default").call("GET", "n"));
        assertTakesNoJob(client, "g");
    }

    @Test
    void blockedCommandIsCancelledWhileALaterCommandWaitsForTheRelayToANewLeader() throws Exception {
        RespTestClient client = connect(3, "g");
        client.sendRaw("INCR n\r\nBLPOP jobs 0\r\n");
        assertEquals(1L, client.receive());
        Optional<String> before = leaderOfG();
        assertEquals("OK", other.call("RAFT", "TRANSFER"));
        Await.until(
                "another leader", () -> leaderOfG().isPresent() && !leaderOfG().equals(before));
        client.sendRaw("INCR n\r\n").shutdownOutput();
        assertTakesNoJob(client, "g");
    }

    private static Optional<String> leaderOfG() {
        return groups(3).list().stream()
                .filter(group -> group.name().equals("g"))
                .findFirst()
                .flatMap(GroupInfo::leader);
    }

    private void assertTakesNoJob(RespTestClient halfClosed, String group) throws IOException {
        assertEquals("", halfClosed.readUntilClosed());
        // The push may precede the cancellation. Then the element is popped, and pushed back.
        assertEquals("[1, [jobs, job]]", pipeline(connect(0, group), "RPUSH jobs job", "BLPOP jobs 15"));
    }

    @Test
    void subscribersPingKeepsItsReplyBeforeAPipelinedReset() throws IOException {
        assertEquals(
                "[OK, [subscribe, news, 1], [pong, ], RESET, PONG]",
                pipeline(connect(1, "default"), "RAFT GROUP USE g", "SUBSCRIBE news", "PING", "RESET", "PING"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void listenerGetsMessagesUntilItIsCancelled(int node) throws Exception {
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        Runnable cancel = groups(node).listen("g", "news", new Node.MessageListener() {
            @Override
            public void received(byte[] message) {
                events.add(new String(message, StandardCharsets.UTF_8));
            }

            @Override
            public void missed() {
                events.add("missed");
            }
        });
        assertEquals("missed", events.poll(20, TimeUnit.SECONDS));
        other.call("PUBLISH", "news", "hello");
        assertEquals("hello", events.poll(20, TimeUnit.SECONDS));
        cancel.run();
        Await.until("no subscriber", () -> List.of("news", 0L).equals(other.call("PUBSUB", "NUMSUB", "news")));
    }

    @Test
    void plannedMoveCausesNoErrorAndLosesNothing() throws Exception {
        done(groups(0).create("moving", Groups.DEFAULT, ids(CLUSTER, 0, 1)));
        AtomicBoolean hasMoved = new AtomicBoolean();
        List<FutureTask<Long>> writers = new ArrayList<>();
        List<RespTestClient> blocked = new ArrayList<>();
        for (int node = 0; node < 4; node++) {
            RespTestClient client = connect(node, "moving");
            String key = "n" + node;
            writers.add(new FutureTask<>(() -> {
                long count = 0;
                while (!hasMoved.get()) {
                    for (Object reply : client.pipeline(Collections.nCopies(20, new Object[] {"INCR", key}))) {
                        assertEquals(++count, reply);
                    }
                }
                return count;
            }));
            new Thread(writers.get(node)).start();
            blocked.add(connect(node, "moving"));
            blocked.get(node).send("BLPOP", "list" + node, 0);
        }
        try {
            done(groups(0).place("moving", ids(CLUSTER, 2, 3)));
            Await.until(
                    "the old replicas to stop",
                    () -> IntStream.of(0, 1)
                            .allMatch(node -> groups(node).replica("moving").isEmpty()));
        } finally {
            hasMoved.set(true);
        }
        RespTestClient client = connect(0, "moving");
        for (int node = 0; node < 4; node++) {
            assertEquals(writers.get(node).get().toString(), client.call("GET", "n" + node));
            client.call("RPUSH", "list" + node, "a");
            assertEquals(List.of("list" + node, "a"), blocked.get(node).receive());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void nameOfADroppedGroupGetsAnEmptyGroup(int node) throws Exception {
        done(groups(node).create("again", Groups.DEFAULT, ids(CLUSTER, 1)));
        RespTestClient client = connect(node, "again");
        assertEquals("[OK, EXISTS]", pipeline(client, "SET k 1", "RAFT GROUP CREATE again"));
        assertEquals("[OK]", pipeline(client, "RAFT GROUP DROP again"));
        assertEquals("[NOTFOUND]", pipeline(client, "GET k"));
        done(groups(node).create("again", Groups.DEFAULT, ids(CLUSTER, 1)));
        assertEquals("[NOTFOUND, OK, null]", pipeline(client, "SET k 2", "RAFT GROUP USE again", "GET k"));
        done(groups(node).drop("again"));
    }
}
