package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ReplicatedSettings.EvictionPolicy;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code maxmemory} and its eviction policies. */
class MaxmemoryEvictionTest {
    private static final String FULL = "OOM command not allowed when used memory > 'maxmemory'.";
    private static final String VALUE = "x".repeat(100);

    private final CloneMachine machine = new CloneMachine();
    private final SynchronousTestNode node = new SynchronousTestNode(machine);

    private long used() {
        return machine.database().estimatedBytes();
    }

    private void limit(long bytes) {
        assertFalse(node.send("config-set", "maxmemory", bytes).isError());
    }

    private void policy(String policy) {
        assertFalse(node.send("config-set", "maxmemory-policy", policy).isError());
    }

    private void fill(String prefix, int count, String options) {
        for (int i = 0; i < count; i++) {
            node.advanceClock(1);
            assertFalse(node.line("SET " + prefix + i + " " + VALUE + options).isError());
        }
    }

    private long left(String prefix, int count) {
        return node.send(
                        "EXISTS",
                        IntStream.range(0, count).mapToObj(i -> prefix + i).toArray())
                .asLong();
    }

    private static String error(Result result) {
        return assertInstanceOf(Result.Error.class, result).message();
    }

    @Test
    void noevictionRefusesCommandsThatNeedMemoryAndServesOthers() {
        fill("k", 10, "");
        limit(used() - 1);
        assertEquals(FULL, error(node.line("SET a b")));
        node.line("SELECT 1");
        assertEquals(FULL, error(node.line("SADD a b")));
        node.line("SELECT 0");
        assertEquals(0, node.tick());
        assertEquals(VALUE, node.line("GET k0").asString());
        assertEquals(1, node.line("DEL k0").asLong());
        assertFalse(node.line("SET a b").isError());
    }

