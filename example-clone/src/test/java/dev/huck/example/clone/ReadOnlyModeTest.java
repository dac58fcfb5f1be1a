package dev.huck.example.clone;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.command.script.ReplicatedScriptCache;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a fenced cluster and a standby treat transactions and scripts as a replica of Redis 8.8 does. */
class ReadOnlyModeTest {
    private static final String FENCE = "REPLICATION FENCE elsewhere:1";
    private static final String STANDBY = "IMPORT BEGIN run ANYWAY";
    private static final String PUBLISH = "return redis.call('publish', 'channel', 'message')";

    private final SynchronousTestNode node = new SynchronousTestNode(new CloneMachine());

    @BeforeEach
    void useCurrentVersion() {
        node.version(CommandVersionGate.REDIS_8_VERSION);
    }

    private void operator(String line) {
        assertFalse(
                node.connect().ask(DumpPayloadSamples.command(line)).result().isError());
    }

    private String ask(String line) {
        return ask(DumpPayloadSamples.command(line));
    }

    private String ask(Command command) {
        Result reply = node.send(command);
        return reply instanceof Result.Error error
                ? error.message()
                : reply instanceof Result.Simple simple ? simple.text() : reply.toString();
    }

    private static void assertStartsWith(String expected, String reply) {
        assertTrue(reply.startsWith(expected), reply);
    }

    @ParameterizedTest
    @ValueSource(strings = {FENCE, STANDBY})
    void writeIsNotQueuedAndNothingOfItsTransactionRuns(String cause) {
        operator(cause);
        ask("MULTI");
        assertEquals("QUEUED", ask("PUBLISH channel message"));
        assertStartsWith("READONLY", ask("SET key 1"));
        operator(cause.equals(FENCE) ? "REPLICATION UNFENCE" : "IMPORT END");
        assertEquals("EXECABORT Transaction discarded because of previous errors.", ask("EXEC"));
        assertEquals(List.of(), node.published());
    }

    @ParameterizedTest
    @ValueSource(strings = {FENCE, STANDBY})
    void refusalThatBeginsAfterTheQueueingAbortsTheWholeTransaction(String cause) {
        ask("SELECT 2");
        ask("MULTI");
        ask("PUBLISH channel message");
        assertEquals("QUEUED", ask("DEL key"));
        operator(cause);
        assertStartsWith("EXECABORT Transaction discarded because of: READONLY", ask("EXEC"));
        assertEquals(List.of(), node.published());
    }

    @Test
    void transactionWithoutAWriteRuns() {
        operator(FENCE);
        ask("MULTI");
        ask("GET key");
        assertEquals("QUEUED", ask(Command.of("EVAL", PUBLISH, 0)));
        assertFalse(node.send("EXEC").isError());
        assertEquals(List.of("channel message"), node.published());
    }

    @ParameterizedTest
    @ValueSource(strings = {FENCE, STANDBY})
    void scriptWhoseFlagsAllowWritesIsRefusedBeforeItStarts(String cause) {
        String sha = node.send("SCRIPT", "LOAD", "#!lua\n" + PUBLISH).asString();
        node.send("FUNCTION", "LOAD", "#!lua name=l\nredis.register_function('f', function() " + PUBLISH + " end)");
        List<Command> scripts = List.of(
                Command.of("EVAL", "#!lua\n" + PUBLISH, 0), Command.of("EVALSHA", sha, 0), Command.of("FCALL", "f", 0));
        SynchronousTestNode.TestClient early = node.connect();
        early.send("MULTI");
        early.ask(scripts.get(2));
        operator(cause);
        assertTrue(early.send("EXEC").toString().contains("EXECABORT"));
        for (Command script : scripts) {
            assertStartsWith("READONLY", ask(script));
            ask("MULTI");
            assertStartsWith("READONLY", ask(script));
            assertStartsWith("EXECABORT", ask("EXEC"));
        }
        assertEquals(List.of(), node.published());
        assertEquals(1, node.send("EVAL", "#!lua flags=no-writes\nreturn 1", 0).asLong());
        assertStartsWith("READONLY", ask(Command.of("EVAL", "return redis.call('set', 'key', 1)", 0)));
    }

