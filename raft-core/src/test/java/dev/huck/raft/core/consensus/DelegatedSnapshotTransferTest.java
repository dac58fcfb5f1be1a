package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.ScriptedRaftCluster.ScriptedNode;
import dev.huck.runtime.cluster.ConfigurationChange;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.message.RaftMessage;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which member sends a snapshot to a lagging peer when the leader delegates snapshot transfers. */
class DelegatedSnapshotTransferTest {
    private static final long LEARNER = 9;

    private final ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3);
    private ScriptedNode leader;
    private ScriptedNode learner;
    private ScriptedNode voter;
    private ScriptedNode behind;
    /** The last entry that the snapshots cover, which is after the first entry of the leader's log. */
    private LogPosition covered;

    @BeforeEach
    void leaveOneBehind() {
        cluster.start();
        leader = cluster.elect();
        leader.runningRaft().snapshotsFromMembers(true);
        learner = cluster.add(LEARNER);
        learner.start();
        leader.step(new RaftEvent.ChangeMembers(
                1,
                ConfigurationChange.of(new ConfigurationChange.Add(
                        ScriptedRaftCluster.member(LEARNER, Member.VotingStatus.LEARNER)))));
        cluster.run(500);
        behind = cluster.host(leader.id == 1 ? 2 : 1);
        voter = cluster.host(6 - leader.id - behind.id);
        cluster.cutOff.add(behind.id);
        cluster.run(2000); // Run until the leader counts the node as unresponsive.
        saveSnapshot();
        saveSnapshot();
        assertTrue(leader.runningRaft().base().index() > 1);
        cluster.cutOff.clear();
    }

    private void saveSnapshot() {
        for (int i = 0; i < 4; i++) {
            cluster.propose(leader, "x".repeat(20_000)); // The log is compacted in steps of 64 KiB.
            cluster.deliverAll();
        }
        covered = leader.runningRaft().last();
        leader.step(new RaftEvent.SnapshotSaved(covered));
    }

    private static List<RaftEffect.ReadSnapshotChunk> reads(ScriptedNode host) {
        return host.effectsOfType(RaftEffect.ReadSnapshotChunk.class);
    }

    /** Completes the last snapshot chunk read that a node has requested. */
    private void read(ScriptedNode host, LogPosition position, long total) {
        RaftEffect.ReadSnapshotChunk last = reads(host).get(reads(host).size() - 1);
        byte[] bytes = new byte[total == 0 ? 0 : 3];
        host.step(new RaftEvent.SnapshotChunkRead(last.peer(), last.stream(), position, total, last.offset(), bytes));
    }

    @Test
    void learnerSendsTheSnapshotAndTheLeaderReplicatesTheRest() {
        cluster.run(700);
        read(learner, covered, 3);
        cluster.deliverAll();
        assertEquals(
                1, behind.effectsOfType(RaftEffect.StoreSnapshotChunk.class).size());
        behind.step(new RaftEvent.SnapshotChunkStored(
                covered, 3, leader.runningRaft().configuration(), cluster.now));
        cluster.propose(leader, "after");
        cluster.run(500);
        assertEquals(leader.runningRaft().last(), behind.runningRaft().last());
        assertEquals(List.of(), reads(leader));
        assertEquals(List.of(), reads(voter));
        assertEquals(leader.id, behind.runningRaft().leader(), "the sender of a chunk is not taken for the leader");
    }

    /** That learner's snapshot may cover entries that the voters have lost in a power failure. */
    @Test
    void learnerWithoutAnEntryOfTheLeadersTermIsNotAsked() {
        cluster.cutOff.add(behind.id);
        cluster.drop = message -> message.to() == LEARNER
                && message instanceof RaftMessage.Append append
                && !append.entries().isEmpty();
        leader.step(new RaftEvent.TransferLeadership(voter.id));
        cluster.deliverAll();
        voter.step(new RaftEvent.TransferLeadership(leader.id));
        cluster.deliverAll();
        int earlierReads = reads(learner).size();
        cluster.cutOff.clear();
        cluster.run(200);
        assertEquals(earlierReads, reads(learner).size());
        assertFalse(reads(voter).isEmpty());
    }

    @Test
    void memberThatRespondsButHasStoredNoEntryForLongIsNotAsked() {
        cluster.cutOff.add(behind.id);
        learner.slowDisk = true;
        cluster.propose(leader, "never stored by the learner");
        cluster.run(13_000);
        read(leader, covered, 0); // The leader has chosen itself as the sender while the node was silent.
        cluster.cutOff.clear();
        cluster.run(700);
        assertEquals(List.of(), reads(learner));
        assertFalse(reads(voter).isEmpty());
    }

    @Test
    void nextChunkComesFromTheMemberThatSentTheFirst() {
        cluster.run(700);
        read(learner, covered, 6);
        cluster.deliverAll();
        behind.step(new RaftEvent.SnapshotChunkStored(covered, 3, null, 0));
        cluster.deliverAll();
        RaftEffect.ReadSnapshotChunk next = reads(learner).get(reads(learner).size() - 1);
        assertEquals(3, next.offset());
        assertEquals(covered, next.position());
    }

    @Test
    void membersWithoutASnapshotAreSkippedUntilTheLeaderSendsItsOwn() {
        List<String> asked = new ArrayList<>();
        for (int i = 0; i < 2000 && reads(leader).isEmpty(); i++) {
            cluster.run(10);
            for (ScriptedNode host : List.of(learner, voter)) {
                String name = host == learner ? "learner" : "voter";
                if (!reads(host).isEmpty() && !asked.contains(name)) {
                    asked.add(name);
                }
                if (!reads(host).isEmpty()) {
                    read(host, LogPosition.START, 0);
                }
            }
        }
        assertEquals(List.of("learner", "voter"), asked);
        assertFalse(reads(leader).isEmpty());
        assertTrue(behind.effectsOfType(RaftEffect.StoreSnapshotChunk.class).isEmpty());
    }

    @Test
    void snapshotSenderThatCrashesIsReplacedAtOnce() {
        cluster.run(700);
        assertFalse(reads(learner).isEmpty());
        learner.crash();
        cluster.run(2000); // Run for the maximum election timeout plus one retry.
        assertFalse(reads(voter).isEmpty());
        read(voter, covered, 3);
        cluster.deliverAll();
        assertEquals(
                1, behind.effectsOfType(RaftEffect.StoreSnapshotChunk.class).size());
    }

    @Test
    void aSnapshotThatEndsBeforeTheLeadersLogBeginsIsNotSent() {
        cluster.run(700);
        read(
                learner,
                new LogPosition(
                        leader.runningRaft().base().index() - 1,
                        leader.runningRaft().term()),
                3);
        cluster.deliverAll();
        assertTrue(behind.effectsOfType(RaftEffect.StoreSnapshotChunk.class).isEmpty());
        assertFalse(reads(voter).isEmpty(), "the next is asked at once");
    }

    @Test
    void slowSnapshotSenderThatRespondsIsGivenMoreTime() {
        cluster.run(700 + 10 * 1200);
        assertTrue(reads(voter).isEmpty());
        cluster.run(11 * 1200);
        assertFalse(reads(voter).isEmpty());
    }

    @Test
    void snapshotSenderWhoseChunksDoNotArriveIsReplaced() {
        cluster.drop = message -> message instanceof RaftMessage.InstallSnapshot && message.from() == LEARNER;
        for (int i = 0; i < 400 && reads(voter).isEmpty(); i++) {
            int asked = reads(learner).size();
            cluster.run(10);
            if (reads(learner).size() > asked) {
                read(learner, covered, 3);
            }
        }
        assertFalse(reads(voter).isEmpty(), "in four seconds");
    }

    @Test
    void lateRefusalFromASkippedSenderDoesNotAffectTheNextSender() {
        cluster.run(700);
        long stream = reads(learner).get(0).stream();
        read(learner, LogPosition.START, 0);
        cluster.deliverAll();
        assertEquals(1, reads(voter).size());
        leader.step(new RaftEvent.MessageReceived(new RaftMessage.ChunkUnavailable(
                LEARNER, leader.id, leader.runningRaft().term(), behind.id, stream, false)));
        cluster.run(700);
        assertEquals(List.of(), reads(leader));
    }

    @Test
    void chunkRequestedInAnEarlierTermIsNotSent() {
        cluster.run(700);
        long later = learner.runningRaft().term() + 1;
        learner.step(new RaftEvent.MessageReceived(new RaftMessage.Append(
                voter.id, LEARNER, later, later << 24, 1, LogPosition.START, List.of(), 0, null)));
        read(learner, covered, 3);
        assertTrue(cluster.network.stream().noneMatch(RaftMessage.InstallSnapshot.class::isInstance));
    }

    @Test
    void chunkRequestFromAnEarlierTermIsIgnored() {
        learner.step(new RaftEvent.MessageReceived(new RaftMessage.ServeChunk(
                leader.id, LEARNER, leader.runningRaft().term() - 1, behind.id, 1, 1, LogPosition.START, 0, 1)));
        assertTrue(reads(learner).isEmpty());
    }

    @Test
    void repeatedChunkRequestsStartOnlyOneReadPerPeer() {
        cluster.run(2000); // Run for several times the leader's reply timeout.
        assertEquals(1, reads(learner).size());
    }
}
