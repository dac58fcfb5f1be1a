package dev.huck.example.kvdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends each command to a real node. */
@Tag("ci")
class KeyValueCommandsTest {
    @RegisterExtension
    static final TestCluster CLUSTER = TestCluster.of(1, KeyValueDatabase::new);

    private static List<String> keys(String pattern) {
        return ((Result.Array) CLUSTER.send("keys", pattern).orThrow())
                .elements().stream().map(Result::asString).toList();
    }

    @Test
    void keysCanBeSetListedAndDeleted() {
        long before = CLUSTER.send("dbsize").asLong();
        for (String key : List.of("user:2", "user:1", "user:1", "users")) {
            assertEquals("OK", CLUSTER.send("set", key, "of " + key).asString());
        }
        assertEquals("of user:1", CLUSTER.send("get", "user:1").asString());
        assertEquals(List.of("user:1", "user:2"), keys("user:*"));
        assertEquals(before + 3, CLUSTER.send("dbsize").asLong());
        assertEquals(
                2, CLUSTER.send("del", "user:1", "user:1", "nobody", "users").asLong());
        assertEquals(new Result.Nil(), CLUSTER.send("get", "user:1"));
        assertEquals(before + 1, CLUSTER.send("dbsize").asLong());
    }

    @Test
    void expiredKeyIsRemovedWithoutBeingRead() throws Exception {
        long before = CLUSTER.send("dbsize").asLong();
        CLUSTER.send("set", "brief", 1, "EX", "0.05").orThrow();
        Await.until("the key to expire", () -> CLUSTER.send("dbsize").asLong() == before);
    }

    @Test
    void randomQuoteSurvivesARestart() {
        assertEquals("OK", CLUSTER.send("setrandquote", "quote").asString());
        String quote = CLUSTER.send("get", "quote").asString();
        assertTrue(quote.endsWith("."), quote);
        CLUSTER.restart(CLUSTER.killLeader());
        assertEquals(quote, CLUSTER.send("get", "quote").asString());
    }

    @Test
    void keysRefusesAReplyThatCouldFillTheHeap() {
        for (int i = 0; i < 9; i++) {
            CLUSTER.send("set", "long" + i + "x".repeat(1 << 20), i).orThrow();
        }
        assertEquals(
                new Result.Error("ERR too many keys match for one reply; use a narrower pattern"),
                CLUSTER.send("keys", "long*"));
        assertEquals(1, keys("long3*").size());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "EX | ERR syntax error",
                "PX 5 | ERR syntax error",
                "EX 0 | ERR EX takes seconds",
                "EX -1 | ERR EX takes seconds",
                "EX 5d | ERR EX takes seconds",
                "EX 9999999999999 | ERR EX takes seconds"
            })
    void setWithInvalidOptionsChangesNothing(String options, String error) {
        Result reply = CLUSTER.send("set", (Object[]) ("invalid value " + options).split(" "));
        assertTrue(reply instanceof Result.Error refusal && refusal.message().startsWith(error), reply::toString);
        assertEquals(new Result.Nil(), CLUSTER.send("get", "invalid"));
    }
}
