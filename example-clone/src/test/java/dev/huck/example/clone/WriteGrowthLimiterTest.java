package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Result;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the limit on how much data one script or transaction may add. */
class WriteGrowthLimiterTest {
    private static final String LIMIT = "more than 256 MB";
    /** The sixteenth string of this length exceeds the limit. */
    private static final int LENGTH = 16 << 20;

    private final SynchronousTestNode node = new SynchronousTestNode(new CloneMachine());

    @Test
    void scriptStopsAtTheGrowthLimitAndTheNextScriptGetsAFreshLimit() {
        String script = "for i = 1, ARGV[1] do redis.call('SETRANGE', 'k' .. i, ARGV[2], 'x') end";
        Result reply = node.send("EVAL", script, 0, 18, LENGTH);
        assertTrue(reply.toString().contains(LIMIT), reply.toString());
        assertEquals(16, node.line("DBSIZE").asLong());
        assertFalse(node.send("EVAL", script.replace("'k'", "'small'"), 0, 2, 1).isError());
    }

    @Test
    void scriptMayExceedTheGrowthLimitIfTheHeapHasRoom() {
        node.send("CONFIG-SET", "heap-size", "4gb");
        String script = "for i = 1, 18 do redis.call('SETRANGE', 'k' .. i, ARGV[1], 'x') end";
        assertFalse(node.send("EVAL", script, 0, LENGTH).isError());
    }

    @Test
    void transactionSharesTheGrowthLimitWithItsScriptsAndMayStillDelete() {
        node.line("SELECT 1");
        node.line("MULTI");
        for (int i = 0; i < 16; i++) {
            node.send("SETRANGE", "k" + i, LENGTH, "x");
        }
        node.line("SET a 1");
        node.send("EVAL", "return redis.call('SET', 'a', 1)", 0);
        node.line("DEL k0");
        node.line("SET a 1");
        List<Result> replies = ((Result.Array) node.line("EXEC")).elements();
        assertEquals(LENGTH + 1, replies.get(15).asLong());
        assertTrue(replies.get(16).toString().contains(LIMIT), replies.toString());
        assertTrue(replies.get(17).toString().contains(LIMIT), replies.toString());
        assertEquals(1, replies.get(18).asLong());
        assertEquals("OK", replies.get(19).asString());
    }
}
