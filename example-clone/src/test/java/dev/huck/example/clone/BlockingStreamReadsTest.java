package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.store.StoredValue;
import dev.huck.harness.ClusterProcesses;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests clients that block on streams, on real nodes. The clients are connected to a follower. */
@Tag("ci")
class BlockingStreamReadsTest {
    private static final String GONE = "NOGROUP No such key 's' or consumer group 'g' in XREADGROUP with GROUP option";

    @RegisterExtension
    static final TestCluster CLUSTER = TestCluster.of(3, CloneMachine::new)
            // Election timeouts are long because an election wakes all blocked clients, and a busy host could start
            // one.
            .options(options ->
                    options.electionTimeoutMin(Duration.ofSeconds(2)).electionTimeoutMax(Duration.ofSeconds(4)));

    private final List<Client> clients = new ArrayList<>();

    @BeforeEach
    void empty() throws Exception {
        CLUSTER.send("FLUSHALL");
        ClusterProcesses.await("earlier tests' commands gone", () -> blockedCommands() == 0 ? CLUSTER : null);
    }

    @AfterEach
    void disconnect() {
        clients.forEach(Client::close);
    }

    private static Command command(String line) {
        String[] words = line.split(" ");
        return Command.of(words[0], (Object[]) Arrays.copyOfRange(words, 1, words.length));
    }

    private CompletableFuture<Result> send(Client client, String line) {
        return client.send(command(line)).toCompletableFuture();
    }

    private Client connect() {
        Client client = CLUSTER.node((CLUSTER.leader() + 1) % 3).client();
        clients.add(client);
        return client;
    }

    /** Sends commands on one connection, and returns the last reply. */
    private String ask(String... lines) throws Exception {
        Client client = connect();
        String reply = "";
        for (String line : lines) {
            reply = answer(send(client, line));
        }
        return reply;
    }

    private static String answer(CompletableFuture<Result> reply) throws Exception {
        return words(reply.get(30, TimeUnit.SECONDS));
    }

    private static String words(Result result) {
        if (result instanceof Result.Array array) {
            return array.elements().stream().map(BlockingStreamReadsTest::words).collect(Collectors.joining(" "));
        }
        if (result instanceof Result.Error error) {
            return error.message();
        }
        return result instanceof Result.Nil
                ? "nil"
                : result instanceof Result.Int ? "" + result.asLong() : result.asString();
    }

    /** Sends a blocking command, and returns once the command has blocked. */
    private CompletableFuture<Result> sendAndAwaitBlocked(String line) throws Exception {
        long before = blockedCommands();
        CompletableFuture<Result> reply = send(connect(), line);
        ClusterProcesses.await("the command in the log", () -> blockedCommands() > before ? line : null);
        assertFalse(reply.isDone());
        return reply;
    }

    private static long blockedCommands() {
        String name = "raft_waiting_commands:";
        return CLUSTER.send("INFO", "raft")
                .asString()
                .lines()
                .filter(line -> line.startsWith(name))
                .mapToLong(line -> Long.parseLong(line.substring(name.length())))
                .sum();
    }

    @Test
    void readerBlockedWithClaimGetsAnEntryThatBecomesIdleWithoutAnyWrite() throws Exception {
        ask("XGROUP CREATE s g 0 MKSTREAM");
        CompletableFuture<Result> first = sendAndAwaitBlocked("XREADGROUP GROUP g a BLOCK 0 STREAMS s >");
        CompletableFuture<Result> second = sendAndAwaitBlocked("XREADGROUP GROUP g b BLOCK 0 CLAIM 200 STREAMS s >");
        ask("XADD s 1 f v");
        assertEquals("s 1-0 f v", answer(first));
        assertTrue(Long.parseLong(answer(second).replaceAll("s 1-0 f v (\\d+) 1", "$1")) >= 200);
    }

    @Test
    void readerBlockedWithClaimNoticesForcedAndReleasedEntries() throws Exception {
        ask("XADD s 1 f v", "XGROUP CREATE s g $");
        String read = "XREADGROUP GROUP g b BLOCK 0 CLAIM 100000000 STREAMS s >";
        CompletableFuture<Result> reader = sendAndAwaitBlocked(read);
        ask("XCLAIM s g a 0 1 FORCE IDLE 99999900 RETRYCOUNT 4");
        assertTrue(answer(reader).matches("s 1-0 f v 1\\d{8} 4"), answer(reader));
        reader = sendAndAwaitBlocked(read);
        ask("XNACK s g FAIL IDS 1 1");
        assertTrue(answer(reader).matches("s 1-0 f v \\d+ 5"), answer(reader));
    }

    @Test
    void dollarMeansTheLastIdAtTheTimeTheReaderBlocked() throws Exception {
        ask("XADD s 5 f old");
        CompletableFuture<Result> reader = sendAndAwaitBlocked("XREAD BLOCK 0 STREAMS other s $ $");
        ask("DEL s", "XADD s 4 f earlier");
        ask("MULTI", "XADD s 6 f a", "XADD s 7 f b", "EXEC");
        assertEquals("s 6-0 f a 7-0 f b", answer(reader));
    }

