package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.core.consensus.ScriptedRaftCluster.ScriptedNode;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that the timestamps of entries, on which expiry depends, advance with real time, whichever node leads and
 * whatever its wall clock shows.
 */
class ReplicatedTimeTest {
    private static final long SECOND = 1000 * ScriptedRaftCluster.MILLIS;
    private static final long HOUR = 3600 * SECOND;
    /** The offset of a correct wall clock from the monotonic clock. */
    private static final long EPOCH = 1_700_000_000 * SECOND;

    private final ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
    private ScriptedNode leader = cluster.elect();

    /** Proposes a command with a wall clock that is off by the given amount, and returns the entry's timestamp. */
    private long proposeAndGetTimestamp(long clockError) {
        leader.step(new RaftEvent.Propose(1, List.of(Command.of("a")), cluster.now + EPOCH + clockError, 1, null));
        long stamp = leader.runningRaft().lastStamp();
        cluster.deliverAll();
        return stamp;
    }

    private void replaceLeader() {
        leader.crash();
        leader = cluster.elect();
    }

    @Test
    void timestampsFollowTheLeadersWallClock() {
        assertEquals(cluster.now + EPOCH, proposeAndGetTimestamp(0));
        cluster.run(500);
        assertEquals(cluster.now + EPOCH, proposeAndGetTimestamp(0));
    }

    @Test
    void leaderWithASlowWallClockContinuesFromTheLastTimestamp() {
        long before = proposeAndGetTimestamp(0);
        long at = cluster.now;
        // Nothing is written meanwhile, but the followers' monotonic clocks measure the elapsed time.
        cluster.run(30_000);
        replaceLeader();
        long first = proposeAndGetTimestamp(-HOUR);
        assertTrue(Math.abs(before + cluster.now - at - first) < SECOND / 10);
        cluster.run(10_000);
        assertEquals(first + 9 * SECOND, proposeAndGetTimestamp(-HOUR));
    }

    @Test
    void eachCommandGetsItsOwnNanosecondWithoutSpeedingUpReplicatedTime() {
        long before = proposeAndGetTimestamp(0);
        assertEquals(before + 1, proposeAndGetTimestamp(-HOUR));
        cluster.run(1_000);
        long later = proposeAndGetTimestamp(0);
        leader.step(new RaftEvent.Propose(2, Collections.nCopies(1000, Command.of("a")), 0, 1, null));
        assertEquals(later + 1, leader.runningRaft().lastStamp());
        assertEquals(later + 1001, proposeAndGetTimestamp(0));
        cluster.run(1_000);
        long last = proposeAndGetTimestamp(0);
        cluster.run(1_000);
        assertEquals(last + SECOND, proposeAndGetTimestamp(0));
    }

    @Test
    void firstEntryOfATermHasACurrentTimestamp() {
        long before = proposeAndGetTimestamp(0);
        cluster.run(30_000);
        replaceLeader();
        assertTrue(leader.runningRaft().lastStamp() >= before + 30 * SECOND);
    }

    @Test
    void settingTheWallClockBackDoesNotStopReplicatedTime() {
        long before = proposeAndGetTimestamp(0);
        cluster.run(5_000);
        assertEquals(before + 5 * SECOND * 9 / 10, proposeAndGetTimestamp(-HOUR));
    }

    @Test
    void timeContinuesFromTheLastTimestampAfterARestartResetsTheMonotonicClock() {
        ScriptedRaftCluster one = ScriptedRaftCluster.of(1).start();
        leader = one.elect();
        one.now += 7 * HOUR;
        one.propose(leader, "a");
        long before = leader.runningRaft().lastStamp();
        leader.crash();
        one.now = 3 * SECOND;
        leader.start();
        long opened = leader.runningRaft().lastStamp();
        assertTrue(opened > before && opened < before + SECOND, () -> "from " + before + " to " + opened);
        one.now += 10 * SECOND;
        one.propose(leader, "b"); // The node's wall clock shows only thirteen seconds since the epoch.
        assertEquals(opened + 9 * SECOND, leader.runningRaft().lastStamp());
    }
}
