package dev.huck.example.clone;

import static dev.huck.example.clone.ExpectedResults.bulk;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests several clients that block on lists, on real nodes. */
@Tag("ci")
class BlockedClientsTest {
    private static final Result NIL = new Result.Nil();

    @RegisterExtension
    static final TestCluster CLUSTER = TestCluster.of(3, CloneMachine::new)
            // Election timeouts are long because an election wakes all blocked clients, and a busy host could start
            // one.
            .options(options ->
                    options.electionTimeoutMin(Duration.ofSeconds(2)).electionTimeoutMax(Duration.ofSeconds(4)));

    private Client first;
    private Client second;
    private Client third;

    @BeforeEach
    void connect() throws Exception {
        CLUSTER.send("FLUSHALL");
        ClusterProcesses.await("earlier tests' commands gone", () -> blockedCommands() == 0 ? CLUSTER : null);
        int leader = CLUSTER.leader();
        first = CLUSTER.node(leader).client();
        second = CLUSTER.node(leader).client();
        third = CLUSTER.node(leader).client();
    }

    @AfterEach
    void disconnect() {
        first.close();
        second.close();
        third.close();
    }

    private static CompletableFuture<Result> send(Client client, String line) {
        String[] words = line.split(" ");
        Object[] arguments = Arrays.copyOfRange(words, 1, words.length);
        return client.send(Command.of(words[0], arguments)).toCompletableFuture();
    }

    private static Result answer(CompletableFuture<Result> reply) throws Exception {
        return reply.get(30, TimeUnit.SECONDS);
    }

    private static Result ask(Client client, String line) throws Exception {
        return answer(send(client, line));
    }

    /** Sends a blocking command, and returns once the command has blocked. */
    private static CompletableFuture<Result> sendAndAwaitBlocked(Client client, String line) throws Exception {
        long before = blockedCommands();
        CompletableFuture<Result> reply = send(client, line);
        ClusterProcesses.await("the command in the log", () -> blockedCommands() > before ? line : null);
        assertFalse(reply.isDone());
        return reply;
    }

    @Test
    void clientBlockedOnAListDoesNotDelayClientsBlockedOnASortedSet() throws Exception {
        CompletableFuture<Result> list = sendAndAwaitBlocked(first, "BLPOP k 0");
        CompletableFuture<Result> sorted = sendAndAwaitBlocked(second, "BZPOPMIN other k 0");
        CompletableFuture<Result> many = sendAndAwaitBlocked(third, "BZMPOP 0 1 k MAX COUNT 5");
        assertEquals(new Result.Int(3), CLUSTER.send("ZADD", "k", 2, "b", 1, "a", 3, "c"));
        assertEquals(ExpectedResults.array(bulk("k"), bulk("a"), bulk("1")), answer(sorted));
        assertEquals(
                ExpectedResults.array(
                        bulk("k"),
                        ExpectedResults.array(
                                ExpectedResults.array(bulk("c"), bulk("3")),
                                ExpectedResults.array(bulk("b"), bulk("2")))),
                answer(many));
        assertFalse(list.isDone());
        CLUSTER.send("RPUSH", "k", "x");
        assertEquals(ExpectedResults.array(bulk("k"), bulk("x")), answer(list));
    }

    /** Returns the number of blocked commands in the cluster. */
    private static long blockedCommands() {
        return infoField(CLUSTER.send("INFO", "raft").asString(), "raft_waiting_commands:");
    }

