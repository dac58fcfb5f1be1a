package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.core.consensus.CoreCluster.Host;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that the timestamps of entries, on which expiry depends, advance with real time, whichever node leads and
 * whatever its wall clock shows.
 */
class ReplicatedTimeTest {
    private static final long SECOND = 1000 * CoreCluster.MILLIS;
    private static final long HOUR = 3600 * SECOND;
    /** The offset of a correct wall clock from the monotonic clock. */
    private static final long EPOCH = 1_700_000_000 * SECOND;

    private final CoreCluster cluster = CoreCluster.of(3).start();
    private Host leader = cluster.elect();

    /** Proposes a command with a wall clock that is off by the given amount, and returns the entry's timestamp. */
    private long stamped(long wrong) {
        leader.step(new Event.Propose(1, List.of(Command.of("a")), cluster.now + EPOCH + wrong, 1));
        long stamp = leader.up().lastStamp();
        cluster.settle();
        return stamp;
    }

    private void leadElsewhere() {
        leader.crash();
        leader = cluster.elect();
    }

    @Test
    void theLeadersWallClockCounts() {
        assertEquals(cluster.now + EPOCH, stamped(0));
        cluster.run(500);
        assertEquals(cluster.now + EPOCH, stamped(0));
    }

    @Test
    void aLeaderWhoseClockIsAnHourBehindGoesOnFromTheLastStampAtThePaceOfItsMonotonicClock() {
        long before = stamped(0);
        long at = cluster.now;
        cluster.run(30_000); // Nothing is written meanwhile, but the followers' monotonic clocks measure the elapsed time.
        leadElsewhere();
        assertEquals(before + cluster.now - at, stamped(-HOUR));
        cluster.run(10_000);
        assertEquals(before + cluster.now - at, stamped(-HOUR));
    }

    @Test
    void eachCommandHasANanosecondOfItsOwnAndTimeGetsNoFasterBecauseOfThat() {
        long before = stamped(0);
        assertEquals(before + 1, stamped(-HOUR));
        cluster.run(1_000);
        long later = stamped(0);
        leader.step(new Event.Propose(2, Collections.nCopies(1000, Command.of("a")), 0, 1));
        assertEquals(later + 1, leader.up().lastStamp());
        assertEquals(later + 1001, stamped(0));
        cluster.run(1_000);
        long last = stamped(0);
        cluster.run(1_000);
        assertEquals(last + SECOND, stamped(0));
    }

    @Test
    void theEntryThatOpensATermIsStampedAsLateAsItIs() {
        long before = stamped(0);
        cluster.run(30_000);
        leadElsewhere();
        assertTrue(leader.up().lastStamp() >= before + 30 * SECOND);
    }

    @Test
    void aClockThatIsSetBackDoesNotStopTheTime() {
        long before = stamped(0);
        cluster.run(5_000);
        assertEquals(before + 5 * SECOND, stamped(-HOUR));
    }

    @Test
    void afterARestartTimeGoesOnFromTheLastStampEvenThoughTheMonotonicClockBeginsAnew() {
        CoreCluster one = CoreCluster.of(1).start();
        leader = one.elect();
        one.now += 7 * HOUR;
        one.propose(leader, "a");
        long before = leader.up().lastStamp();
        leader.crash();
        one.now = 3 * SECOND;
        leader.start();
        long opened = leader.up().lastStamp();
        assertTrue(opened > before && opened < before + SECOND, () -> "from " + before + " to " + opened);
        one.now += 10 * SECOND;
        one.propose(leader, "b"); // The node's wall clock shows only thirteen seconds since the epoch.
        assertEquals(opened + 10 * SECOND, leader.up().lastStamp());
    }
}
