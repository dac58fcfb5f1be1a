package dev.huck.example.clone;

import static dev.huck.example.clone.ExpectedResults.array;
import static dev.huck.example.clone.ExpectedResults.bulk;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Result;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that popped elements are pushed back if the reply does not reach the client. */
class PushBackCommandTest {
    private final SynchronousTestNode node = new SynchronousTestNode(new CloneMachine());

    @ParameterizedTest
    @ValueSource(
            strings = {
                "BLPOP list 0",
                "BRPOP none list 0",
                "BLMPOP 0 1 list LEFT COUNT 2",
                "BLMPOP 0 1 list RIGHT COUNT 2",
                "BLMPOP 0 1 list RIGHT COUNT 9",
                "BZPOPMIN set 0",
                "BZPOPMAX set 0",
                "BZMPOP 0 1 set MIN COUNT 2",
                "BZMPOP 0 1 set MAX COUNT 9"
            })
    void pushBackRestoresTheCollectionAndItsTtl(String pop) {
        node.line("SELECT 3");
        node.line("RPUSH list a b c");
        node.line("ZADD set -inf a 0.1 b 1e300 c");
        node.line("PEXPIRE list 500");
        node.line("PEXPIRE set 700");
        List<Result> before = contents();
        for (int millis : List.of(0, 30_000)) {
            node.line("config-set redeliver-after " + millis);
            node.line(pop);
            assertNotEquals(before, contents());
            node.pushBack();
            assertEquals(before, contents());
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"BLMPOP 0 1 list LEFT COUNT 9", "BLMPOP 0 1 list RIGHT COUNT 9", "BZMPOP 0 1 set MIN COUNT 9"})
    void largePopIsPushedBackInSeveralCommands(String pop) {
        // With redelivery on, the elements would be in the replicated state, and one short command would push them
        // back.
        node.line("config-set redeliver-after 0");
        for (int i = 0; i < 10; i++) {
            node.send("RPUSH", "list", i + "x".repeat(100_000));
            node.send("ZADD", "set", i, i + "x".repeat(100_000));
        }
        List<Result> before = contents();
        node.line(pop);
        assertEquals(3, node.pushBack().size());
        assertEquals(before, contents());
    }

    private List<Result> contents() {
        return List.of(
                node.line("LRANGE list 0 -1"),
                node.line("PEXPIRETIME list"),
                node.line("ZRANGE set 0 -1 WITHSCORES"),
                node.line("PEXPIRETIME set"));
    }

    @Test
    void pushBackDoesNotRecreateAnExpiredKey() {
        node.line("RPUSH list a");
        node.line("PEXPIRE list 500");
        node.line("BLPOP list 0");
        node.advanceClock(501);
        node.pushBack();
        assertEquals(new Result.Int(0), node.line("DBSIZE"));
    }

    @Test
    void pushBackKeepsTheTtlOfAListCreatedInTheMeantime() {
        node.line("RPUSH list a");
        node.line("PEXPIRE list 500");
        node.line("BLPOP list 0");
        node.line("RPUSH list b");
        node.pushBack();
        assertEquals(array(bulk("a"), bulk("b")), node.line("LRANGE list 0 -1"));
        assertEquals(new Result.Int(-1), node.line("PTTL list"));
    }

    @Test
    void pushBackKeepsTheNewScoreOfAMemberAddedInTheMeantime() {
        node.line("ZADD set 1 a");
        node.line("BZPOPMIN set 0");
        node.line("ZADD set 2 a");
        node.pushBack();
        assertEquals(new Result.Int(1), node.line("ZCOUNT set 2 2"));
    }

    @Test
    void pushBackDoesNotOverwriteAValueOfAnotherType() {
        node.line("config-set redeliver-after 0");
        node.line("RPUSH list a");
        node.line("BLPOP list 0");
        node.line("SET list text");
        assertTrue(node.pushBack().get(0).isError());
        assertEquals(bulk("text"), node.line("GET list"));
    }

    @Test
    void pushBackSucceedsWhenMemoryIsFull() {
        node.line("RPUSH list a b");
        node.line("config-set maxmemory 1");
        node.line("BLPOP list 0");
        assertTrue(node.line("LPUSH list x").isError());
        node.pushBack();
        assertEquals(array(bulk("a"), bulk("b")), node.line("LRANGE list 0 -1"));
    }

    @Test
    void pushBackSendsAPushNotification() {
        node.line("SELECT 3");
        node.line("RPUSH list a");
        node.line("BLPOP list 0");
        node.line("config-set notify-keyspace-events KA");
        node.pushBack();
        assertEquals(List.of("__keyspace@3__:list lpush"), node.published());
    }
}
