package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Result;
import org.junit.jupiter.api.Test;

/** Tests {@code INFO} and {@code PUBSUB} within scripts and transactions, under the new and the earlier command version. */
class InfoAndPubSubInLogEntriesTest {
    private final SynchronousTestNode node = new SynchronousTestNode(new CloneMachine());

    private String script(String text) {
        return node.send("EVAL", text, 0).asString();
    }

    @Test
    void infoInAScriptHasTheVersionAndTheKeyspace() {
        node.send("SET", "a", "1", "EX", 100);
        assertEquals("# Keyspace\r\ndb0:keys=1,expires=1\r\n", script("return redis.call('INFO', 'keyspace')"));
        assertEquals("7.4.0", script("return string.match(redis.call('INFO'), 'redis_version:([%d.]+)')"));
        assertEquals("", script("return redis.call('INFO', 'clients')"));
    }

    @Test
    void earlierVersionRefusesBothWithItsOwnErrors() {
        node.version(3);
        assertEquals("ERR This Redis command is not allowed from script", script("return redis.pcall('INFO').err"));
        assertEquals(
                "ERR Unknown Redis command called from script", script("return redis.pcall('PUBSUB', 'NUMPAT').err"));
        Result logged = node.send("transaction", 0, 0, "INFO", 1, "PUBSUB", "NUMPAT");
        for (Result part : ((Result.Array) logged).elements()) {
            assertTrue(((Result.Error) part).message().startsWith("ERR unknown command"), part.toString());
        }
    }
}