    private static long infoField(String info, String name) {
        return info.lines()
                .filter(line -> line.startsWith(name))
                .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(':') + 1)))
                .findFirst()
                .orElseThrow();
    }

    private static Result pair(String key, String element) {
        return new Result.Array(Arrays.asList(bulk(key), bulk(element)));
    }

    @Test
    void longestBlockedClientGetsTheFirstElement() throws Exception {
        CompletableFuture<Result> one = sendAndAwaitBlocked(first, "BLPOP jobs 0");
        CompletableFuture<Result> other = sendAndAwaitBlocked(second, "BRPOP none jobs 0");
        assertEquals(new Result.Int(3), ask(third, "RPUSH jobs a b c"));
        assertEquals(pair("jobs", "a"), answer(one));
        assertEquals(pair("jobs", "c"), answer(other));
        assertEquals(new Result.Int(1), ask(third, "LLEN jobs"));
    }

    @Test
    void elementMovedByBlmoveWakesAClientBlockedOnTheDestination() throws Exception {
        CompletableFuture<Result> last = sendAndAwaitBlocked(first, "BLPOP done 0");
        CompletableFuture<Result> mover = sendAndAwaitBlocked(second, "BLMOVE jobs done LEFT RIGHT 0");
        ask(third, "LPUSH jobs a");
        assertEquals(bulk("a"), answer(mover));
        assertEquals(pair("done", "a"), answer(last));
    }

    @Test
    void disconnectedClientPopsNoElement() throws Exception {
        sendAndAwaitBlocked(first, "BLPOP jobs 0");
        CompletableFuture<Result> other = sendAndAwaitBlocked(second, "BLPOP jobs 0");
        long before = blockedCommands();
        first.close();
        ClusterProcesses.await("its command gone", () -> blockedCommands() < before ? first : null);
        ask(third, "RPUSH jobs a");
        assertEquals(pair("jobs", "a"), answer(other));
    }

    @Test
    void clientThatHasHalfClosedItsSocketPopsNoElement() throws Exception {
        String[] leader = CLUSTER.node(CLUSTER.leader()).address().split(":");
        try (Socket socket = new Socket(leader[0], Integer.parseInt(leader[1]))) {
            socket.getOutputStream().write("BLPOP jobs 0\r\n".getBytes(UTF_8));
            ClusterProcesses.await("the command in the log", () -> blockedCommands() == 1 ? socket : null);
            socket.shutdownOutput();
            assertEquals(-1, socket.getInputStream().read());
            ClusterProcesses.await("its command gone", () -> blockedCommands() == 0 ? socket : null);
        }
        ask(third, "RPUSH jobs a");
        assertEquals(new Result.Int(1), ask(third, "LLEN jobs"));
    }

    @Test
    void blockingPopTimesOutEvenWithoutOtherWrites() throws Exception {
        assertEquals(NIL, ask(first, "BLPOP jobs 0.2"));
        assertEquals(new Result.Int(1), ask(third, "RPUSH jobs a"));
        assertEquals(new Result.Int(1), ask(third, "LLEN jobs"));
    }

    /** Pipelined commands share one log entry, just like the pushes that wake a blocked command. */
    @Test
    void popThatDidNotBlockUsesTheFirstListThatItNames() throws Exception {
        String port = CLUSTER.node(CLUSTER.leader()).address().split(":")[1];
        try (RespTestClient wire = new RespTestClient(Integer.parseInt(port))) {
            for (int i = 0; i < 20; i++) {
                List<Object> replies = wire.pipeline(List.of(
                        new Object[] {"RPUSH", "b", "2"},
                        new Object[] {"RPUSH", "a", "1"},
                        new Object[] {"BLPOP", "a", "b", "0"},
                        new Object[] {"DEL", "b"}));
                assertEquals(List.of("a", "1"), replies.get(2));
            }
        }
    }

    @Test
    void valueOfAnotherTypeDoesNotWakeABlockedClient() throws Exception {
        CompletableFuture<Result> one = sendAndAwaitBlocked(first, "BLPOP b a 0");
        ask(third, "SET a text");
        ask(third, "RPUSH b 1");
        assertEquals(pair("b", "1"), answer(one));
        assertTrue(ask(first, "BLPOP a b 0").isError());
    }

    @Test
    void infoReportsTheBlockedClientsOfEachNode() throws Exception {
        int leader = CLUSTER.leader();
        int follower = (leader + 1) % 3;
        assertEquals(0, blocked(leader));
        try (Client far = CLUSTER.node(follower).client()) {
            CompletableFuture<Result> here = sendAndAwaitBlocked(first, "BLPOP jobs 0");
            CompletableFuture<Result> there = sendAndAwaitBlocked(far, "BLPOP jobs 0");
            ClusterProcesses.await("the follower to know", () -> blocked(follower) == 1 ? far : null);
            assertEquals(1, blocked(leader));
            ask(third, "RPUSH jobs a b");
            answer(here);
            answer(there);
            assertEquals(0, blocked(leader));
            assertEquals(0, blocked(follower));
        }
    }

    private static long blocked(int node) throws Exception {
        try (Client client = CLUSTER.node(node).client()) {
            return infoField(ask(client, "INFO clients").asString(), "blocked_clients:");
        }
    }

    @Test
    void blockedClientSeesATransactionOnlyAfterItHasCompleted() throws Exception {
        CompletableFuture<Result> one = sendAndAwaitBlocked(first, "BLPOP b a 0");
        for (String line :
                new String[] {"MULTI", "RPUSH jobs x", "DEL jobs", "RPUSH a 1", "RPUSH b 2", "BLPOP none 0"}) {
            ask(third, line);
        }
        assertEquals(5, ((Result.Array) ask(third, "EXEC")).elements().size());
        assertEquals(pair("b", "2"), answer(one), "the list that the command names first");
    }

    @Test
    void clientUnblockWorksAtTheClientsOwnNode() throws Exception {
        int leader = CLUSTER.leader();
        for (int node : List.of(leader, (leader + 1) % 3)) {
            int port = Integer.parseInt(CLUSTER.node(node).address().split(":")[1]);
            try (RespTestClient waiting = new RespTestClient(port);
                    RespTestClient admin = new RespTestClient(port)) {
                Object id = waiting.call("CLIENT", "ID");
                assertEquals(0L, admin.call("CLIENT", "UNBLOCK", id));
                assertNull(unblocked(waiting, admin, id, "TIMEOUT"));
                assertEquals(
                        new RespTestClient.ErrorReply("UNBLOCKED client unblocked via CLIENT UNBLOCK"),
                        unblocked(waiting, admin, id, "ERROR"));
                assertEquals("PONG", waiting.call("PING"));
            }
        }
        ask(third, "RPUSH jobs a");
        assertEquals(new Result.Int(1), ask(third, "LLEN jobs"));
    }

    private static Object unblocked(RespTestClient waiting, RespTestClient admin, Object id, String reason)
            throws Exception {
        waiting.send("BLPOP", "jobs", "0");
        ClusterProcesses.await("the client's flag", () -> {
            String line = (String) admin.call("CLIENT", "LIST", "ID", id);
            return line.contains(" flags=b ") ? line : null;
        });
        assertEquals(1L, admin.call("CLIENT", "UNBLOCK", id, reason));
        return waiting.receive();
    }

    @Test
    void followersClientStaysBlockedWhenTheLeaderDies() throws Exception {
        int leader = CLUSTER.leader();
        CompletableFuture<Result> left = sendAndAwaitBlocked(first, "BLPOP jobs 0");
        int follower = (leader + 1) % 3;
        Client far = CLUSTER.node(follower).client();
        CompletableFuture<Result> forwarded = sendAndAwaitBlocked(far, "BLPOP jobs 0");
        ClusterProcesses.await("the follower to know", () -> blocked(follower) == 1 ? far : null);
        CLUSTER.kill(leader);
        assertEquals(new Result.Int(1), CLUSTER.send("RPUSH", "jobs", "a"));
        assertTrue(answer(left).isError());
        assertEquals(pair("jobs", "a"), answer(forwarded));
        far.close();
        CLUSTER.restart(leader);
    }
}
