package dev.huck.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Answer.Outcome;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.ExactlyOnceClient;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Redirect;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class HuckClientTest {
    @RegisterExtension
    static final TestCluster CLUSTER = TestCluster.of(3, NumberListMachine::machine)
            .options(options -> options.redirect(Redirect.FORWARD)
                    // Prevent elections: the client would connect to a new leader directly, bypassing the proxy.
                    .electionTimeoutMin(Duration.ofSeconds(10))
                    .electionTimeoutMax(Duration.ofSeconds(20)));

    /** Kills the leader, because a graceful close may wait an election timeout for a successor. */
    @AfterAll
    static void stopAtOnce() {
        CLUSTER.killLeader();
    }

    private static String leader() {
        return CLUSTER.node(CLUSTER.leader()).address();
    }

    private static Result join(Client client, String name, Object... arguments) {
        return client.send(name, arguments).toCompletableFuture().join();
    }

    @Test
    void remoteClientGetsTheSameRepliesAsAnInProcessClient() {
        try (HuckClient remote = HuckClient.connect(leader());
                Client local = CLUSTER.node(CLUSTER.leader()).client()) {
            join(remote, "add", 7);
            for (Command command : List.of(
                    Command.of("count"),
                    Command.of("NUMBERS"),
                    Command.of("add", "x"),
                    Command.of("add"),
                    Command.of("nothing", "such"),
                    Command.of("echo", new byte[] {0, -1, 13, 10}),
                    Command.of("ping"),
                    Command.of("command", "info", "add", "nothing"),
                    Command.of("command", "docs", "add"),
                    Command.of("config", "get", "save"),
                    Command.of("raftpeers"))) {
                assertEquals(
                        withoutStatus(local.send(command).toCompletableFuture().join()),
                        remote.send(command).toCompletableFuture().join(),
                        command.toString());
            }
        }
    }

    @Test
    void refusedSelectStopsCommandsAlsoOnTheNextConnection() throws Exception {
        try (HuckClient client = HuckClient.connect(leader());
                HuckClient other = HuckClient.connect(leader())) {
            long id = client.call("client", "id").asLong();
            assertTrue(join(client, "select", 1).isError());
            assertEquals(1, other.call("client", "kill", "id", id).asLong());
            // The first attempt may still use the closed connection.
            for (int attempt = 0; attempt < 2; attempt++) {
                assertTrue(join(client, "add", 1).isError());
            }
            var selected = client.send("select", 0).toCompletableFuture();
            assertInstanceOf(Result.Int.class, client.call("count"));
            assertEquals("OK", selected.get().asString());
        }
    }

    @Test
    void waitingForAReplyInACallbackFailsAtOnce() {
        Thread caller = Thread.currentThread();
        try (HuckClient client = HuckClient.connect(leader())) {
            ExecutionException failure = assertThrows(ExecutionException.class, () -> {
                // A callback runs on the caller's thread if the reply has already arrived.
                boolean ranOnCaller = true;
                while (ranOnCaller) {
                    ranOnCaller = client.send("count")
                            .thenApply(first -> Thread.currentThread().equals(caller)
                                    || join(client, "count").isError())
                            .toCompletableFuture()
                            .get(30, TimeUnit.SECONDS);
                }
            });
            assertInstanceOf(IllegalStateException.class, failure.getCause());
            assertInstanceOf(Result.Int.class, client.call("count"));
        }
    }

    /** Converts statuses to bulk strings, as Lettuce does. */
    private static Result withoutStatus(Result result) {
        if (result instanceof Result.Array array) {
            return new Result.Array(
                    array.elements().stream().map(HuckClientTest::withoutStatus).toList());
        }
        return result instanceof Result.Simple
                ? new Result.Bulk(result.asString().getBytes(UTF_8))
                : result;
    }

    @Test
    void lostReplyCausesARetryOfAReadButNotOfAWrite() throws Exception {
        try (FaultInjectingProxy relay = new FaultInjectingProxy(leader());
                HuckClient client = HuckClient.connect(relay.address())) {
            long before = client.call("count").asLong();
            relay.loseReplyTo("add");
            HuckException.OutcomeUnknown unknown =
                    assertThrows(HuckException.OutcomeUnknown.class, () -> client.call("add", 1));
            assertTrue(unknown.getMessage().startsWith("UNKNOWN "), unknown.getMessage());
            assertEquals(before + 1, client.call("count").asLong());
        }
        try (FaultInjectingProxy relay = new FaultInjectingProxy(leader());
                HuckClient client = HuckClient.connect(relay.address())) {
            long before = client.call("count").asLong();
            relay.loseReplyTo("count");
            assertEquals(before, client.call("count").asLong());
            assertEquals(1, relay.lostReplies());
        }
    }

    @Test
    void sessionRetriesAWriteWhoseReplyIsLostAndExecutesItOnce() throws Exception {
        try (FaultInjectingProxy relay = new FaultInjectingProxy(leader());
                HuckClient client = HuckClient.connect(relay.address());
                ExactlyOnceClient session = client.exactlyOnce()) {
            long before = session.send("add", 1).asLong();
            relay.loseReplyTo("add");
            assertEquals(before + 1, session.send("add", 2).asLong());
            assertEquals(1, relay.lostReplies());
            assertEquals(before + 1, client.call("count").asLong());
        }
    }

    @Test
    void clientAbandonsANodeThatStopsResponding() throws Exception {
        try (FaultInjectingProxy relay = new FaultInjectingProxy(leader());
                HuckClient client = HuckClient.connect("redis://" + relay.address() + "?timeout=300ms")) {
            long before = client.call("count").asLong();
            relay.dropAllTraffic();
            assertEquals(before, client.call("count").asLong());
        }
    }

    @Test
    void clientLeavesANodeAfterAMovingNotification() throws Exception {
        int leads = CLUSTER.leader();
        try (FaultInjectingProxy relay = new FaultInjectingProxy(leader());
                HuckClient client = HuckClient.connect(relay.address())) {
            client.call("count");
            String next = CLUSTER.node((leads + 1) % 3).address();
            relay.push(">4\r\n$6\r\nMOVING\r\n:1\r\n:10\r\n$" + next.length() + "\r\n" + next + "\r\n");
            relay.awaitDisconnect();
            client.call("count");
        }
    }

    @Test
    void exceptionTypeTellsWhetherTheCommandMayHaveBeenExecuted() throws Exception {
        try (HuckClient client = HuckClient.connect(leader())) {
            assertThrows(CommandException.class, () -> client.call("add", "x"));
        }
        try (Socket deaf = new Socket();
                HuckClient nobody = HuckClient.builder()
                        .seed(reserve(deaf))
                        .timeout(Duration.ofMillis(200))
                        .build()) {
            String address = "127.0.0.1:" + deaf.getLocalPort();
            // The error names the address once connecting has failed, which may take longer than one command's timeout.
            String refusal = "";
            for (int i = 0; i < 100 && !refusal.contains(address); i++) {
                refusal = assertThrows(HuckException.Busy.class, () -> nobody.call("add", 1))
                        .getMessage();
            }
            assertTrue(refusal.contains(address), refusal);
            Answer answer =
                    nobody.ask(Command.of("add", 1)).toCompletableFuture().join();
            assertEquals(Outcome.REFUSED, answer.outcome());
        }
        try (FaultInjectingProxy relay = new FaultInjectingProxy(leader());
                HuckClient client = HuckClient.connect(relay.address())) {
            client.call("count");
            relay.dropAllTraffic();
            Duration limit = Duration.ofMillis(100);
            assertThrows(HuckException.OutcomeUnknown.class, () -> client.call(limit, Command.of("add", 1)));
            assertThrows(HuckException.Busy.class, () -> client.call(limit, Command.of("count")));
        }
    }

    /** Reserves an address at which nothing listens while the socket is open. */
    private static String reserve(Socket socket) throws IOException {
        socket.bind(new InetSocketAddress("127.0.0.1", 0));
        return "127.0.0.1:" + socket.getLocalPort();
    }

    @Test
    void closedClientRefusesCommands() {
        HuckClient client = HuckClient.connect(leader());
        client.call("count");
        client.close();
        client.close();
        Answer answer = client.ask(Command.of("count")).toCompletableFuture().join();
        assertEquals(Outcome.REFUSED, answer.outcome(), answer.toString());
    }

    @Test
    void eachReadCanHaveItsOwnReadOptions() {
        try (HuckClient client = HuckClient.connect(leader())) {
            long count = client.call("add", 1).asLong();
            for (ReadOptions options : List.of(
                    ReadOptions.at(Consistency.LOW),
                    ReadOptions.at(Consistency.LOW).maxStale(Duration.ZERO),
                    ReadOptions.DEFAULT.minIndex(client.lastIndex()),
                    ReadOptions.DEFAULT)) {
                Result read = client.send(options, Command.of("count"))
                        .toCompletableFuture()
                        .join();
                assertEquals(new Result.Int(count), read);
            }
        }
    }

    @Test
    void lastIndexCoversCommandsAnsweredOnAnEarlierConnection() throws Exception {
        try (FaultInjectingProxy relay = new FaultInjectingProxy(leader());
                HuckClient client = HuckClient.connect(relay.address())) {
            assertEquals(0, client.lastIndex());
            client.call("add", 1);
            long index = client.lastIndex();
            assertTrue(index > 0);
            relay.loseReplyTo("count");
            client.call("count");
            assertTrue(client.lastIndex() >= index, client.lastIndex() + " after " + index);
        }
    }

    @Test
    void commandsThatChangeConnectionStateAreRefused() {
        try (HuckClient client = HuckClient.connect(leader())) {
            for (String name : List.of("MULTI", "subscribe", "WATCH")) {
                Result.Error error = assertInstanceOf(Result.Error.class, join(client, name, "x"));
                assertTrue(error.message().startsWith("ERR " + name.toUpperCase(Locale.ROOT)), error.message());
            }
        }
    }
}