    @Test
    void blockedReaderSurvivesALeaderChangeUnlessItCouldMissEntries() throws Exception {
        CompletableFuture<Result> fromId = sendAndAwaitBlocked("XREAD BLOCK 0 STREAMS s 3");
        CompletableFuture<Result> fromLast = sendAndAwaitBlocked("XREAD BLOCK 0 STREAMS s $");
        CLUSTER.send("RAFT", "TRANSFER");
        assertTrue(answer(fromLast).startsWith("CLUSTERDOWN the command has lost its place"), answer(fromLast));
        ask("XADD s 4 f a");
        assertEquals("s 4-0 f a", answer(fromId));
    }

    @Test
    void readerThatStaysBlockedDoesNotDelayOtherReaders() throws Exception {
        CompletableFuture<Result> later = sendAndAwaitBlocked("XREAD BLOCK 0 STREAMS s 8");
        CompletableFuture<Result> one = sendAndAwaitBlocked("XREAD BLOCK 0 STREAMS s $");
        CompletableFuture<Result> other = sendAndAwaitBlocked("XREAD BLOCK 0 STREAMS s 0");
        ask("XADD s 1 f a");
        assertEquals("s 1-0 f a", answer(one));
        assertEquals("s 1-0 f a", answer(other));
        ask("SET s text", "DEL s", "XADD t 9 f b", "RENAME t s");
        assertEquals("s 9-0 f b", answer(later));
    }

    @Test
    void longestBlockedConsumerOfEachGroupGetsTheNewEntry() throws Exception {
        ask("XGROUP CREATE s g $ MKSTREAM", "XGROUP CREATE s h $");
        CompletableFuture<Result> first = sendAndAwaitBlocked("XREADGROUP GROUP g zoe BLOCK 0 STREAMS s >");
        CompletableFuture<Result> second = sendAndAwaitBlocked("XREADGROUP GROUP g ann BLOCK 0 STREAMS s >");
        CompletableFuture<Result> other = sendAndAwaitBlocked("XREADGROUP GROUP h bob BLOCK 0 STREAMS s >");
        ask("XADD s 1 f a", "XADD s 2 f b");
        assertEquals("s 1-0 f a", answer(first));
        assertEquals("s 2-0 f b", answer(second));
        assertEquals("s 1-0 f a", answer(other));
        assertEquals("2 1-0 2-0 ann 1 zoe 1", ask("XPENDING s g"));
    }

    @Test
    void blockedConsumerGetsAnErrorWheneverItsStreamIsRemoved() throws Exception {
        for (String end : List.of(
                "DEL s",
                "SET s text",
                "SETEX s 100 text",
                "RENAME s t",
                "PEXPIRE s 20",
                "MOVE s 1",
                "FLUSHDB",
                "SWAPDB 0 2")) {
            ask("DEL s", "XGROUP CREATE s g $ MKSTREAM");
            CompletableFuture<Result> consumer = sendAndAwaitBlocked("XREADGROUP GROUP g c BLOCK 0 STREAMS s >");
            ask(end);
            assertEquals(end.startsWith("SET") ? StoredValue.wrongType().getMessage() : GONE, answer(consumer), end);
        }
    }

    @Test
    void blockedConsumerGetsAnErrorWhenItsGroupIsDestroyed() throws Exception {
        ask("XGROUP CREATE s g $ MKSTREAM");
        CompletableFuture<Result> consumer = sendAndAwaitBlocked("XREADGROUP GROUP g c BLOCK 0 STREAMS s >");
        ask("XGROUP DESTROY s g");
        assertEquals(GONE, answer(consumer));
    }

    @Test
    void wokenReaderGetsTheEntriesOfAllItsStreams() throws Exception {
        CompletableFuture<Result> reader = sendAndAwaitBlocked("XREAD BLOCK 0 STREAMS s t + $");
        ask("MULTI", "XADD t 1 f a", "XADD s 2 f b", "XADD s 3 f c", "EXEC");
        assertEquals("s 3-0 f c t 1-0 f a", answer(reader));
    }

    @Test
    void blockedConsumerExistsBeforeItGetsAnEntry() throws Exception {
        ask("XGROUP CREATE s g $ MKSTREAM");
        var unused = sendAndAwaitBlocked("XREADGROUP GROUP g c BLOCK 0 STREAMS s >");
        String consumers = ask("XINFO CONSUMERS s g");
        assertTrue(consumers.matches("name c pending 0 idle \\d+ inactive -1"), consumers);
    }

    @Test
    void blockingReadReturnsNilWhenItsTimeoutExpires() throws Exception {
        assertEquals("nil", ask("XADD s 1 f a", "XREAD BLOCK 10 STREAMS s $"));
    }
}
