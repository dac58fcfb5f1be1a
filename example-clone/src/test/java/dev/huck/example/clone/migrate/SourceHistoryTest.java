package dev.huck.example.clone.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.example.clone.command.dump.ReplicationStream;
import dev.huck.example.clone.migrate.MigrationSource.History;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests what the history of a source says about a standby's position. */
class SourceHistoryTest {
    private static String id(long nanos) {
        return String.format(Locale.ROOT, "%016x%016x%08x", -nanos, nanos, 1);
    }

    private static History historyOf(MigrationSource.StreamEnd end, String id, long offset) {
        return end.historyOf(new RedisReplicationPosition(id, offset, 0));
    }

    @Test
    void huckHasLostWritesBeyondTheEndOfAnIdAndThoseOfAMissingTerm() {
        HuckStreamStatus end = new HuckStreamStatus(id(40), 500, Map.of(id(20), 100L), "", false, false);
        assertEquals(History.SHARED, historyOf(end, id(40), 500));
        assertEquals(History.DIVERGED, historyOf(end, id(40), 501));
        assertEquals(History.SHARED, historyOf(end, id(20), 100));
        assertEquals(History.DIVERGED, historyOf(end, id(20), 101));
        assertEquals(History.DIVERGED, historyOf(end, id(30), 150));
    }

    @Test
    void huckHasForgottenAnOldIdOnlyIfItHadToMakeRoom() {
        assertEquals(History.DIVERGED, historyOf(new HuckStreamStatus("", 0, Map.of(), "", false, false), id(10), 50));
        Map<String, Long> earlier = new HashMap<>();
        HuckStreamStatus end = new HuckStreamStatus(id(1_000), 500, earlier, "", false, false);
        while (earlier.size() < ReplicationStream.MAX_EARLIER_IDS) {
            assertEquals(History.DIVERGED, historyOf(end, id(10), 50));
            earlier.put(id(20 + 2L * earlier.size()), 100L);
        }
        assertEquals(History.UNKNOWN, historyOf(end, id(10), 50));
        assertEquals(History.DIVERGED, historyOf(end, id(21), 50));
    }

    @Test
    void redisHasLostWritesBeyondItsOffsetAndAfterALossyFailover() {
        SourceRedis.ReplicationInfo promoted = redis("old", "101");
        assertEquals(History.SHARED, historyOf(promoted, "new", 500));
        assertEquals(History.DIVERGED, historyOf(promoted, "new", 501));
        assertEquals(History.SHARED, historyOf(promoted, "old", 100));
        assertEquals(History.DIVERGED, historyOf(promoted, "old", 101));
        assertEquals(History.DIVERGED, historyOf(promoted, "older", 50));
        assertEquals(History.UNKNOWN, historyOf(redis("0".repeat(40), "-1"), "forgotten", 50));
    }

    private static SourceRedis.ReplicationInfo redis(String earlierId, String secondOffset) {
        return new SourceRedis.ReplicationInfo(Map.of(
                "role", "master",
                "master_replid", "new",
                "master_repl_offset", "500",
                "master_replid2", earlierId,
                "second_repl_offset", secondOffset));
    }
}
