package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.StateChecksum;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a transaction or script which meets a limit of Huck's own leaves nothing behind. */
class UndoneWritesTest {
    private static final long HEAP = 64 << 20;
    private static final Command TOO_LARGE = Command.of("SETRANGE", "too-large", 100 << 20, "x");
    private static final List<String> EXCLUDED = List.of("multi", "exec", "discard", "watch", "unwatch");

    private final CloneMachine machine = new CloneMachine(HEAP);
    private final SynchronousTestNode node = nodeOf(machine);

    private static SynchronousTestNode nodeOf(CloneMachine machine) {
        SynchronousTestNode node = new SynchronousTestNode(machine);
        node.version(CommandVersionGate.HUCK_2_VERSION);
        node.send("CONFIG-SET", "heap-size", HEAP).orThrow();
        return node;
    }

    /** Includes the offset of the followers' stream, and the sizes from which the limits follow. */
    private String state() throws IOException {
        StateChecksum checksum = new StateChecksum();
        machine.comparableState().orElseThrow().addTo(checksum);
        Map<String, Long> parts = new TreeMap<>(checksum.values());
        parts.remove("scripts of EVAL"); // A script that has failed stays in the cache, as in Redis.
        return parts + " " + machine.database().estimatedBytes() + " " + machine.nextTick();
    }

    private Result exec(List<Command> commands) {
        node.send("MULTI").orThrow();
        commands.forEach(node::send);
        return node.send("EXEC");
    }

    private static void assertUndone(Result reply, String start) {
        String error = assertInstanceOf(Result.Error.class, reply).message();
        assertTrue(error.startsWith(start) && error.endsWith("Nothing was executed"), error);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void randomTransactionsAreUndone(int seed) throws IOException {
        RandomCommandGenerator commands =
                new RandomCommandGenerator(machine.commands(), new SplittableRandom(seed), EXCLUDED);
        commands = seed == 1 ? commands : commands.large();
        node.send("REPLICATION-PING").orThrow();
        node.send("CONFIG-SET", "maxmemory-policy", seed == 3 ? "allkeys-lru" : "noeviction")
                .orThrow();
        int undone = 0;
        for (int round = 0; round < 150; round++) {
            Stream.generate(commands::next).limit(20).forEach(node::send);
            node.send("SELECT", 0);
            node.send("DEL", "too-large");
            String before = state();

            List<Command> transaction = new ArrayList<>(
                    Stream.generate(commands::next).limit(1 + round % 40).toList());
            transaction.add(TOO_LARGE);
            Result reply = exec(transaction);

            undone += reply.toString().contains("Nothing was executed") ? 1 : 0;
            assertEquals(
                    before,
                    state(),
                    () -> transaction.stream()
                            .map(RandomCommandGenerator::spelled)
                            .toList()
                            .toString());
        }
        assertTrue(undone > 50, "only " + undone + " transactions have run");
    }

    /** Two such values fill one of G1's regions. */
    @Test
    void scriptIsUndoneBeforeItsValuesFillTheRegionsOfTheHeap() {
        String script = "local v = string.rep('x', 350000) for i = 1, ARGV[1] do redis.call('SET', i, v) end";
        long regions = HEAP >> 20;

        assertUndone(node.send("EVAL", script, 0, regions * 3 / 2), "OOM ");
        node.send("EVAL", script, 0, regions).orThrow();
        assertUndone(node.send("EVAL", script, 0, regions), "OOM ");
    }

    @Test
    void changesOfLargeCollectionsAndOfWholeDatabasesAreUndone() throws IOException {
        node.send("EVAL", """
                for i = 1, 5000 do
                  redis.call('SET', 'key' .. i, i, 'EX', 1000 + i); redis.call('SADD', 'set', 'member' .. i)
                  redis.call('XADD', 'stream', i .. '-1', 'field', i); redis.call('RPUSH', 'list', i)
                end""", 0).orThrow();
        node.send("REPLICATION-PING").orThrow();
        String before = state();

        Result reply = exec(List.of(
                Command.of(
                        "EVAL",
                        "for i = 1, 5000 do redis.call('DEL', 'key' .. i); redis.call('SET', 'new' .. i, i) end",
                        0),
                Command.of("XTRIM", "stream", "MAXLEN", 10),
                Command.of("SUNIONSTORE", "copy", "set"),
                Command.of("DEL", "set"),
                Command.of("LTRIM", "list", 10, 20),
                Command.of("SWAPDB", 0, 1),
                Command.of("SCRIPT", "FLUSH"),
                Command.of("FUNCTION", "LOAD", "#!lua name=a\nredis.register_function('f', function() end)"),
                Command.of("CONFIG-SET", "maxmemory-policy", "allkeys-lfu"),
                Command.of("FLUSHALL"),
                Command.of("SADD", "set", "other"),
                TOO_LARGE));

        assertUndone(reply, "EXECABORT Transaction discarded because of: OOM ");
        assertEquals(before, state());
        assertEquals(5000, node.send("SCARD", "set").asLong());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "redis.call('SETRANGE', 'large', 1e8, 'x')",
                "while true do redis.pcall('SETRANGE', 'large', 1e8, 'x'); redis.pcall('DEL', 'kept') end",
                "pcall(redis.call, 'SET', 'large', string.rep('x', 3e7)); redis.call('DEL', 'kept')",
                "return string.rep('x', 3e7)",
                "redis.call('SADD', 'set', 1); redis.call('SRANDMEMBER', 'set', -2e7)",
                "while true do end"
            })
    void scriptIsUndoneEvenIfItCatchesTheError(String end) {
        node.send("CONFIG-SET", "script-max-steps", 100_000_000).orThrow();
        node.send("SET", "kept", 1);

        assertUndone(node.send("EVAL", "redis.call('INCR', 'kept'); " + end, 0), "");
        assertEquals("1", node.send("GET", "kept").asString());
    }

