package dev.huck.example.clone;

import static dev.huck.example.clone.DumpPayloadSamples.command;
import static dev.huck.example.clone.DumpPayloadSamples.words;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.store.Database;
import dev.huck.raft.api.KeyListener;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the TTLs and the order of hash fields, with a clock that the test controls. */
class HashFieldExpiryTest {
    /** A value that is too long to be packed. */
    private static final String LONG = "0123456789012345678901234567890123456789012345678901234567890123456789";

    private final CloneMachine machine = new CloneMachine();
    private final SynchronousTestNode node = new SynchronousTestNode(machine);

    private String ask(String line) {
        return words(node.ask(command(line)));
    }

    private byte[] dump(String key) {
        return ((Result.Bulk) node.send("DUMP", key)).bytes();
    }

    private String events() {
        return String.join(" ", node.published()).replace("__keyspace@0__:h ", "");
    }

    @Test
    void fieldExistsThroughItsLastMillisecondAndStaysExpiredUnderALeaderWhoseClockIsBehind() {
        ask("HSET h kept 1");
        ask("HSETEX h PX 100 FIELDS 1 f v");
        assertEquals("1 -1 -2", ask("HTTL h FIELDS 3 f kept none"));
        node.advanceClock(100);
        assertEquals("0", ask("HPTTL h FIELDS 1 f"));
        assertEquals("1", ask("HEXISTS h f"));
        node.advanceClock(1);
        assertEquals("0", ask("HEXISTS h f"));
        node.advanceClock(-60);
        assertEquals("-2", ask("HPERSIST h FIELDS 1 f"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"5", LONG})
    void noCommandSeesAnExpiredFieldBeforeATickRemovesIt(String value) {
        ask("HSET h a " + value + " b 1 c 5 d 5 e 2 f 5");
        ask("HPEXPIRE h 100 FIELDS 4 a c d f");
        ask("RPUSH l h");
        node.advanceClock(101);
        assertEquals("2", ask("HLEN h"));
        assertEquals("b 1 e 2", ask("HGETALL h"));
        assertEquals("0 b e", ask("HSCAN h 0 NOVALUES"));
        assertEquals("b e", ask("HRANDFIELD h 9"));
        assertEquals(
                Set.of("b", "e"), new TreeSet<>(List.of(ask("HRANDFIELD h -99").split(" "))));
        assertEquals(ExpectedResults.array(new Result.Nil()), node.send("SORT", "l", "BY", "nosort", "GET", "*->a"));
        ask("DEL l");
        assertEquals("0", ask("HSTRLEN h a"));
        assertEquals("0", ask("HDEL h a"));
        assertEquals("-2", ask("HEXPIRE h 100 FIELDS 1 a"));
        assertEquals("0", ask("HSETEX h FXX FIELDS 1 a 1"));
        assertEquals("1", ask("HINCRBY h c 1"));
        assertEquals("1", ask("HSETNX h d 1"));
        assertEquals("-1 -1", ask("HTTL h FIELDS 2 c d"));
        assertEquals("4", ask("HDEL h b c d e"));
        assertEquals(0, machine.database().estimatedBytes());
        assertEquals("4", machine.info().get("Stats").get("expired_subkeys"));
    }

    @Test
    void keyEndsWithItsLastField() {
        ask("HSETEX h PX 100 FIELDS 2 a 1 b 2");
        ask("EXPIRE h 1000");
        node.advanceClock(101);
        assertEquals("0", ask("EXISTS h"));
        assertEquals("", ask("KEYS *"));
        assertEquals("-2", ask("TTL h"));
        assertEquals("1", ask("RPUSH h x"));
        assertEquals("-1", ask("TTL h"));
        assertEquals(Long.MAX_VALUE, machine.nextTick());
    }

    @Test
    void ticksRemoveExpiredFieldsInBatchesAndFreeTheirMemory() {
        ask("HSET h kept " + LONG);
        long before = machine.database().estimatedBytes();
        for (int i = 0; i < 3 * Database.EXPIRY_BATCH_SIZE; i++) {
            ask("HSETEX h PX 100 FIELDS 1 f" + i + " v");
        }
        assertTrue(machine.info().get("Keyspace").get("db0").endsWith(",subexpiry=1"));
        assertEquals(0, node.tick());
        node.advanceClock(101);
        assertEquals(3, node.tick());
        assertEquals(before, machine.database().estimatedBytes());
        assertTrue(machine.info().get("Keyspace").get("db0").endsWith(",subexpiry=0"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", LONG})
    void ttlsFollowTheirHashToOtherKeysAndDatabases(String value) {
        ask("HSETEX h PX 100 FIELDS 1 f " + value);
        node.send("RESTORE", "restored", 0, dump("h")).orThrow();
        for (String line : List.of(
                "COPY h copy", "COPY h replaced", "SET replaced v", "RENAME h new", "MOVE copy 1", "SWAPDB 0 2")) {
            node.send(command(line)).orThrow();
        }
        assertEquals(0, node.tick());
        node.advanceClock(101);
        node.tick();
        assertEquals("3", machine.info().get("Stats").get("expired_subkeys"));
        ask("SWAPDB 0 2");
        assertEquals("1", ask("DEL replaced"));
        assertEquals(0, machine.database().estimatedBytes());
    }

    @Test
    void ttlsSurviveWhenAHashBecomesTooLargeToBePacked() {
        ask("HSETEX h PX 100 FIELDS 1 f v");
        assertEquals("listpackex", ask("OBJECT ENCODING h"));
        ask("HSET h long " + LONG);
        assertEquals("hashtable", ask("OBJECT ENCODING h"));
        assertEquals("100 -1", ask("HPTTL h FIELDS 2 f long"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fieldThatExpiresAfterWatchAbortsTheTransaction(boolean isRemoved) {
        ask("HSET h kept 1");
        ask("HSETEX h PX 100 FIELDS 1 early v");
        ask("HSETEX h PX 200 FIELDS 1 late v");
        node.advanceClock(101);
        ask("SET other v");
        assertEquals("PONG", watchedTransaction(1, isRemoved).get(1).substring(1));
        assertEquals(1, watchedTransaction(100, isRemoved).size());
    }

    private List<String> watchedTransaction(long millis, boolean ticks) {
        ask("WATCH h");
        node.advanceClock(millis);
        if (ticks) {
            node.tick();
        }
        ask("MULTI");
        ask("PING");
        return node.ask(command("EXEC")).resp2Tokens();
    }

    @Test
    void expiryOfAFieldIsReportedForClientSideCaching() {
        ask("HSETEX h PX 100 FIELDS 1 early v");
        ask("HSETEX h PX 200 FIELDS 1 late v");
        List<String> reports = new ArrayList<>();
        InvocationHandler recorder = (proxy, method, arguments) -> reports.add(method.getName());
        machine.database().keyReporter().setListener((KeyListener)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {KeyListener.class}, recorder));
        for (int i = 0; i < 2; i++) {
            node.advanceClock(101);
            node.tick();
        }
        assertEquals(List.of("expired", "expired"), reports);
    }

    @Test
    void commandsAndExpirySendTheKeyspaceEventsOfRedis() {
        ask("config-set notify-keyspace-events KAn");
        ask("HSETEX h PX 100 FIELDS 4 a 1 b 2 c 3 d 4");
        assertEquals("new hset hexpire", events());
        ask("HPERSIST h FIELDS 1 a");
        ask("HPERSIST h FIELDS 1 a");
        ask("HGETEX h PX 200 FIELDS 1 a");
        ask("HEXPIRE h 0 FIELDS 1 b");
        ask("HGETDEL h FIELDS 1 c");
        assertEquals("hpersist hexpire hdel hdel", events());
        node.advanceClock(101);
        node.tick();
        assertEquals("hexpired", events());
        node.advanceClock(100);
        ask("HSETEX h PX 100 FIELDS 1 a 1");
        assertEquals("hexpired del new hset hexpire", events());
        node.advanceClock(101);
        node.tick();
        assertEquals("hexpired del", events());
        ask("HSETEX h PXAT 1 FIELDS 1 a 1");
        assertEquals("new hset hdel del", events());
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", LONG})
    void dumpUsesTheNewFormatOnlyWhileAFieldHasATtl(String value) throws IOException {
        ask("HSET h z " + value + " a 2");
        byte[] plain = dump("h");
        assertEquals(10, plain[plain.length - 10]);
        ask("HPEXPIRE h 100 FIELDS 1 a");
        SynchronousTestNode restored = SynchronousTestNode.restored(node.snapshot());
        assertArrayEquals(node.snapshot(), restored.snapshot());
        restored.clock(node.clock() + 101);
        assertEquals(1, restored.tick());
        assertEquals("z", words(restored.ask(command("HKEYS h"))));
        ask("HPERSIST h FIELDS 1 a");
        assertArrayEquals(plain, dump("h"));
    }

    @Test
    void smallHashKeepsItsWrittenOrderOnceAllMembersAreUpgraded() {
        node.version(3);
        ask("HSET h name 1 email 2");
        assertEquals("email name", ask("HKEYS h"));
        node.version(4);
        ask("HSET h zip 3 age 4 name 5");
        ask("HEXPIRE h 100 FIELDS 1 age");
        node.send("RESTORE", "copy", 0, dump("h")).orThrow();
        assertEquals("email 2 name 5 zip 3 age 4", ask("HGETALL copy"));
        assertEquals("0 age 4", ask("HSCAN h 0 MATCH a*"));
    }

    @Test
    void hashesBehaveAsReleasedUntilAllMembersAreUpgraded() {
        node.version(3);
        ask("HSET h f v");
        assertTrue(ask("HEXPIRE h 100 FIELDS 1 f").contains("some nodes of this cluster are older"));
        String scan = "return redis.pcall('HSCAN', KEYS[1], 0, 'NOVALUES')";
        assertEquals(new Result.Error("ERR syntax error"), node.send("EVAL", scan, 1, "h"));
        for (int i = 0; i < 128; i++) {
            ask("HSET h f" + i + " v");
        }
        assertTrue(ask("HSCAN h 0 COUNT 1").endsWith(" f v"), "a hash of 129 fields is not packed");
    }
}
