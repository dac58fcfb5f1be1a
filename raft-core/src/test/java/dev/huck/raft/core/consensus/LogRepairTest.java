package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.ScriptedRaftCluster.ScriptedNode;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.entry.SalvagedTail;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.message.RaftMessage.Append;
import dev.huck.runtime.message.RaftMessage.FetchEntries;
import dev.huck.runtime.message.RaftMessage.FetchEntriesReply;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests that a node with damaged log entries still votes as if it had them, and restores them from other nodes. */
class LogRepairTest {
    private static final List<String> NAMES = List.of("a", "b", "c", "d", "e", "f", "g", "h");

    private final ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();

    private ScriptedNode host(long id) {
        return cluster.host(id);
    }

    /** Commits eight commands on all nodes, then stops all nodes. Returns the index of the last entry. */
    private long fill() {
        ScriptedNode leader = cluster.elect();
        for (String name : NAMES) {
            cluster.propose(leader, name);
            cluster.deliverAll();
        }
        cluster.run(300);
        cluster.hosts.values().forEach(ScriptedNode::crash);
        return host(1).disk.size();
    }

    private void assertAllCommandsRestored() {
        cluster.run(2_000);
        cluster.commands().values().forEach(commands -> assertEquals(NAMES, commands));
        cluster.hosts.values().forEach(each -> assertFalse(each.runningRaft().isRepairing()));
    }

    @Test
    void logsDamagedInDifferentPlacesOnEveryNodeAreRepaired() {
        long last = fill();
        host(1).damage(3L, 7L);
        host(2).damage(4L, last);
        host(3).damage(1L, 2L, 6L);
        cluster.start();
        cluster.elect();
        assertAllCommandsRestored();
    }

    @Test
    void twoNodesRepairAdjacentDamagedEntriesFromEachOtherWhileTheThirdIsDown() {
        fill();
        host(1).damage(5L);
        host(2).damage(6L);
        host(1).start();
        host(2).start();
        cluster.elect();
        cluster.run(1_000);
        assertEquals(NAMES, host(1).commands());
        assertEquals(NAMES, host(2).commands());
    }

    /** Node 1 can't tell the term of its lost entry, so only a later entry shows that both logs are the same. */
    @Test
    void twoNodesRepairAdjacentDamagedEntriesWhereATermBegins() {
        cluster.hosts.values().forEach(ScriptedNode::crash);
        for (long id = 1; id <= 2; id++) {
            host(id).hardState = new HardState(5, 0);
            for (long index = 2; index <= 9; index++) {
                host(id).disk.add(entry(index, index < 6 ? 1 : 5));
            }
        }
        host(1).damage(5L);
        host(2).damage(6L);
        host(1).start();
        host(2).start();
        cluster.run(10_000);
        for (long id = 1; id <= 2; id++) {
            assertFalse(host(id).runningRaft().isRepairing());
            assertEquals(5, host(id).runningRaft().termAt(9));
        }
    }

    @Test
    void nodeThatLostAnEntryDoesNotVoteForACandidateThatLacksIt() {
        ScriptedNode leader = cluster.elect();
        ScriptedNode other = host(leader.id == 1 ? 2 : 1);
        ScriptedNode away = host(6 - leader.id - other.id);
        cluster.cutOff.add(away.id);
        cluster.propose(leader, "a");
        cluster.run(300);
        assertEquals(List.of("a"), other.commands());
        leader.crash(); // The leader had the only other copy of the entry.
        other.damage(other.disk.get(other.disk.size() - 1).index());
        other.start();
        cluster.cutOff.clear();
        cluster.run(20_000);
        assertEquals(Role.FOLLOWER, other.runningRaft().role());
        assertFalse(away.runningRaft().role() == Role.LEADER, "elected without what was committed");
        leader.start();
        cluster.elect();
        cluster.run(1_000);
        cluster.commands().values().forEach(commands -> assertEquals(List.of("a"), commands));
    }

    @Test
    void repairingNodeVotesForALogAtLeastAsLongAsItsOwnWasBeforeTheDamage() {
        fill();
        host(1).damage(3L, 4L);
        cluster.drop = message -> message instanceof FetchEntriesReply;
        host(1).start();
        host(2).start();
        cluster.run(5_000);
        assertEquals(Role.LEADER, host(2).runningRaft().role());
        assertEquals(NAMES, host(1).commands());
    }

