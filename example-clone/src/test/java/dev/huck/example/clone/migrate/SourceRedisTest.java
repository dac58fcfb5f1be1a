package dev.huck.example.clone.migrate;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;

class SourceRedisTest {
    @Test
    void sourceRestartedFromAnOlderDumpDoesNotCoverLaterOffsets() {
        SourceRedis.ReplicationInfo info = new SourceRedis.ReplicationInfo(
                Map.of("master_replid", "new", "master_replid2", "old", "second_repl_offset", "101"));
        assertTrue(info.sharesHistoryWith(new RedisReplicationPosition("old", 100, 0)));
        assertFalse(info.sharesHistoryWith(new RedisReplicationPosition("old", 101, 0)));
        assertTrue(info.sharesHistoryWith(new RedisReplicationPosition("new", 500, 0)));
    }
}