    /** Only the client's node runs that check, and the order of use decides which script all nodes forget next. */
    @Test
    void checkOfAQueuedScriptLeavesTheOrderOfTheCachedScripts() throws IOException {
        node.send("EVAL", "return 1", 0).orThrow();
        node.send("EVAL", "return 2", 0).orThrow();
        operator(FENCE);
        byte[] before = node.snapshot();
        ask("MULTI");
        assertEquals("QUEUED", ask("EVALSHA " + ReplicatedScriptCache.name("return 1".getBytes(US_ASCII)) + " 0"));
        assertArrayEquals(before, node.snapshot());
    }

    @Test
    void fenceOfVersion7RefusesEveryUseOfTheDataAlsoAfterASnapshot() throws IOException {
        node.version(CommandVersionGate.HUCK_2_VERSION);
        ask("SET key 1");
        node.send("FUNCTION", "LOAD", RedisTestData.LIBRARY).orThrow();
        operator(FENCE);
        SynchronousTestNode restored = SynchronousTestNode.restored(node.snapshot());
        restored.version(CommandVersionGate.HUCK_2_VERSION);
        String uses = "GET key,DBSIZE,KEYS *,SCAN 0,RANDOMKEY,DUMP key,OBJECT ENCODING key,MEMORY USAGE key,TOUCH key,"
                + "SORT_RO key,PFCOUNT other,XREAD STREAMS other 0,XREAD BLOCK 1 STREAMS other 0,BLPOP other 1,"
                + "EVAL_RO return(1) 0,FCALL answer 0,SET key 2";
        for (SynchronousTestNode each : List.of(node, restored)) {
            for (String database : List.of("3", "0")) {
                each.send("SELECT", database);
                for (String line : uses.split(",", -1)) {
                    assertEquals(
                            new Result.Error("READONLY the data has moved to elsewhere:1: connect to that cluster"),
                            each.send(DumpPayloadSamples.command(line)),
                            line);
                }
                each.send("MULTI");
                each.send("GET", "key");
                assertTrue(each.send("EXEC").toString().contains("EXECABORT"));
            }
            each.send("REPLICATION", "UNFENCE").orThrow();
            assertEquals("1", each.send("GET", "key").asString());
        }
    }

    @Test
    void fenceOfVersion6GoesOnAnsweringReadsUntilItIsSetAgain() {
        ask("SET key 1");
        operator(FENCE);
        node.version(CommandVersionGate.HUCK_2_VERSION);
        assertEquals(
                "1", node.send("EVAL", "return redis.call('get', 'key')", 0).asString());
        operator(FENCE);
        assertStartsWith("READONLY", ask("GET key"));
    }

    @Test
    void evictionAndACopyExcludeEachOtherFromVersion7() {
        String evict = "config-set maxmemory 1gb maxmemory-policy allkeys-lru";
        node.version(CommandVersionGate.HUCK_2_VERSION);
        operator(evict);
        assertStartsWith("ERR a cluster that evicts", ask(STANDBY));
        operator("config-set maxmemory-policy noeviction");
        operator(STANDBY);
        assertStartsWith("ERR a cluster that evicts", ask(evict));
        operator("IMPORT END");
        operator(evict);
    }

    @Test
    void entriesOfVersion6LetACopyEvict() {
        operator(STANDBY);
        operator("config-set maxmemory 1gb maxmemory-policy allkeys-lru");
        operator("IMPORT BEGIN other ANYWAY");
    }

    @Test
    void standbyPointsToItsSourceAndToPromote() {
        operator(STANDBY);
        String error = ask("SET key 1");
        assertTrue(error.contains("source") && error.contains("promote") && !error.contains("IMPORT END"), error);
    }

    @Test
    void entriesOfVersion5KeepTheirReplies() {
        node.version(CommandVersionGate.NODE_LIMITS_VERSION);
        ask("MULTI");
        ask("SET key 1");
        ask("PUBLISH channel message");
        operator(STANDBY);
        Result refused = ((Result.Array) node.send("EXEC")).elements().get(0);
        assertTrue(refused.toString().contains("or after IMPORT END"), refused::toString);
        assertEquals(List.of("channel message"), node.published());
        assertEquals(1, node.send("EVAL", "#!lua\nreturn 1", 0).asLong());
    }
}