    @Test
    void nodeWithATruncatedLogDoesNotLeadBeforeTheLogIsRepaired() {
        long last = fill();
        host(1).damage(3L);
        cluster.drop = message -> message instanceof FetchEntriesReply;
        host(1).start();
        host(2).damage(3L);
        host(2).start();
        cluster.run(10_000);
        assertEquals(Role.FOLLOWER, host(1).runningRaft().role());
        assertEquals(Role.FOLLOWER, host(2).runningRaft().role());
        assertEquals(last, host(1).runningRaft().position().index(), "its log position for elections is unchanged");
        host(3).start();
        cluster.drop = message -> false;
        cluster.elect();
        assertAllCommandsRestored();
    }

    @Test
    void entriesFromADivergedLogAreNotAcceptedAsTheLostEntries() {
        ScriptedNode leader = cluster.elect();
        ScriptedNode other = host(leader.id == 1 ? 2 : 1);
        ScriptedNode third = host(6 - leader.id - other.id);
        // The old leader's last entries are on no other node; the other nodes have different entries at those indexes.
        cluster.cutOff.add(leader.id);
        cluster.propose(leader, "lost");
        cluster.propose(leader, "alone");
        cluster.run(3_000);
        ScriptedNode next = other.runningRaft().role() == Role.LEADER ? other : third;
        cluster.propose(next, "committed");
        cluster.run(300);
        long first = leader.disk.get(leader.disk.size() - 2).index();
        leader.damage(first);
        List<RaftMessage> answers = new ArrayList<>();
        cluster.drop =
                message -> message instanceof Append || (message instanceof FetchEntriesReply && !answers.add(message));
        cluster.cutOff.clear();
        next.crash();
        leader.start();
        cluster.run(500);
        assertFalse(answers.isEmpty());
        assertTrue(leader.disk.stream().allMatch(entry -> entry.index() < first), "taken from another history");
        cluster.drop = message -> false;
        next.start();
        cluster.elect();
        cluster.run(1_000);
        cluster.commands().values().forEach(commands -> assertEquals(List.of("committed"), commands));
    }

    private static List<Member> voters(int count) {
        return LongStream.rangeClosed(1, count)
                .mapToObj(id -> ScriptedRaftCluster.member(id, Member.VotingStatus.VOTER))
                .toList();
    }

    private static LogEntry entry(long index, long term) {
        return new LogEntry(index, term, LogEntryCodec.noop(index));
    }

    @Test
    void salvagedEntriesAreNotAppendedAfterConflictingEntriesFromANewLeader() {
        ScriptedRaftCluster others = ScriptedRaftCluster.of(3);
        ScriptedNode host = others.host(1);
        for (long index = 2; index <= 6; index++) {
            host.disk.add(entry(index, index < 4 ? 1 : 5));
        }
        host.hardState = new HardState(5, 0);
        host.damage(4L);
        host.start();
        others.deliver(new Append(
                2,
                1,
                6,
                1,
                1,
                new LogPosition(3, 1),
                List.of(entry(4, 4), entry(5, 4)),
                0)); // The new leader then disappears.
        others.run(5_000);
        assertEquals(new LogPosition(5, 4), host.runningRaft().last());
        assertEquals(new LogPosition(5, 4), host.runningRaft().position(), "what was lost was never committed");
    }

    @Test
    void salvagedConfigurationAppliesOnlyUntilTheLogReachesItsIndex() {
        ScriptedRaftCluster others = ScriptedRaftCluster.of(3);
        ScriptedNode host = others.host(1);
        List<Member> four = voters(4);
        host.disk.add(entry(2, 1));
        host.disk.add(entry(3, 1));
        host.disk.add(new LogEntry(
                4,
                1,
                LogEntryCodec.configuration(
                        4,
                        new Configuration(
                                4,
                                four,
                                ScriptedRaftCluster.SETTINGS)))); // No other node has this configuration entry.
        host.damage(2L);
        host.start();
        host.slowDisk = true; // With a slow disk, the node can't yet record that the repair has ended.
        others.deliver(new Append(2, 1, 2, 1, 1, new LogPosition(1, 1), List.of(entry(2, 1), entry(3, 1)), 0));
        assertEquals(4, host.runningRaft().configuration().index(), "it may have been committed");
        others.deliver(new Append(2, 1, 2, 1, 1, new LogPosition(3, 1), List.of(entry(4, 2), entry(5, 2)), 0));
        assertTrue(host.runningRaft().isRepairing());
        assertEquals(1, host.runningRaft().configuration().index(), "another entry stands in its place");
    }

