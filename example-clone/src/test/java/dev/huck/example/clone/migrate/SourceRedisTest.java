package dev.huck.example.clone.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;

class SourceRedisTest {
    @Test
    void shardHasTheSlotsOfItsPrimaryExceptThoseThatAreMigrating() {
        String nodes =
                """
                a h:1@2 %smaster - 0 0 1 connected 0-9 20 [5->-b] [30-<-b]
                b h:3@4 %smaster - 0 0 2 connected 10-19 21-16383
                c h:5@6 %sslave b 0 0 2 connected
                """;
        assertEquals(10, SourceRedis.slotsOfOwnShard(nodes.formatted("myself,", "", "")));
        assertEquals(16_373, SourceRedis.slotsOfOwnShard(nodes.formatted("", "", "myself,")));
    }

    @Test
    void sourceRestartedFromAnOlderDumpDoesNotCoverLaterOffsets() {
        SourceRedis.ReplicationInfo info = new SourceRedis.ReplicationInfo(
                Map.of("master_replid", "new", "master_replid2", "old", "second_repl_offset", "101"));
        assertTrue(info.sharesHistoryWith(new RedisReplicationPosition("old", 100, 0)));
        assertFalse(info.sharesHistoryWith(new RedisReplicationPosition("old", 101, 0)));
        assertTrue(info.sharesHistoryWith(new RedisReplicationPosition("new", 500, 0)));
    }
}
