package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.ScriptedRaftCluster.ScriptedNode;
import dev.huck.runtime.cluster.ConfigurationChange;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.message.RaftMessage.AppendReply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests elections, log replication and commitment (Raft §5). */
class LogReplicatorTest {

    @Test
    void aSoleVoterLeadsAtOnceAndCommits() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(1).start();
        cluster.propose(cluster.host(1), "a");
        assertEquals(Role.LEADER, cluster.host(1).runningRaft().role());
        assertEquals(List.of("a"), cluster.host(1).commands());
    }

    @Test
    void aSoleVoterDoesNotLeadBeforeItsVoteIsDurable() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(1);
        cluster.host(1).slowDisk = true;
        cluster.start();
        assertEquals(Role.CANDIDATE, cluster.host(1).runningRaft().role());
        cluster.host(1).write();
        assertEquals(Role.LEADER, cluster.host(1).runningRaft().role());
    }

    /** A follower's reads and subscribers have to wait until the follower learns of the commit. */
    @Test
    void followersLearnOfACommitBeforeTheNextHeartbeatIsDue() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        for (int i = 0; i < 3; i++) {
            cluster.propose(leader, "set" + i);
            cluster.run(10);
            cluster.run(10);
            cluster.hosts.values().forEach(host -> assertEquals(leader.commands(), host.commands()));
            assertEquals(i + 1, leader.commands().size());
        }
        long untilNext = leader.runningRaft().deadline() - cluster.now;
        assertTrue(untilNext > ScriptedRaftCluster.SETTINGS.heartbeatNanos() / 2, "they are told only once");
    }

    @Test
    void commitIndexIsResentToAFollowerThatGotItBeforeTheEntry() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        ScriptedNode late = cluster.host(leader.id == 1 ? 2 : 1);
        List<RaftMessage> inTransit = new ArrayList<>();
        cluster.drop = message -> message instanceof RaftMessage.Append append
                && append.to() == late.id
                && !append.entries().isEmpty()
                && inTransit.add(append);
        cluster.propose(leader, "set");
        cluster.run(20);
        inTransit.forEach(append -> late.step(new RaftEvent.MessageReceived(append)));
        cluster.run(20);
        assertEquals(List.of("set"), late.commands());
    }

    @Test
    void threeNodesElectOneLeaderAndApplyTheSameCommands() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        cluster.propose(leader, "a");
        cluster.propose(leader, "b");
        cluster.run(300);
        for (ScriptedNode host : cluster.hosts.values()) {
            assertEquals(List.of("a", "b"), host.commands(), "host " + host.id);
        }
    }

    @Test
    void entryIsNotCommittedUntilAQuorumHasItDurably() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        cluster.hosts.values().forEach(host -> host.slowDisk = true);
        cluster.propose(leader, "a");
        cluster.deliverAll();
        assertFalse(leader.commands().contains("a"));
        cluster.hosts.values().forEach(ScriptedNode::write);
        cluster.deliverAll();
        assertTrue(leader.commands().contains("a"));
    }

    @Test
    void followersAloneCommitWhileTheLeadersDiskIsSlow() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        leader.slowDisk = true;
        cluster.propose(leader, "a");
        cluster.deliverAll();
        assertTrue(leader.commands().contains("a"));
    }

    @Test
    void newLeaderKeepsCommittedEntriesAfterTheOldLeaderCrashes() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        cluster.propose(leader, "a");
        cluster.deliverAll();
        leader.crash();
        ScriptedNode next = cluster.elect();
        cluster.propose(next, "b");
        cluster.run(300);
        assertEquals(List.of("a", "b"), next.commands());
        leader.start();
        cluster.run(2000);
        assertEquals(List.of("a", "b"), leader.commands());
    }

    @Test
    void entryOfAnEarlierTermIsNotCommittedByCountingReplicas() {
        // Raft figure 8: an entry of an earlier term commits only together with an entry of the current term.
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3);
        cluster.limits = new ConsensusLimits(
                1,
                64 << 10,
                64,
                1 << 20,
                1 << 20,
                1 << 20,
                Long.MAX_VALUE,
                0,
                1024); // With this limit, each append message carries one entry.
        ScriptedNode first = cluster.start().elect();
        ScriptedNode holder = cluster.host(first.id % 3 + 1);
        ScriptedNode third = cluster.host(holder.id % 3 + 1);
        cluster.drop = message -> message instanceof RaftMessage.AppendReply
                || (message instanceof RaftMessage.Append append && append.to() == third.id);
        cluster.propose(first, "old");
        cluster.deliverAll();
        LogPosition old = holder.runningRaft().last();
        assertEquals(first.runningRaft().last(), old);
        assertTrue(third.runningRaft().last().index() < old.index());
        first.crash();
        // The new leader's own entry reaches no other node; the old entry does, and is then on two of three disks.
        cluster.drop = message -> message instanceof RaftMessage.Append append
                && append.entries().stream().anyMatch(entry -> entry.term() == append.term());
        assertEquals(holder, cluster.elect());
        assertEquals(old.index(), holder.runningRaft().matchIndexOf(third.id));
        assertTrue(holder.runningRaft().commitIndex() < old.index(), "committed by counting");
        cluster.drop = message -> false;
        cluster.run(1000);
        assertEquals(List.of("old"), third.commands());
    }

    @Test
    void conflictingSuffixIsReplacedAndTheMatchingPrefixIsKept() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode first = cluster.elect();
        cluster.propose(first, "a");
        cluster.deliverAll();
        cluster.cutOff.add(first.id);
        for (int i = 0; i < 20; i++) {
            cluster.propose(first, "lost" + i);
        }
        ScriptedNode second = cluster.elect();
        cluster.propose(second, "b");
        cluster.run(200);
        cluster.cutOff.clear();
        cluster.run(2000);
        assertEquals(List.of("a", "b"), first.commands());
        assertEquals(second.runningRaft().last(), first.runningRaft().last());
    }

    @Test
    void delayedDuplicateAppendDoesNotTruncateLaterEntries() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        long follower = leader.id == 1 ? 2 : 1;
        cluster.propose(leader, "a");
        RaftMessage early = cluster.network.stream()
                .filter(m -> m.to() == follower && m instanceof RaftMessage.Append)
                .findFirst()
                .orElseThrow();
        cluster.deliverAll();
        cluster.propose(leader, "b");
        cluster.deliverAll();
        LogPosition before = cluster.host(follower).runningRaft().last();
        cluster.deliver(early);
        assertEquals(before, cluster.host(follower).runningRaft().last());
    }

    @Test
    void leaderWithoutAQuorumStepsDown() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(5).start();
        ScriptedNode leader = cluster.elect();
        for (ScriptedNode host : cluster.hosts.values()) {
            if (host.id != leader.id && host.id != (leader.id % 5) + 1) {
                host.crash();
            }
        }
        cluster.run(1000);
        assertFalse(leader.runningRaft().role() == Role.LEADER);
    }

    @Test
    void duplicateRepliesToOldHeartbeatsDoNotKeepALeaderInOffice() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        List<RaftMessage> late = new ArrayList<>();
        cluster.drop = message -> message instanceof AppendReply && message.to() == leader.id && !late.add(message);
        cluster.run(500);
        assertFalse(late.isEmpty());
        cluster.drop = message -> message.to() == leader.id || message.from() == leader.id;
        for (int i = 0; i < 10; i++) {
            late.forEach(message -> leader.step(new RaftEvent.MessageReceived(message)));
            cluster.run(100);
        }
        assertFalse(leader.runningRaft().role() == Role.LEADER);
    }

    @Test
    void delayedRepliesKeepALeaderInOfficeForAtMostTwoElectionTimeouts() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        cluster.run(300);
        ArrayDeque<RaftMessage> inTransit = new ArrayDeque<>();
        cluster.drop = message -> message.to() == leader.id && inTransit.add(message);
        cluster.run(500);
        int answers = inTransit.size() / 5;
        cluster.drop = message -> message.to() == leader.id;
        for (int i = 0; i < 5; i++) {
            cluster.run(i == 0 ? 0 : 400);
            for (int j = 0; j < answers; j++) {
                leader.step(new RaftEvent.MessageReceived(inTransit.removeFirst()));
            }
        }
        assertEquals(Role.LEADER, leader.runningRaft().role(), "each reply answered a new round");
        cluster.run(300);
        assertFalse(
                leader.runningRaft().role() == Role.LEADER,
                "the last came 300 ms ago, and is of a round that left 1,900 ms ago");
    }

    @Test
    void leaderStaysWhileRepliesArriveEvenIfLatencyExceedsTheElectionTimeout() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        ArrayDeque<AppendReply> inTransit = new ArrayDeque<>();
        cluster.drop =
                message -> message instanceof AppendReply reply && reply.to() == leader.id && inTransit.add(reply);
        long firstRound = 0;
        for (int i = 0; i < 60; i++) {
            cluster.run(100);
            firstRound = i == 0 ? inTransit.getLast().round() : firstRound;
            int late = Math.min(i / 3, 12); // The delay is in hundreds of milliseconds.
            while (!inTransit.isEmpty() && inTransit.getFirst().round() <= firstRound + i - late) {
                leader.step(new RaftEvent.MessageReceived(inTransit.removeFirst()));
            }
            assertEquals(Role.LEADER, leader.runningRaft().role(), "after " + i);
        }
        assertEquals(24, inTransit.size(), 4, "answers of 1.2 s are under way");
    }

    @Test
    void replyTimeoutReturnsToItsMinimumAfterAFewFastReplies() {
        long shortest = 300 * ScriptedRaftCluster.MILLIS;
        PeerProgress peer = new PeerProgress(2, 1, 1, 0);
        for (int i = 0; i < 10; i++) {
            peer.backOff(shortest, 1);
        }
        assertEquals(64 * shortest, peer.replyTimeout);
        for (int index = 1; index <= 6; index++) {
            peer.sent(index, 100, index * ScriptedRaftCluster.MILLIS);
            peer.matched(index, (index + 1) * ScriptedRaftCluster.MILLIS);
        }
        assertEquals(shortest, peer.replyTimeout);
    }

    @Test
    void aNodeThatWasCutOffReturnsWithoutAnElection() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        long follower = leader.id == 1 ? 2 : 1;
        cluster.cutOff.add(follower);
        cluster.run(10_000);
        long term = leader.runningRaft().term();
        cluster.cutOff.clear();
        cluster.run(3000);
        assertEquals(Role.LEADER, leader.runningRaft().role());
        assertEquals(term, leader.runningRaft().term());
        assertEquals(term, cluster.host(follower).runningRaft().term());
    }

    @Test
    void aVoteIsOnDiskBeforeItIsGivenAndOutlivesARestart() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3);
        ScriptedNode voter = cluster.host(1);
        voter.start();
        cluster.now += 700 * ScriptedRaftCluster.MILLIS;
        voter.slowDisk = true;
        LogPosition last = voter.runningRaft().last();
        voter.step(new RaftEvent.MessageReceived(new RaftMessage.RequestVote(2, 1, 5, last, false)));
        assertTrue(cluster.network.isEmpty(), "a vote left before it was durable");
        voter.write();
        assertEquals(new HardState(5, 2), voter.hardState);
        voter.crash();
        cluster.network.clear();
        voter.slowDisk = false;
        voter.start();
        cluster.now += 700 * ScriptedRaftCluster.MILLIS;
        voter.step(new RaftEvent.MessageReceived(new RaftMessage.RequestVote(3, 1, 5, last, false)));
        assertFalse(((RaftMessage.VoteReply) cluster.network.getLast()).granted());
    }

    @Test
    void leadershipIsHandedOverWithoutWaitingForATimeout() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        cluster.propose(leader, "a");
        cluster.deliverAll();
        leader.step(new RaftEvent.TransferLeadership(0));
        cluster.deliverAll();
        assertEquals(Role.FOLLOWER, leader.runningRaft().role());
        ScriptedNode next = cluster.elect();
        assertTrue(next.id != leader.id);
        assertEquals(List.of("a"), next.commands());
    }

    @Test
    void leadershipGoesToTheNamedVoterEvenIfAnotherHasALongerLog() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        ScriptedNode named = cluster.host(leader.id % 3 + 1);
        cluster.cutOff.add(named.id);
        cluster.propose(leader, "a");
        cluster.deliverAll();
        cluster.cutOff.clear();
        leader.step(new RaftEvent.TransferLeadership(named.id));
        cluster.run(500);
        assertEquals(Role.LEADER, named.runningRaft().role(), "it catches up first");
        assertEquals(List.of("a"), named.commands());
    }

    @Test
    void nodeWithTheBetterLogLearnsTheLaterTermFromARejectionAndIsElected() {
        // etcd#8243: one node has the longer log and the other the later term, so neither is granted a pre-vote at
        // first.
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3);
        ScriptedNode better = cluster.host(1);
        better.disk.add(new LogEntry(2, 1, LogEntryCodec.noop(0)));
        cluster.host(2).hardState = new HardState(9, 0);
        better.start();
        cluster.host(2).start();
        assertEquals(better, cluster.elect());
        assertTrue(better.runningRaft().term() > 9);
    }

    @Test
    void busyLeaderAcceptsCommandsAgainOnceItsProposalsAreApplied() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3);
        cluster.limits = new ConsensusLimits(4096, 64 << 10, 64, 1 << 20, 1 << 20, 1_000, Long.MAX_VALUE, 0, 1024);
        ScriptedNode leader = cluster.start().elect();
        for (int round = 0; round < 3; round++) {
            cluster.hosts.values().forEach(host -> host.slowDisk = true);
            int refused = leader.effectsOfType(RaftEffect.Rejected.class).size();
            for (int i = 0; i < 100; i++) {
                cluster.propose(leader, "x" + i);
            }
            assertTrue(leader.effectsOfType(RaftEffect.Rejected.class).size() > refused, "it never was full");
            cluster.hosts.values().forEach(host -> host.slowDisk = false);
            for (int i = 0; i < 3; i++) {
                cluster.hosts.values().forEach(ScriptedNode::write);
                cluster.deliverAll();
            }
            refused = leader.effectsOfType(RaftEffect.Rejected.class).size();
            cluster.propose(leader, "after" + round);
            cluster.deliverAll();
            assertEquals(
                    refused,
                    leader.effectsOfType(RaftEffect.Rejected.class).size(),
                    "refused though nothing is under way");
            assertTrue(leader.commands().contains("after" + round));
        }
    }

    @Test
    void leadershipIsNotHandedToALearner() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        cluster.add(9).start();
        leader.step(new RaftEvent.ChangeMembers(
                1,
                ConfigurationChange.of(
                        new ConfigurationChange.Add(ScriptedRaftCluster.member(9, Member.VotingStatus.LEARNER)))));
        cluster.run(500);
        leader.step(new RaftEvent.TransferLeadership(9));
        cluster.run(500);
        assertEquals(Role.LEADER, leader.runningRaft().role());
        cluster.propose(leader, "a");
        cluster.deliverAll();
        assertEquals(List.of("a"), leader.commands(), "and goes on to take commands");
    }

    @Test
    void aFollowerThatNeedsCompactedEntriesIsSentASnapshot() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        long lagging = leader.id == 1 ? 2 : 1;
        cluster.cutOff.add(lagging);
        cluster.run(2000); // Run until the leader counts the node as unresponsive.
        for (int i = 0; i < 30; i++) {
            cluster.proposeBytes(leader, 4000);
            cluster.deliverAll();
        }
        leader.step(new RaftEvent.SnapshotSaved(leader.runningRaft().last()));
        assertEquals(
                0,
                leader.runningRaft().base().index(),
                "compacted although there is no second snapshot to fall back to");
        cluster.propose(leader, "last");
        cluster.deliverAll();
        LogPosition covered = leader.runningRaft().last();
        leader.snapshot = covered;
        leader.step(new RaftEvent.SnapshotSaved(covered));
        assertTrue(leader.runningRaft().base().index() > 1);
        cluster.cutOff.clear();
        cluster.run(2000);
        assertFalse(leader.effectsOfType(RaftEffect.ReadSnapshotChunk.class).isEmpty());
        RaftEffect.ReadSnapshotChunk read = leader.effectsOfType(RaftEffect.ReadSnapshotChunk.class)
                .get(leader.effectsOfType(RaftEffect.ReadSnapshotChunk.class).size() - 1);
        leader.step(new RaftEvent.SnapshotChunkRead(read.peer(), read.stream(), covered, 3, 0, new byte[] {1, 2, 3}));
        cluster.deliverAll();
        ScriptedNode behind = cluster.host(lagging);
        assertEquals(
                1, behind.effectsOfType(RaftEffect.StoreSnapshotChunk.class).size());
        behind.step(new RaftEvent.SnapshotChunkStored(
                covered, 3, leader.runningRaft().configuration(), cluster.now));
        cluster.deliverAll();
        assertEquals(covered, behind.runningRaft().base());
        cluster.propose(leader, "after");
        cluster.run(500);
        assertEquals(
                List.of("after"),
                behind.commands().stream().filter(c -> c.equals("after")).toList());
    }

    /** After a restore, a term follows from the time, and is large. */
    @ParameterizedTest
    @ValueSource(longs = {1L << 31, 1L << 38, 1L << 39, (1L << 52) - 100})
    void entriesAreCommittedInALargeTerm(long term) {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        cluster.host(1).step(new RaftEvent.MessageReceived(new RaftMessage.VoteReply(2, 1, term, false)));
        cluster.run(3000);
        ScriptedNode leader = cluster.elect();
        cluster.propose(leader, "a");
        cluster.run(300);
        assertTrue(leader.runningRaft().term() > term);
        assertEquals(List.of("a"), leader.commands());
    }

    @Test
    void nodeStopsWhenALeaderOverwritesItsCommittedEntries() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        cluster.propose(leader, "a");
        cluster.propose(leader, "b");
        cluster.run(300);
        ScriptedNode ahead = cluster.host(leader.id == 1 ? 2 : 1);
        long committed = ahead.runningRaft().commitIndex();
        long later = ahead.runningRaft().term() + 1;
        // This can happen below durability HIGH, when the two other nodes lose power while this one, such as a learner,
        // keeps running.
        LogPosition before = new LogPosition(committed - 1, leader.runningRaft().term());
        LogEntry other = new LogEntry(committed, later, LogEntryCodec.noop(cluster.now));
        Raft.CommittedEntriesLost stops = assertThrows(
                Raft.CommittedEntriesLost.class,
                () -> ahead.step(new RaftEvent.MessageReceived(new RaftMessage.Append(
                        leader.id, ahead.id, later, later << 24, 1, before, List.of(other), committed, null))));
        assertEquals(committed, stops.commit);
        assertEquals(committed, stops.from);
        assertEquals(later, stops.term);
        assertEquals(committed, ahead.runningRaft().last().index());
        assertEquals(
                leader.runningRaft().term(), ahead.runningRaft().last().term(), "what is committed is still there");
    }

    @Test
    void slowLinkIsNotFloodedWithResentEntries() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        long far = leader.id == 1 ? 2 : 1;
        // Messages with entries take a second each, one after the other; all other messages arrive at once.
        ArrayDeque<RaftMessage.Append> inTransit = new ArrayDeque<>();
        long[] entriesSent = {0};
        cluster.drop = message -> {
            if (message instanceof RaftMessage.Append append
                    && append.to() == far
                    && !append.entries().isEmpty()) {
                inTransit.add(append);
                entriesSent[0] += append.entries().size();
                return true;
            }
            return false;
        };
        int proposed = 2000;
        for (int i = 0; i < proposed; i++) {
            cluster.propose(leader, "x" + i);
        }
        ScriptedNode behind = cluster.host(far);
        for (int seconds = 0;
                !behind.runningRaft().last().equals(leader.runningRaft().last());
                seconds++) {
            assertTrue(seconds < 300, "not caught up after five minutes");
            cluster.run(1000);
            if (!inTransit.isEmpty()) {
                behind.step(new RaftEvent.MessageReceived(inTransit.removeFirst()));
            }
        }
        assertTrue(entriesSent[0] < 3L * proposed, entriesSent[0] + " entries sent for " + proposed);
    }

    /**
     * A peer drops an oversized message while other messages are queued there, and the leader would notice that late.
     */
    @Test
    void entryLargerThanTheWindowIsSentOnlyWhenNothingElseIsInFlight() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        String large = "x".repeat((int) cluster.limits.windowBytes());
        List<String> commands = List.of("a", large, "b");
        commands.forEach(command -> cluster.propose(leader, command));
        List<Long> sent = cluster.network.stream()
                .filter(message -> message instanceof RaftMessage.Append append
                        && !append.entries().isEmpty())
                .map(RaftMessage::to)
                .toList();
        assertEquals(2, sent.size(), "only the first command is under way, to each of the others");
        cluster.run(200); // This is too soon for any message to be treated as lost and resent.
        cluster.hosts.values().forEach(host -> assertEquals(commands, host.commands()));
    }

    @Test
    void nonVoterForgetsALeaderThatIsGone() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        ScriptedNode learner = cluster.add(9);
        learner.start();
        leader.step(new RaftEvent.ChangeMembers(
                1,
                ConfigurationChange.of(
                        new ConfigurationChange.Add(ScriptedRaftCluster.member(9, Member.VotingStatus.LEARNER)))));
        cluster.run(500);
        leader.step(new RaftEvent.ChangeMembers(2, ConfigurationChange.of(new ConfigurationChange.Remove(9))));
        cluster.run(500);
        assertEquals(leader.id, learner.runningRaft().leader());
        cluster.hosts.values().forEach(host -> cluster.cutOff.add(host.id));
        cluster.run(3000);
        assertEquals(0, learner.runningRaft().leader());
    }

    @Test
    void voterInContactWithALeaderGrantsNoVoteEvenAfterSeeingALaterTerm() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        ScriptedNode voter = cluster.host(leader.id == 1 ? 2 : 1);
        long later = leader.runningRaft().term() + 5;
        long third = 6 - leader.id - voter.id;
        voter.step(new RaftEvent.MessageReceived(
                new RaftMessage.PreVoteReply(third, voter.id, later, false, LogPosition.START)));
        assertEquals(later, voter.runningRaft().term());
        cluster.network.clear();
        voter.step(new RaftEvent.MessageReceived(new RaftMessage.RequestVote(
                third, voter.id, later + 1, voter.runningRaft().last(), false)));
        voter.step(new RaftEvent.MessageReceived(new RaftMessage.PreVote(
                third, voter.id, later + 1, voter.runningRaft().last())));
        assertTrue(
                cluster.network.stream()
                        .noneMatch(m -> (m instanceof RaftMessage.VoteReply reply && reply.granted())
                                || (m instanceof RaftMessage.PreVoteReply pre && pre.granted())),
                "the leader's lease may still rest on this voter: " + cluster.network);
    }

    @Test
    void followerRepliesInTheNewestStreamAfterAMessageOfAnOlderStream() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        ScriptedNode follower = cluster.host(leader.id == 1 ? 2 : 1);
        cluster.deliverAll();
        long term = leader.runningRaft().term();
        LogPosition last = follower.runningRaft().last();
        long commit = follower.runningRaft().commitIndex();
        for (long stream : new long[] {Long.MAX_VALUE, 1}) {
            cluster.network.clear();
            follower.step(new RaftEvent.MessageReceived(
                    new RaftMessage.Append(leader.id, follower.id, term, stream, 1, last, List.of(), commit)));
        }
        assertTrue(
                cluster.network.stream()
                        .anyMatch(m -> m instanceof RaftMessage.AppendReply reply && reply.stream() == Long.MAX_VALUE),
                "" + cluster.network);
    }

    @Test
    void voterInContactWithALeaderGrantsNoVoteInTheTermItJustAdopted() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        ScriptedNode voter = cluster.host(leader.id == 1 ? 2 : 1);
        long third = 6 - leader.id - voter.id;
        long next = leader.runningRaft().term() + 1;
        voter.step(new RaftEvent.MessageReceived(
                new RaftMessage.PreVoteReply(third, voter.id, next, false, LogPosition.START)));
        assertEquals(next, voter.runningRaft().term());
        cluster.network.clear();
        // A candidate of that term sent this request, and it was delayed until after this voter heard from the leader
        // again.
        RaftMessage.RequestVote late = new RaftMessage.RequestVote(
                third, voter.id, next, voter.runningRaft().last(), false);
        voter.step(new RaftEvent.MessageReceived(late));
        assertTrue(
                cluster.network.stream().noneMatch(m -> m instanceof RaftMessage.VoteReply reply && reply.granted()),
                "the leader's lease may still rest on this voter: " + cluster.network);
        cluster.now += ScriptedRaftCluster.SETTINGS.electionMinNanos();
        voter.step(new RaftEvent.MessageReceived(late));
        assertTrue(cluster.network.stream().anyMatch(m -> m instanceof RaftMessage.VoteReply reply && reply.granted()));
    }

    @Test
    void restartedVoterGrantsNoVoteForOneElectionTimeout() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3);
        cluster.host(2).hardState = new HardState(7, 0);
        cluster.start();
        ScriptedNode voter = cluster.host(2);
        RaftMessage.RequestVote late =
                new RaftMessage.RequestVote(3, 2, 7, voter.runningRaft().last(), false);
        voter.step(new RaftEvent.MessageReceived(late));
        assertTrue(cluster.network.stream()
                .noneMatch(m -> m instanceof RaftMessage.VoteReply reply && reply.granted()));
        cluster.now += ScriptedRaftCluster.SETTINGS.electionMinNanos();
        voter.step(new RaftEvent.MessageReceived(late));
        assertTrue(cluster.network.stream().anyMatch(m -> m instanceof RaftMessage.VoteReply reply && reply.granted()));
    }

    @Test
    void leaderWhoseDiskHangsIsReplaced() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        leader.slowDisk = true;
        cluster.propose(leader, "a");
        cluster.run(4000);
        assertFalse(leader.runningRaft().role() == Role.LEADER);
        assertTrue(cluster.hosts.values().stream().anyMatch(h -> h.runningRaft().role() == Role.LEADER));
    }

    @Test
    void secondLeadershipTransferSucceedsAfterTheFirstTimeoutNowWasLost() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        cluster.drop = message -> message instanceof RaftMessage.TimeoutNow;
        leader.step(new RaftEvent.TransferLeadership(0));
        cluster.run(1000);
        assertEquals(Role.LEADER, leader.runningRaft().role());
        cluster.drop = message -> false;
        leader.step(new RaftEvent.TransferLeadership(0));
        cluster.run(100);
        assertFalse(leader.runningRaft().role() == Role.LEADER);
    }

    /** A write that the new member completes meanwhile, such as that of the term, does not show that the logs match. */
    @Test
    void newMemberCatchesUpEvenIfItsAppendRejectionIsLost() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        ScriptedNode newcomer = cluster.add(4);
        newcomer.hardState = new HardState(0, 0);
        newcomer.start();
        boolean[] isLost = new boolean[1];
        cluster.drop = message -> {
            boolean isToBeLost =
                    !isLost[0] && message instanceof AppendReply reply && reply.from() == 4 && !reply.accepted();
            isLost[0] |= isToBeLost;
            return isToBeLost;
        };
        leader.step(new RaftEvent.ChangeMembers(
                1,
                ConfigurationChange.of(
                        new ConfigurationChange.Add(ScriptedRaftCluster.member(4, Member.VotingStatus.LEARNER)))));
        cluster.run(2_000);
        assertTrue(isLost[0]);
        assertEquals(leader.runningRaft().last(), newcomer.runningRaft().last());
    }
}
