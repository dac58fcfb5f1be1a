package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.command.memory.HeapSizeProposer;
import dev.huck.example.clone.store.ReplicatedSettings;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that short commands which would need a large share of the heap are refused. */
@Tag("ci")
class MemoryGuardTest {
    private static final int HEAP = 8 << 20;
    private static final int ELEMENTS = 60;
    private static final int LONG = 10_000;

    private final CloneMachine machine = new CloneMachine(HEAP);
    private final SynchronousTestNode node = new SynchronousTestNode(machine);

    private static void assertRefused(Result reply) {
        assertTrue(reply.isError() && reply.toString().matches(".*OOM .* half of the heap, 4 MB.*"), () -> {
            String text = reply.toString();
            return text.substring(0, Math.min(200, text.length()));
        });
    }

    /** Each value takes a megabyte of G1's heap, so half of the heap in data would exhaust the heap. */
    @ParameterizedTest
    @ValueSource(strings = {"'SET', i, value", "'HSET', 'hash', i, value", "'XADD', 'stream', '*', i, value"})
    void scriptStopsBeforeTheWasteBesideLongValuesFillsTheHeap(String call) {
        int heap = 64 << 20;
        CloneMachine large = new CloneMachine(heap);
        SynchronousTestNode own = new SynchronousTestNode(large);
        own.version(CommandVersionGate.REDIS_8_VERSION);
        own.send("config-set", ReplicatedSettings.HEAP_SIZE, heap).orThrow();
        String script = "local value = ARGV[1] for i = 1, 100 do redis.call(" + call + ") end";
        for (String cleanup : List.of("DEL hash stream", "FLUSHALL", "PING")) {
            Result reply = own.send("EVAL", script, 0, "x".repeat(530_000));
            assertTrue(reply.toString().contains("twice their length"), reply.toString());
            assertEquals(48.0, large.database().estimatedBytes() / 530_000.0, 1.5);
            IntStream.rangeClosed(1, cleanup.startsWith("DEL") ? 100 : 0).forEach(i -> own.send("DEL", i));
            own.line(cleanup);
        }
    }