    @Test
    void errorsOfRedisUndoNothing() {
        exec(List.of(Command.of("SET", "a", "text"), Command.of("INCR", "a"), Command.of("SET", "b", 1)));
        assertTrue(node.send("EVAL", "redis.call('SET', 'c', 1); redis.call('INCR', 'a')", 0)
                .isError());

        assertEquals(3, node.send("EXISTS", "a", "b", "c").asLong());
    }

    @Test
    void entryOfAnEarlierVersionKeepsItsOtherWrites() {
        node.version(CommandVersionGate.REDIS_8_VERSION);

        exec(List.of(TOO_LARGE, Command.of("SET", "a", 1)));

        assertEquals(1, node.send("EXISTS", "a").asLong());
    }

    @Test
    void scriptMayDeleteAllDataButNotKeepItTwice() {
        String each = "for i = 1, 2800 do redis.call(ARGV[1], 'key' .. i, string.rep(ARGV[2], 10000)) end";
        node.send("EVAL", each, 0, "SET", "a").orThrow();

        assertUndone(node.send("EVAL", each, 0, "SET", "b"), "OOM this script or transaction changes too much");
        assertEquals("a", node.send("GETRANGE", "key1", 0, 0).asString());

        node.send("EVAL", each, 0, "DEL", "").orThrow();
        assertEquals(0, node.send("DBSIZE").asLong());
    }

    @Test
    void scriptThatChangesOneKeyOftenKeepsOnlyItsFirstValue() {
        String script = "for i = 1, 5000 do redis.call('SET', 'key', string.rep('x', 20000) .. i) end";

        assertFalse(node.send("EVAL", script, 0).isError());
    }

    @ParameterizedTest
    @ValueSource(strings = {"return redis.error_reply('BUSY taken')", "error(redis.error_reply('BUSY taken'))"})
    void errorOfAScriptThatHasWrittenDoesNotLookLikeARefusal(String end) {
        assertTrue(node.send("EVAL", end, 0) instanceof Result.Error error
                && error.message().startsWith("BUSY taken"));
        assertTrue(node.send("EVAL", "redis.call('INCR', 'a'); " + end, 0) instanceof Result.Error error
                && error.message().startsWith("APPERR BUSY taken"));
    }
}
