package dev.huck.example.clone.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.common.HostPort;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SourceRedisTest {
    @Test
    void clusterViewHasTheMastersWithSlotsInTheOrderOfTheirSlots() {
        String nodes = """
                b ::1:3@4,name master - 0 0 2 connected 10-19 21-16383
                a :1@2 myself,master - 0 0 1 connected 0-9 20%s
                c h:5@6 slave b 0 0 2 connected
                """;
        RedisClusterView view = RedisClusterView.parse(nodes.formatted(""));
        assertEquals(
                List.of(11, 16_373),
                view.slots().stream().map(BitSet::cardinality).toList());
        assertEquals(new HostPort("::1", 3), view.masters().get(1).address());
        assertEquals("name", view.masters().get(1).hostname());
        assertEquals("a", view.ownMaster());
        assertFalse(view.isMovingSlots());
        assertTrue(RedisClusterView.parse(nodes.formatted(" [5->-b]")).isMovingSlots());
        assertTrue(RedisClusterView.parse(nodes.formatted(" [30-<-b]")).isMovingSlots());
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