    /** Creates a value of each type, of 600 KB or more. Together the values take more than half of the heap. */
    private void fill() {
        for (int i = 0; i < ELEMENTS; i++) {
            String element = i + "x".repeat(LONG);
            node.send("RPUSH", "list", element);
            node.send("SADD", "set", element);
            node.send("GEOADD", "zset", 1, 1, element);
            node.send("XADD", "stream", "*", "field", element);
            node.send("SET", element, 1);
        }
        node.send("SET", "string", "x".repeat(ELEMENTS * LONG));
        node.line("RPUSH numbers 1");
        node.send("SET", "big:1", "x".repeat(ELEMENTS * LONG));
        node.send("SET", "at:1", "x".repeat(LONG));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SETRANGE k 20000 x",
                "SETBIT k 160000 1",
                "BITFIELD k SET u8 0 1 INCRBY u8 #20000 1",
                "APPEND string x",
                "BITOP NOT k string",
                "COPY list k",
                "MOVE list 1",
                "SUNIONSTORE k set",
                "SINTERSTORE k set",
                "SDIFFSTORE k set",
                "ZUNIONSTORE k 1 zset",
                "ZRANGESTORE k zset 0 0",
                "GEOSEARCHSTORE k zset FROMLONLAT 1 1 BYRADIUS 1 km COUNT 1 ANY",
                "SORT numbers GET at:* STORE k",
                "SUNION set",
                "SINTER set",
                "SDIFF set",
                "SPOP set 60",
                "ZUNION 1 zset",
                "ZINTER 1 zset",
                "ZDIFF 1 zset",
                "ZRANGE zset 0 -1",
                "ZPOPMIN zset 60",
                "LPOP list 60",
                "SORT set ALPHA",
                "SORT numbers GET big:* GET big:*",
                "LMPOP 1 list LEFT COUNT 60",
                "LCS nothing string",
                "DUMP list",
                "XRANGE stream - +",
                "EVAL return(redis.call('keys','*')) 0",
                "EVAL return(redis.call('set','k',('x'):rep(9000))) 0",
                "EVAL while(1)do(redis.call)('publish','c',('x'):rep(9000))end 0",
            })
    void commandThatNeedsTooMuchMemoryIsRefusedWithoutEffectOnAllNodes(String command) throws IOException {
        fill();
        long dataBytes = machine.database().estimatedBytes();
        assertRefused(node.line(command));
        assertEquals(dataBytes, machine.database().estimatedBytes());
        assertRefused(
                SynchronousTestNode.restore(node.snapshot(), new CloneMachine()).line(command));

        SynchronousTestNode other = new SynchronousTestNode(new CloneMachine(100L * HEAP));
        node.log().forEach(other::apply);
        assertArrayEquals(node.snapshot(), other.snapshot());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET string",
                "SETRANGE string 5 y",
                "APPEND short x",
                "COPY numbers k",
                "LRANGE list 0 -1",
                "KEYS *",
                "ZRANGE zset 0 9",
                "SPOP set",
                "ZREMRANGEBYRANK zset 0 -1",
                "SETRANGE k 2000000 ",
                "BITFIELD k GET u8 #2000000",
            })
    void readsDeletesAndSmallWritesSucceedWhenMemoryIsShort(String command) {
        fill();
        String[] words = command.split(" ", -1);
        Object[] arguments = List.of(words).subList(1, words.length).toArray();
        assertFalse(node.send(words[0], arguments).isError());
    }

    @Test
    void scriptThatStoresItsArgumentsIsNotStoppedHalfway() {
        fill();
        String script = "redis.call('set', 'a', ARGV[1]) return redis.call('set', 'b', ARGV[2])";
        assertFalse(
                node.send("EVAL", script, 0, "x".repeat(LONG), "y".repeat(LONG)).isError());
    }

    @Test
    void scriptThatMovesAnElementOrStoresManyShortArgumentsIsNotStopped() {
        fill();
        assertEquals(
                1,
                node.send("EVAL", "return redis.call('rpush', 'k', redis.call('lpop', 'list'))", 0)
                        .asLong());
        List<Object> words =
                new ArrayList<>(List.of("for i = 1, #ARGV do redis.call('zadd', 'a long name', i, ARGV[i]) end", 0));
        IntStream.range(0, 2_000).forEach(words::add);
        assertFalse(node.send("EVAL", words.toArray()).isError());
    }

    @Test
    void refusedPopInATransactionYieldsASingleError() {
        fill();
        node.line("MULTI");
        node.line("ZMPOP 1 zset MIN COUNT 60");
        assertRefused(elements(node.line("EXEC")).get(0));
    }

    @Test
    void consumerGroupGetsSmallerBatchesAndLosesNoEntryWhenMemoryIsShort() {
        fill();
        node.line("XADD first * field value");
        node.line("XGROUP CREATE first g 0");
        node.line("XGROUP CREATE stream g 0");
        List<Integer> sizes = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            for (Result stream : elements(node.line("XREADGROUP GROUP g c STREAMS first stream > >"))) {
                sizes.add(elements(elements(stream).get(1)).size());
            }
        }
        assertEquals(3, sizes.size());
        assertEquals(1 + ELEMENTS, sizes.stream().mapToInt(size -> size).sum());
        for (String command : List.of("XAUTOCLAIM stream g other 0 0 COUNT 1000", "SSCAN set 0 COUNT 1000")) {
            List<Result> page = elements(node.line(command));
            assertTrue(elements(page.get(1)).size() < ELEMENTS);
            assertFalse(page.get(0).asString().matches("0(-0)?"));
        }
    }

    private static List<Result> elements(Result array) {
        return ((Result.Array) array).elements();
    }

    @Test
    void transactionOrScriptOfManySmallWritesStopsAtTheMemoryLimit() {
        node.line("MULTI");
        for (int i = 0; i < 1_000; i++) {
            node.send("SETRANGE", "k" + i, 100_000, "x");
        }
        List<Result> replies = elements(node.line("EXEC"));
        assertEquals(100_001, replies.get(0).asLong());
        assertRefused(replies.get(999));
        assertTrue(machine.database().estimatedBytes() <= HEAP / 2);

        node.line("FLUSHALL");
        assertRefused(node.send("EVAL", "for i = 1, 1e5 do redis.call('rpush', 'k', ('x'):rep(900)) end", 0));
        assertTrue(machine.database().estimatedBytes() <= HEAP / 2 + 1_000);
    }

    @Test
    void scriptsThatFillTheHeapEitherFinishOrAreRefusedBeforeTheirFirstWrite() {
        node.version(CommandVersionGate.NODE_LIMITS_VERSION);
        String script = "for i = 1, 30 do redis.call('rpush', 'k', ('x'):rep(9000)) end return 1";
        long finished = 0;
        Result reply = node.send("EVAL", script, 0);
        while (!reply.isError()) {
            finished++;
            reply = node.send("EVAL", script, 0);
        }
        assertRefused(reply);
        assertEquals(30 * finished, node.line("LLEN k").asLong());
        assertTrue(machine.database().estimatedBytes() > HEAP / 2);

        node.line("FLUSHALL");
        assertRefused(node.send("EVAL", "for i = 1, 1e5 do redis.call('rpush', 'k', ('x'):rep(900)) end", 0));
        assertTrue(machine.database().estimatedBytes() <= HEAP / 8 * 5 + 1_000);
    }

    @Test
    void scriptCannotBuildACommandOrReplyLargerThanTheHeapAllows() {
        String strings = "local s = ('x'):rep(1e6) ";
        for (String use : List.of("redis.call('exists', s, s, s)", "return {s, s, s}")) {
            assertTrue(
                    node.send("EVAL", strings + use, 0).toString().contains("all that the heap (-Xmx) has room for"));
        }
    }

    @Test
    void restoreOfAValueThatDoesNotFitLeaksNoMemory() {
        node.send("RPUSH", "small", "x".repeat(LONG));
        byte[] small = ((Result.Bulk) node.line("DUMP small")).bytes();
        node.send("RPUSH", "large", "x".repeat(ELEMENTS * LONG));
        byte[] large = ((Result.Bulk) node.line("DUMP large")).bytes();
        fill();
        long dataBytes = machine.database().estimatedBytes();
        assertRefused(node.send("RESTORE", "k", 0, small));
        assertTrue(node.send("RESTORE", "k", 0, large).toString().contains("the heap (-Xmx) has no more room"));
        assertEquals(dataBytes, machine.database().estimatedBytes());
    }

    @Test
    void heapSizeIsProposedOnceAndOnlyWithAClientWrite() {
        node.line("GET k");
        assertEquals(List.of(), node.log());
        assertRefused(node.line("SETRANGE k 2000000 x"));
        node.line("SET k v");
        assertEquals(3, node.log().size());
        assertEquals(Integer.toString(HEAP), machine.settings().get(ReplicatedSettings.HEAP_SIZE));
    }

    @Test
    void largerHeapRaisesTheLimit() throws IOException {
        fill();
        SynchronousTestNode larger = SynchronousTestNode.restore(node.snapshot(), new CloneMachine(4L * HEAP));
        assertEquals(1, larger.line("COPY list k").asLong());
    }

    @Test
    void replicatedHeapSizeIsLoweredImmediatelyButRaisedOnlyOnceAMinute() {
        assertEquals(List.of(0, 1, 59, 60), proposalsAgainst(2 * HEAP));
        assertEquals(List.of(0, 60), proposalsAgainst(HEAP / 2));
    }

    /**
     * Returns the seconds at which a client's write makes a node propose its heap size while the replicated size
     * differs.
     */
    private List<Integer> proposalsAgainst(int logged) {
        node.send("config-set", ReplicatedSettings.HEAP_SIZE, logged);
        int[] now = {0};
        List<Integer> proposed = new ArrayList<>();
        Caller caller = new Caller.Unknown() {
            @Override
            public void propose(Command write) {
                proposed.add(now[0]);
            }
        };
        CommandTable table = CommandTable.builder()
                .write("touch", Arity.arity(0), (context, command, reply) -> reply.ok())
                .build();
        HeapSizeProposer size =
                new HeapSizeProposer(machine.database(), table, HEAP, () -> TimeUnit.SECONDS.toNanos(now[0]));
        for (int second : new int[] {0, 1, 59, 60}) {
            now[0] = second;
            size.beforeCommand(caller, Command.of("touch"));
        }
        return proposed;
    }

    @Test
    void pendingEntriesOfASecondStreamAreNotReportedEmptyWhenMemoryIsShort() {
        fill();
        node.line("XADD second * field value");
        node.line("XGROUP CREATE second g 0");
        node.line("XGROUP CREATE stream g 0");
        for (int i = 0; i < 2; i++) {
            node.line("XREADGROUP GROUP g c STREAMS second stream > >");
        }
        List<Result> histories = elements(node.line("XREADGROUP GROUP g c STREAMS stream second 0 0"));
        assertTrue(elements(elements(histories.get(0)).get(1)).size() < ELEMENTS);
        assertEquals(1, elements(elements(histories.get(1)).get(1)).size());
    }

    @ParameterizedTest
    @CsvSource({"RPUSH k, LPOP k", "SADD k, SPOP k", "ZADD k 1, ZPOPMAX k"})
    void popWhoseReplyWouldBeTooLargeRemovesNoElements(String add, String pop) {
        for (int i = 0; i < 100; i++) {
            node.line(add + " " + i + "x".repeat(LONG));
        }
        long dataBytes = machine.database().estimatedBytes();
        assertTrue(node.line(pop + " 100").toString().contains("Pop fewer at once"));
        assertEquals(dataBytes, machine.database().estimatedBytes());
        assertFalse(node.line(pop + " 50").isError());
    }

    @ParameterizedTest
    @ValueSource(ints = {CommandVersionGate.NODE_LIMITS_VERSION, CommandVersionGate.REDIS_8_VERSION})
    void transactionOfManySmallGrowingCommandsStopsAtHalfOfTheHeapFromVersion6On(int version) {
        node.version(version);
        node.line("SET first 1");
        node.line("MULTI");
        for (int i = 0; i < 5000; i++) {
            node.send("SETRANGE", "key" + i, 1300, "x");
        }
        node.line("EXEC");
        long dataBytes = machine.database().estimatedBytes();
        assertEquals(version == CommandVersionGate.REDIS_8_VERSION, dataBytes < HEAP / 2 + LONG, dataBytes + " bytes");
    }

    @ParameterizedTest
    @ValueSource(ints = {CommandVersionGate.NODE_LIMITS_VERSION, CommandVersionGate.REDIS_8_VERSION})
    void sourceCodeThatIsTooLongToCompileIsRefusedFromVersion6On(int version) {
        node.version(version);
        node.line("SET first 1");
        String padding = " ".repeat(1 << 20);
        for (Result reply : List.of(
                node.send("EVAL", "return 1" + padding, 0),
                node.send("SCRIPT", "LOAD", "return 2" + padding),
                node.send("FUNCTION", "LOAD", "#!lua name=a\nredis.register_function('f', function() end)" + padding),
                node.send("EVAL", "return loadstring('return 3' .. ARGV[1])()", 0, padding))) {
            boolean isRefused = version == CommandVersionGate.REDIS_8_VERSION;
            assertEquals(isRefused, reply.isError(), reply::toString);
            assertEquals(
                    isRefused, reply.toString().contains("too long to compile: the limit is 1024 KB"), reply::toString);
        }
    }

    @Test
    void commandWithManyKeysSendsItsFirstEventsBeforeItEnds() {
        node.line("CONFIG-SET notify-keyspace-events E$");
        List<Object> pairs = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            pairs.addAll(List.of("key" + i % 9_999, 1));
        }
        node.send("MSET", pairs.toArray());
        // The last key is also the first, whose event has been sent by then.
        assertEquals(10_000, node.published().size());
    }
}