    @Test
    void transactionAtTheMemoryLimitRunsCompletelyOrNotAtAll() {
        fill("k", 1, "");
        limit(used());
        for (int round = 0; round < 2; round++) {
            List.of("MULTI", "INCR first", "INCR second").forEach(node::line);
            assertEquals(round == 1, node.line("EXEC").isError());
        }
        assertEquals("1", node.line("GET first").asString());
        assertEquals("1", node.line("GET second").asString());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void scriptInATransactionIsRefusedOnlyWhenItNeedsMemory(int database) {
        node.send("SELECT", database);
        fill("k", 2, "");
        limit(1);
        node.line("MULTI");
        node.send("EVAL", "return redis.call('SET', 'a', 1)", 0);
        node.send("EVAL", "return redis.call('DEL', 'k0')", 0);
        List<Result> replies = ((Result.Array) node.line("EXEC")).elements();
        assertTrue(error(replies.get(0)).startsWith(FULL));
        assertEquals(1, replies.get(1).asLong());

        List.of("MULTI", "DEL k1", "SET a 1").forEach(node::line);
        assertEquals("EXECABORT Transaction discarded because of: " + FULL, error(node.line("EXEC")));
        assertEquals(1, node.line("EXISTS k1").asLong());
    }

    @Test
    void largestMaxmemoryValuesSurviveASnapshot() throws IOException {
        assertFalse(node.line("config-set maxmemory 4294967296gb").isError());
        CloneMachine restored = new CloneMachine();
        SynchronousTestNode.restore(node.snapshot(), restored);
        assertEquals(1L << 62, restored.database().settings().maxMemory());
        limit(Long.MAX_VALUE);
        for (String tooLarge : List.of("9223372036854775808", "8589934592gb")) {
            assertTrue(error(node.send("config-set", "maxmemory", tooLarge)).endsWith("must be a memory value"));
        }
    }

    @Test
    void scriptThatHasWrittenIsNotStoppedByTheMemoryLimit() {
        fill("k", 10, "");
        limit(1);
        assertTrue(error(node.send("EVAL", "redis.call('GET', 'k0') redis.call('SET', 'a', 1)", 0))
                .startsWith(FULL));
        assertFalse(node.send("EVAL", "redis.call('DEL', 'k0') redis.call('SET', 'a', 1)", 0)
                .isError());
        assertEquals(1, node.line("EXISTS a").asLong());
    }

    @ParameterizedTest
    @EnumSource(value = EvictionPolicy.class, names = "NOEVICTION", mode = EnumSource.Mode.EXCLUDE)
    void everyPolicyKeepsTheLimitAndARestoredNodeEvictsTheSameKeys(EvictionPolicy policy) throws IOException {
        policy(policy.title);
        fill("lasting", 20, "");
        node.line("SELECT 4");
        limit(20_000);
        fill("old", 200, " EX 1000");
        SynchronousTestNode other = SynchronousTestNode.restored(node.snapshot());
        int from = node.log().size();
        for (int i = 0; i < 200; i++) {
            fill("new" + i, 1, " EX 1000");
            node.line("GET old199");
            node.sendProposed();
            assertTrue(used() < 20_300, used() + " bytes");
        }
        node.tick();
        assertTrue(used() <= 20_000 && used() > 19_700, used() + " bytes");
        node.log().subList(from, node.log().size()).forEach(other::apply);
        assertArrayEquals(node.snapshot(), other.snapshot());
        node.line("SELECT 0");
        assertEquals(policy.isVolatile, left("lasting", 20) == 20);
    }

    @ParameterizedTest
    @ValueSource(strings = {"allkeys-lru", "volatile-lru", "allkeys-lfu", "volatile-lfu"})
    void frequentlyReadKeysAreNotEvicted(String policy) {
        policy(policy);
        fill("hot", 100, " EX 1000");
        limit(used() * 5);
        for (int round = 0; round < 20; round++) {
            IntStream.range(0, 100).forEach(i -> node.line("GET hot" + i));
            node.sendProposed();
            fill("cold" + round + ":", 100, " EX 1000");
        }
        assertTrue(left("hot", 100) >= 95, left("hot", 100) + " are left");
    }

    @Test
    void volatileTtlEvictsSoonestExpiringKeysAndNeverKeysWithoutTtl() {
        policy("volatile-ttl");
        fill("late", 10, " EX 2000");
        fill("soon", 10, " EX 1000");
        fill("lasting", 10, "");
        limit(used() * 4 / 5);
        node.tick();
        assertEquals(10, left("late", 10));
        limit(1);
        node.tick();
        assertEquals(10, node.line("DBSIZE").asLong());
        assertEquals(FULL, error(node.line("SET a b")));
    }

    @Test
    void limitFarBelowTheDataSizeIsReachedByEvictingInBatches() {
        fill("k", 10 * Database.EXPIRY_BATCH_SIZE, "");
        policy("allkeys-random");
        limit(1);
        assertEquals(10, node.tick());
        assertEquals("5000", machine.info().get("Stats").get("evicted_keys"));
    }

    @Test
    void evictionSendsANotificationAndAbortsWatchingTransactions() {
        node.send("config-set", "notify-keyspace-events", "Ee", "maxmemory-policy", "allkeys-lru");
        fill("k", 1, "");
        SynchronousTestNode.TestClient watcher = node.connect();
        watcher.line("WATCH k0");
        limit(1);
        node.tick();
        assertEquals(List.of("__keyevent@0__:evicted k0"), node.published());
        watcher.line("MULTI");
        assertInstanceOf(Result.Nil.class, watcher.line("EXEC"));
    }

    @Test
    void blockingCommandLeavesEvictionToTheNextTick() {
        policy("allkeys-random");
        limit(1);
        fill("k", 1, "");
        node.line("BLPOP nothing 0");
        assertEquals(1, left("k", 1));
        node.tick();
        assertEquals(0, left("k", 1));
    }

    @Test
    void idleTimeIsResetByTouchButNotByInspectionCommands() {
        policy("allkeys-lru");
        fill("k", 1, "");
        node.advanceClock(5_000);
        List.of("TYPE k0", "TTL k0", "EXISTS k0", "MEMORY USAGE k0").forEach(node::line);
        node.sendProposed();
        assertEquals(5, node.line("OBJECT IDLETIME k0").asLong());
        node.line("TOUCH k0");
        node.sendProposed();
        assertEquals(0, node.line("OBJECT IDLETIME k0").asLong());
    }

    /** Otherwise a node that started from a snapshot would evict different keys than the other nodes. */
    @Test
    @Tag("ci")
    void estimatedMemoryUsageDependsOnlyOnTheData() throws IOException {
        policy("allkeys-lfu");
        RandomCommandGenerator commands = new RandomCommandGenerator(
                        machine.commands(), new SplittableRandom(7), List.of("multi"), "1", "100")
                .large();
        for (int i = 1; i <= 20_000; i++) {
            node.send(commands.next());
            node.advanceClock(1);
            if (i % 500 == 0) {
                node.tick();
                CloneMachine restored = new CloneMachine();
                SynchronousTestNode.restore(node.snapshot(), restored);
                assertEquals(restored.database().estimatedBytes(), used(), "after " + i);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"100,100", "1k,1000", "1KB,1024", "2m,2000000", "2Mb,2097152", "1gb,1073741824", "5b,5", "0,0"})
    void memorySizesAreParsedAsInRedis(String size, String bytes) {
        node.send("config-set", "maxmemory", size);
        assertEquals(bytes, machine.settings().get("maxmemory"));
    }

    @ParameterizedTest
    @CsvSource({
        "maxmemory,-1",
        "maxmemory,1tb",
        "maxmemory,99999999999999gb",
        "maxmemory-policy,lru",
        "maxmemory-samples,0"
    })
    void configSetWithOneInvalidValueChangesNoSetting(String name, String value) {
        Map<String, String> before = machine.settings();
        assertTrue(error(node.send("config-set", "maxmemory-samples", 3, name, value))
                .contains("'" + name + "'"));
        assertEquals(before, machine.settings());
    }
}
