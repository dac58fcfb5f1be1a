package dev.huck.raft.core.consensus;

import static dev.huck.raft.core.consensus.ScriptedRaftCluster.MILLIS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.consensus.ScriptedRaftCluster.ScriptedNode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests when exactly a leader's timeouts expire. Heartbeats are 100 ms apart, and the election timeout is between 600
 * and 1,200 ms.
 */
class LeaderTimeoutsTest {
    private final ScriptedPeers peers = new ScriptedPeers(3);
    private final ScriptedRaftCluster cluster = peers.cluster;
    private final ScriptedNode node = peers.node;
    private final Raft raft = peers.raft;

    private void assertStepsDownAfter(long nanos) {
        peers.pass(nanos - 1);
        assertEquals(Role.LEADER, raft.role());
        peers.pass(1);
        assertEquals(Role.FOLLOWER, raft.role());
    }

    private void assertKeepsLeadershipForExactly(long nanos) {
        peers.pass(nanos, 2, 3);
        assertEquals(0, raft.transferee());
        peers.pass(1, 2, 3);
        assertEquals(2, raft.transferee());
    }

    @Test
    void leaderStepsDownOneMinimumElectionTimeoutAfterTheLastReply() {
        assertStepsDownAfter(600 * MILLIS);
        assertEquals(0, raft.transferee());
        assertFalse(peers.hasLease());
        assertTrue(raft.leaseUntil() < cluster.now);
        assertFalse(raft.isResponsive(2), "only a leader knows");
        assertEquals(-1, raft.matchIndexOf(2));
        assertNull(raft.appliedOf(2));
    }

    @Test
    void leaderStepsDownWhenTheNewestAnsweredRoundIsOlderThanBothElectionTimeouts() {
        long round = peers.replication.newestRound();
        for (int i = 1; i <= 4; i++) {
            peers.pass(500 * MILLIS);
            peers.receive(peers.reply(2, round + i, 2, 0, 2));
        }
        assertStepsDownAfter(200 * MILLIS); // The fourth round was sent 1,600 ms ago.
    }

    @Test
    void replyToARoundThatWasNeverSentIsNoContact() {
        peers.pass(500 * MILLIS);
        peers.receive(peers.reply(2, peers.replication.newestRound() + 1, 2, 0, 2));
        assertStepsDownAfter(100 * MILLIS);
    }

    @Test
    void pausedLeaderWaitsOneMoreElectionTimeoutForAQuorumButOnlyOnce() {
        cluster.now += 700 * MILLIS;
        node.step(new RaftEvent.ProcessPaused());
        peers.pass(200 * MILLIS);
        node.step(new RaftEvent.ProcessPaused());
        assertStepsDownAfter(400 * MILLIS);
    }

    @Test
    void transferEndsAfterOneMinimumElectionTimeout() {
        node.step(new RaftEvent.TransferLeadership(3));
        peers.pass(600 * MILLIS - 1, 2, 3);
        assertEquals(3, raft.transferee());
        peers.pass(1, 2, 3);
        assertEquals(0, raft.transferee());
    }

    @Test
    void suspectLeaderOffersLeadershipToEachVoterInTurnAndThenStepsDown() {
        node.step(new RaftEvent.StateMachineSuspect());
        assertEquals(2, raft.transferee());
        peers.pass(600 * MILLIS, 2, 3);
        assertEquals(3, raft.transferee());
        peers.pass(500 * MILLIS, 2, 3);
        assertStepsDownAfter(100 * MILLIS);
    }

    /** Each byte beyond the 4,096 of a normal append adds 125 ns. */
    @ParameterizedTest
    @CsvSource({"100, 0", "12096, 1"})
    void leaderOffersLeadershipWhenAWriteOutlastsTheMaximumElectionTimeout(int cost, long extraMillis) {
        node.slowDisk = true;
        peers.propose(cost);
        assertKeepsLeadershipForExactly((1200 + extraMillis) * MILLIS);
        assertEquals((1200 + extraMillis) * MILLIS + 1, raft.diskStalledNanos());
        node.write();
        assertEquals(0, raft.diskStalledNanos());
    }

    @ParameterizedTest
    @CsvSource({"100, 0", "12096, 1"})
    void leaderOffersLeadershipWhenApplyingOutlastsTheMaximumElectionTimeout(int cost, long extraMillis) {
        node.stuckMachine = true;
        peers.commit(cost);
        assertKeepsLeadershipForExactly((1200 + extraMillis) * MILLIS);
    }

    @Test
    void stateMachineThatWaitsForItsThreadGetsAFreshTimeout() {
        node.stuckMachine = true;
        peers.commit(100);
        peers.pass(1000 * MILLIS, 2, 3);
        raft.restartApplyTimeout(cluster.now);
        assertKeepsLeadershipForExactly(1200 * MILLIS);
    }

