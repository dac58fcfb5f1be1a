package dev.huck.example.clone;

import static dev.huck.example.clone.ExpectedResults.bulk;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.store.Database;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests key expiry, with a clock that the test controls. */
class KeyExpiryTest {
    private static final Result NIL = new Result.Nil();
    private static final Result OK = new Result.Simple("OK");

    private final SynchronousTestNode node = new SynchronousTestNode(new CloneMachine());

    @Test
    void keyExistsThroughItsLastMillisecondAndNoLonger() {
        node.send("SET", "k", "v", "PX", 100);
        node.advanceClock(100);
        assertEquals(new Result.Int(0), node.send("PTTL", "k"));
        assertEquals(bulk("v"), node.send("GET", "k"));
        node.advanceClock(1);
        assertEquals(NIL, node.send("GET", "k"));
        assertEquals(new Result.Int(-2), node.send("PTTL", "k"));
    }

    /** An expired key is hidden even before a tick has removed it. */
    @Test
    void noCommandSeesAnExpiredKey() {
        node.send("SET", "k", "5", "PX", 100);
        node.advanceClock(101);
        assertEquals(new Result.Int(0), node.send("EXISTS", "k"));
        assertEquals(new Result.Int(0), node.send("DEL", "k"));
        assertEquals(new Result.Array(List.of()), node.send("KEYS", "*"));
        assertEquals(new Result.Simple("none"), node.send("TYPE", "k"));
        assertEquals(NIL, node.send("SET", "k", "6", "XX"));
        assertEquals(new Result.Int(0), node.send("PERSIST", "k"));
        assertEquals(new Result.Int(1), node.send("INCR", "k"));
        assertEquals(new Result.Int(-1), node.send("TTL", "k"));
    }

    /** Once a read has reported a key as expired, every later command must see the key as expired too. */
    @Test
    void expiredKeyStaysExpiredUnderALeaderWhoseClockIsBehind() {
        node.send("SET", "k", "v", "PX", 100);
        node.advanceClock(101);
        assertEquals(NIL, node.send("GET", "k"));
        node.advanceClock(-60);
        assertEquals(NIL, node.send("GET", "k"));
        assertEquals(new Result.Int(1), node.send("APPEND", "k", "w"));
    }

    @Test
    void dbsizeCountsExpiredKeysUntilTheyAreRemovedAsInRedis() {
        node.send("SET", "k", "5", "PX", 100);
        node.advanceClock(101);
        assertEquals(new Result.Int(1), node.send("DBSIZE"));
    }

    @Test
    void expiredKeysAreRemovedInBatches() {
        int keys = 3 * Database.EXPIRY_BATCH_SIZE;
        for (int i = 0; i < keys; i++) {
            node.send("SET", "k" + i, "v", "PX", 100);
        }
        node.send("SET", "later", "v", "PX", 200);
        assertEquals(0, node.tick());
        node.advanceClock(101);
        assertEquals(3, node.tick());
        assertEquals(new Result.Int(1), node.send("DBSIZE"));
        assertEquals(0, node.tick(), "nothing is written while nothing is due");
        node.advanceClock(100);
        assertEquals(1, node.tick());
        assertEquals(new Result.Int(0), node.send("DBSIZE"));
    }

    @Test
    void overwrittenKeyIsNotRemovedAtItsOldExpiryTime() {
        node.send("SET", "k", "old", "PX", 100);
        node.advanceClock(50);
        node.send("SET", "k", "new");
        node.send("SET", "l", "old", "PX", 50);
        node.send("SET", "l", "new", "PX", 500);
        node.advanceClock(51);
        node.tick();
        assertEquals(bulk("new"), node.send("GET", "k"));
        assertEquals(bulk("new"), node.send("GET", "l"));
    }

    @Test
    void expiryTimesSurviveASnapshotAndALogReplay() throws IOException {
        node.send("SET", "k", "v", "PX", 100);
        node.send("SET", "l", "v");
        node.send("APPEND", "k", "w");
        SynchronousTestNode restored = SynchronousTestNode.restored(node.snapshot());
        assertEquals(new Result.Int(100), restored.send("PTTL", "k"));
        restored.advanceClock(101);
        assertEquals(1, restored.tick());
        assertEquals(new Result.Int(1), restored.send("DBSIZE"));

        node.advanceClock(101);
        node.tick();
        SynchronousTestNode follower = new SynchronousTestNode(new CloneMachine());
        node.log().forEach(follower::apply);
        assertArrayEquals(node.snapshot(), follower.snapshot());
    }

    @Test
    void modifyingAValueKeepsItsTtlButPlainSetClearsIt() {
        node.send("SET", "k", "5", "PX", 100);
        node.send("INCR", "k");
        node.send("APPEND", "k", "7");
        node.send("SETRANGE", "k", 0, "1");
        node.send("INCRBYFLOAT", "k", "0.5");
        assertEquals(bulk("17.5"), node.send("GET", "k"));
        assertEquals(new Result.Int(100), node.send("PTTL", "k"));
        assertEquals(OK, node.send("SET", "k", "v", "KEEPTTL"));
        assertEquals(new Result.Int(100), node.send("PTTL", "k"));
        assertEquals(OK, node.send("SET", "k", "v"));
        assertEquals(new Result.Int(-1), node.send("PTTL", "k"));
    }

    @Test
    void expiryTimeInThePastDeletesTheKey() {
        node.send("MSET", "a", 1, "b", 1);
        assertEquals(new Result.Int(1), node.send("EXPIRE", "a", -1));
        assertEquals(OK, node.send("SET", "b", "v", "PXAT", 1));
        assertEquals(new Result.Int(0), node.send("DBSIZE"));
    }

    @Test
    void expiryTimeMayExceedTheRangeOfTheNanosecondClock() {
        node.send("SET", "k", "v", "PXAT", Long.MAX_VALUE);
        assertEquals(new Result.Int(Long.MAX_VALUE), node.send("PEXPIRETIME", "k"));
        assertEquals(bulk("v"), node.send("GET", "k"));
        assertEquals(0, node.tick());
    }

    @Test
    void infoCountsKeysWithATtl() {
        CloneMachine machine = new CloneMachine();
        SynchronousTestNode other = new SynchronousTestNode(machine);
        other.send("SET", "k", "v", "EX", 5);
        other.send("SET", "l", "v");
        assertTrue(
                machine.info().toString().contains("keys=2,expires=1,"),
                machine.info().toString());
    }
}