    @Test
    void repairResumesAfterACrashInsideAGapThatSpansTwoTerms() {
        for (long id = 1; id <= 2; id++) {
            ScriptedNode host = cluster.host(id);
            host.crash();
            host.hardState = new HardState(5, 0);
            for (long index = 2; index <= 9; index++) {
                host.disk.add(entry(index, index < 6 ? 1 : 5));
            }
        }
        host(3).crash();
        host(1).damage(4L, 5L, 6L, 7L);
        // Part of the gap was filled by a leader that is gone, so the node can't tell whether these entries match its
        // old log.
        host(1).disk.add(entry(4, 1));
        host(1).disk.add(entry(5, 1));
        host(2).damage(9L);
        host(1).start();
        host(2).start();
        cluster.elect();
        assertEquals(9, host(1).disk.stream().filter(e -> e.index() < 10).count());
    }

    @Test
    void afterAllNodesLosePowerTheBestRemainingLogLeadsDespiteALostEntry() {
        ScriptedNode leader = cluster.elect();
        for (String name : NAMES) {
            cluster.propose(leader, name);
            cluster.deliverAll();
        }
        cluster.run(300);
        long last = leader.runningRaft().last().index();
        ScriptedNode longest = host(1);
        for (long id = 2; id <= 3; id++) {
            host(id).losePower(3);
        }
        longest.losePower(0);
        longest.damage(last - 1); // No other node has this entry any more.
        cluster.start();
        cluster.elect();
        cluster.run(2_000);
        List<String> left = NAMES.subList(0, NAMES.size() - 2);
        cluster.hosts.values().forEach(each -> {
            assertEquals(left, each.commands());
            assertFalse(each.runningRaft().isRepairing());
        });
    }

    @Test
    void logThatOnlyASnapshotCanRepairCountsAsLostIfNoLeaderCouldBeElectedOtherwise() {
        long last = fill();
        host(1).damage(3L);
        host(2).losePower(0);
        ScriptedNode behind = host(3);
        behind.disk.remove(behind.disk.size() - 1); // This node never had the last entry.
        for (ScriptedNode host : List.of(host(2), behind)) {
            host.snapshot = new LogPosition(5, host.disk.get(4).term());
            host.snapshotConfiguration = new Configuration(1, voters(3), ScriptedRaftCluster.SETTINGS);
            host.base = host.snapshot;
            host.disk.removeIf(entry -> entry.index() <= 5);
        }
        cluster.start();
        assertEquals(2, cluster.elect().id);
        assertTrue(host(2).runningRaft().commitIndex() > last);
    }

    @Test
    void crashDuringLogRepairLosesNoEntries() {
        fill();
        host(1).damage(3L, 6L);
        host(2).damage(4L);
        host(1).start();
        host(2).start();
        cluster.drop = message -> message instanceof RaftMessage.PreVote
                || (message instanceof FetchEntriesReply answer
                        && answer.previous().index() == 5);
        cluster.run(1_500);
        assertEquals(
                new LogPosition(5, host(1).runningRaft().last().term()),
                host(1).runningRaft().last());
        SalvagedTail left = host(1).salvagedTail;
        host(1).crash();
        host(1).salvagedTail = left;
        host(1).start();
        cluster.drop = message -> false;
        cluster.elect();
        host(3).start();
        assertAllCommandsRestored();
    }

    @Test
    void repairingNodeFetchesNoEntriesWhileThereIsALeader() {
        fill();
        host(2).start();
        host(3).start();
        ScriptedNode leader = cluster.elect();
        host(1).damage(3L);
        List<RaftMessage> asked = new ArrayList<>();
        cluster.drop = message -> message instanceof FetchEntries && !asked.add(message);
        host(1).start();
        cluster.run(50);
        asked.clear();
        cluster.run(1_000);
        assertEquals(List.of(), asked);
        assertEquals(leader.runningRaft().last(), host(1).runningRaft().last());
        assertEquals(NAMES, host(1).commands());
    }

    @Test
    void soleVoterLeadsAgainAfterRestoringTheSalvagedEntriesBeyondItsSnapshot() {
        ScriptedRaftCluster alone = ScriptedRaftCluster.of(1).start();
        ScriptedNode host = alone.elect();
        for (String name : NAMES) {
            alone.propose(host, name);
        }
        host.snapshot = new LogPosition(5, host.runningRaft().termAt(5));
        host.snapshotConfiguration = host.runningRaft().configuration();
        host.damage(3L);
        host.disk.clear();
        host.base = host.snapshot;
        host.salvagedEntries.removeIf(entry -> entry.index() <= 5);
        SalvagedTail left = new SalvagedTail(host.snapshot, host.salvagedTail.last());
        host.salvagedEntries.forEach(left::add);
        host.salvagedTail = left;
        host.start();
        assertEquals(Role.FOLLOWER, host.runningRaft().role());
        alone.elect();
        assertEquals(
                NAMES.size() - 3,
                host.commands().stream().filter(NAMES::contains).skip(3).count());
    }
}