    @Test
    void diskTimeoutIsTwoMaximumElectionTimeoutsPlusTheTimeForTheLargestEntry() {
        assertEquals(2400 * MILLIS, raft.diskTimeoutNanos());
        peers.propose(12_096);
        assertEquals(2401 * MILLIS, raft.diskTimeoutNanos());
    }

    @Test
    void stalledDiskIsIgnoredByASoleVoterAndByAFollower() {
        ScriptedNode sole = ScriptedRaftCluster.of(1).start().host(1);
        sole.step(new RaftEvent.DiskStalled());
        assertEquals(Role.LEADER, sole.runningRaft().role());
        node.step(new RaftEvent.DiskStalled());
        long electionAt = raft.deadline();
        node.step(new RaftEvent.DiskStalled());
        assertEquals(electionAt, raft.deadline());
    }

    @Test
    void alignedHeartbeatsAreDueAtTheNextMultipleOfTheInterval() {
        raft.alignHeartbeats();
        peers.pass(100 * MILLIS, 2, 3);
        assertEquals((Math.floorDiv(cluster.now, 100 * MILLIS) + 1) * 100 * MILLIS, raft.deadline());
    }

    @Test
    void commitIsAnnouncedWithinAFiftiethOfTheHeartbeatInterval() {
        peers.commit(100);
        assertEquals(cluster.now + 2 * MILLIS, raft.deadline());
    }

    @Test
    void timerThatFiresEarlyIsIgnored() {
        long before = raft.now();
        raft.wake(raft.deadline() - 1);
        assertEquals(before, raft.now());
        long due = raft.deadline();
        raft.wake(due);
        assertEquals(due, raft.now());
    }

    @ParameterizedTest
    @CsvSource({"0, true", "1, false"})
    void timerThatIsMoreThanOneHeartbeatIntervalLateSuspendsTheLease(long nanos, boolean hasLease) {
        cluster.now = raft.deadline() + 100 * MILLIS + nanos;
        raft.wake(cluster.now);
        assertEquals(hasLease, peers.hasLease());
    }

    @ParameterizedTest
    @CsvSource({"0, true", "1, false"})
    void gapOfMoreThanHalfTheMinimumElectionTimeoutSuspendsTheLease(long nanos, boolean hasLease) {
        cluster.now += 300 * MILLIS + nanos;
        node.step(new RaftEvent.Tick());
        assertEquals(hasLease, peers.hasLease());
    }

    @Test
    void firstRoundAfterAPauseRestoresTheLease() {
        node.step(new RaftEvent.ProcessPaused());
        assertFalse(peers.hasLease());
        peers.pass(100 * MILLIS, 2);
        assertEquals(cluster.now + ScriptedRaftCluster.LEASE, raft.leaseUntil());
        node.step(new RaftEvent.TransferLeadership(2));
        assertFalse(peers.hasLease());
    }

    @Test
    void leaseEndsWhenItsRoundIsNoLongerAmongTheLast1024() {
        long until = raft.leaseUntil();
        for (int i = 0; i < 1023; i++) {
            peers.replication.heartbeat();
        }
        assertEquals(until, raft.leaseUntil());
        peers.replication.heartbeat();
        assertFalse(peers.hasLease());
    }

    @Test
    void replyToAForgottenRoundCountsAsOneToTheOldestRememberedRound() {
        long forgotten = peers.replication.newestRound() + 1;
        for (int i = 0; i < 1030; i++) {
            peers.pass(1);
            peers.replication.heartbeat();
        }
        peers.receive(peers.reply(2, forgotten, 2, 0, 2));
        assertEquals(cluster.now - 1023, peers.progress(2).askedAt);
    }

    @Test
    void memberIsResponsiveForOneMaximumElectionTimeoutAfterItsReply() {
        peers.pass(1200 * MILLIS - 1, 2);
        assertTrue(raft.isResponsive(3));
        peers.pass(1, 2);
        assertFalse(raft.isResponsive(3));
        assertTrue(raft.isResponsive(1));
        assertFalse(raft.isResponsive(9), "it is no member");
    }

    /** The entry of 12,096 bytes gets one more millisecond. */
    @ParameterizedTest
    @CsvSource({"100, 0", "12096, 1"})
    void entryIsResentAfterHalfTheMinimumElectionTimeout(int cost, long extraMillis) {
        peers.commit(cost);
        peers.pass((300 + extraMillis) * MILLIS, 2, 3);
        assertEquals(List.of(3L), peers.entriesSentTo(3));
        peers.pass(1, 2, 3);
        assertEquals(List.of(3L, 3L), peers.entriesSentTo(3));
    }

    @Test
    void pauseOfTheLeaderDoesNotCountTowardsTheReplyTimeout() {
        peers.commit(100);
        cluster.now += 400 * MILLIS;
        node.step(new RaftEvent.Tick());
        peers.pass(300 * MILLIS, 2, 3);
        assertEquals(List.of(3L), peers.entriesSentTo(3));
    }
}
