package dev.huck.runtime.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.runtime.metrics.NodeMetrics;
import org.junit.jupiter.api.Test;

class SlowSyncDetectorTest {
    private static final long MILLI = 1_000_000;

    private final NodeMetrics node = new NodeMetrics();
    private final NodeMetrics shard = node.forReplica();
    private final SlowSyncDetector detector = new SlowSyncDetector();
    private long now;

    /** Lets the shard sync, and returns what the node's detector finds afterwards. */
    private long sync(int times, long millis) {
        shard.syncs().add(millis * MILLI, times);
        now += times * millis * MILLI;
        return detector.slowMillis(node.syncsOfAllGroups(), now);
    }

    @Test
    void diskIsSlowAfterSomeSecondsOfSlowSyncsAndUntilTheyAreFast() {
        assertEquals(0, sync(1_000, 2));
        assertEquals(0, sync(4, 700));
        assertEquals(700, sync(1, 700));
        assertEquals(0, sync(1, 2));
    }

    @Test
    void pausesAreNoSlowDisk() {
        assertEquals(0, sync(1, 20_000));
        shard.syncs().add(2_000 * MILLI, 5);
        assertEquals(0, sync(6, 2));
        assertEquals(0, sync(100, 250));
    }

    @Test
    void idleDiskIsSlowAgainWithItsNextSlowSync() {
        assertEquals(1_000, sync(3, 1_000));
        now += 15_000 * MILLI;
        assertEquals(0, sync(0, 0));
        assertEquals(1_000, sync(1, 1_000));
    }

    @Test
    void durationsOfAStoppedReplicaStayInTheNodesHistograms() {
        shard.syncs().add(MILLI);
        shard.commits().add(MILLI, 2);
        node.commits().add(MILLI);
        assertEquals(3, node.commitsOfAllGroups().count());
        shard.detach();
        assertEquals(1, node.syncsOfAllGroups().count());
        assertEquals(3, node.commitsOfAllGroups().count());
    }
}
