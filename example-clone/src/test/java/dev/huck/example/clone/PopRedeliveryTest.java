package dev.huck.example.clone;

import static dev.huck.example.clone.ExpectedResults.array;
import static dev.huck.example.clone.ExpectedResults.bulk;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Result;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the redelivery of unconfirmed pops after {@code redeliver-after}. */
class PopRedeliveryTest {
    private SynchronousTestNode node = new SynchronousTestNode(new CloneMachine());
    private List<Result> before = List.of();

    @BeforeEach
    void fill() {
        node.line("config-set redeliver-after 5000");
        node.line("SELECT 3");
        node.line("RPUSH list a b c");
        node.line("ZADD set 1 a 2 b 3 c");
        node.line("PEXPIRE list 100000");
        before = contents();
    }

    private List<Result> contents() {
        return List.of(
                node.line("LRANGE list 0 -1"), node.line("PEXPIRETIME list"), node.line("ZRANGE set 0 -1 WITHSCORES"));
    }

    private void pass(long millis) {
        node.advanceClock(millis);
        node.tick();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "BLPOP list 0",
                "BRPOP list 0",
                "BLMPOP 0 1 list RIGHT COUNT 9",
                "BZPOPMIN set 0",
                "BZMPOP 0 1 set MAX COUNT 2"
            })
    void unconfirmedPopIsPushedBackAfterTheTimeout(String pop) {
        node.line(pop);
        pass(4999);
        assertNotEquals(before, contents());
        pass(2);
        assertEquals(before, contents());
    }

    @Test
    void redeliveredElementsKeepTheirListOrder() {
        node.line("BLPOP list 0");
        node.line("BLPOP list 0");
        pass(5001);
        assertEquals(before, contents());
    }

    @Test
    void confirmedPopIsNotPushedBack() {
        node.line("BLPOP list 0");
        node.line("BLPOP list 0");
        node.confirm();
        node.confirm();
        pass(5001);
        assertEquals(array(bulk("a"), bulk("c")), node.line("LRANGE list 0 -1"));
    }

    @Test
    void undeliveredPopIsPushedBackImmediatelyAndOnlyOnce() {
        node.line("BLPOP list 0");
        node.pushBack();
        assertEquals(before, contents());
        pass(5001);
        assertEquals(before, contents());
    }

    @Test
    void popRedeliveredAfterTheTimeoutIsNotPushedBackAgainByItsNode() {
        node.line("BLPOP list 0");
        pass(5001);
        node.pushBack();
        assertEquals(before, contents());
    }

    @Test
    void unconfirmedPopIsPushedBackAfterThirtySecondsByDefault() {
        node = new SynchronousTestNode(new CloneMachine());
        node.line("RPUSH list a");
        node.line("BLPOP list 0");
        pass(29_000);
        assertEquals(new Result.Int(0), node.line("LLEN list"));
        pass(1001);
        assertEquals(new Result.Int(1), node.line("LLEN list"));
    }

    @Test
    void unconfirmedPopIsNotPushedBackWhenRedeliveryIsOff() {
        node.line("config-set redeliver-after 0");
        node.line("BLPOP list 0");
        pass(5001);
        assertEquals(new Result.Int(2), node.line("LLEN list"));
    }

    @Test
    void changedRedeliveryTimeoutAppliesToEarlierPops() {
        node.line("BLPOP list 0");
        node.line("config-set redeliver-after 1000");
        pass(1001);
        assertEquals(before, contents());
    }

    @Test
    void turningRedeliveryOffDiscardsEarlierUnconfirmedPops() {
        node.line("BLPOP list 0");
        node.line("config-set redeliver-after 0");
        pass(5001);
        assertEquals(new Result.Int(2), node.line("LLEN list"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"FLUSHDB", "FLUSHALL"})
    void noElementIsRedeliveredIntoAFlushedDatabase(String flush) {
        node.line("BLPOP list 0");
        node.line(flush);
        pass(5001);
        assertEquals(new Result.Int(0), node.line("DBSIZE"));
    }

    @Test
    void flushingAnotherDatabaseDoesNotAffectRedelivery() {
        node.line("BLPOP list 0");
        node.connect().line("FLUSHDB");
        pass(5001);
        assertEquals(before, contents());
    }

    @Test
    void redeliverySkipsAKeyOfAnotherTypeAndStillRestoresOtherPops() {
        node.line("BZPOPMIN set 0");
        node.line("BLPOP list 0");
        node.line("SET list text");
        pass(5001);
        assertEquals(bulk("text"), node.line("GET list"));
        assertEquals(new Result.Int(3), node.line("ZCARD set"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"DEL list", "RENAME list other", "SWAPDB 3 4"})
    void elementIsRedeliveredToItsOriginalKeyAfterTheListIsDeletedOrMoved(String removal) {
        node.line("BLPOP list 0");
        node.line(removal);
        pass(5001);
        assertEquals(array(bulk("a")), node.line("LRANGE list 0 -1"));
    }

    @Test
    void elementsAreRedeliveredWhenMemoryIsFull() {
        node.line("BLPOP list 0");
        node.line("BZPOPMIN set 0");
        node.line("config-set maxmemory 1");
        assertTrue(node.line("RPUSH list d").toString().contains("OOM"));
        pass(5001);
        assertEquals(before, contents());
    }

    @Test
    void snapshotContainsUnconfirmedPops() throws IOException {
        node.line("BLMPOP 0 1 list LEFT COUNT 9");
        node.line("BZPOPMIN set 0");
        byte[] snapshot = node.snapshot();
        long clock = node.clock();
        node = SynchronousTestNode.restored(snapshot);
        assertArrayEquals(snapshot, node.snapshot());
        node.clock(clock);
        node.line("SELECT 3");
        pass(5001);
        assertEquals(before, contents());
    }

    @ParameterizedTest
    @ValueSource(strings = {"10", "-1", "5s", "86400001"})
    void invalidRedeliveryTimeoutIsRefused(String value) {
        String error = node.line("config-set redeliver-after " + value).toString();
        assertTrue(error.contains("between 1000 and 86400000 milliseconds"), error);
    }
}
