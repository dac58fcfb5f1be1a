package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.HardState;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.consensus.CoreCluster.Host;
import dev.huck.raft.core.entry.Entries;
import dev.huck.raft.core.entry.Remnant;
import dev.huck.raft.core.message.Message;
import dev.huck.raft.core.message.Message.Append;
import dev.huck.raft.core.message.Message.Fetch;
import dev.huck.raft.core.message.Message.Fetched;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests that a node with damaged log entries still votes as if it had them, and restores them from other nodes. */
class LogRepairTest {
    private static final List<String> NAMES = List.of("a", "b", "c", "d", "e", "f", "g", "h");

    private final CoreCluster cluster = CoreCluster.of(3).start();

    private Host host(long id) {
        return cluster.host(id);
    }

    /** Commits eight commands on all nodes, then stops all nodes. Returns the index of the last entry. */
    private long fill() {
        Host leader = cluster.elect();
        for (String name : NAMES) {
            cluster.propose(leader, name);
            cluster.settle();
        }
        cluster.run(300);
        cluster.hosts.values().forEach(Host::crash);
        return host(1).disk.size();
    }

    private void assertAllIsThere() {
        cluster.run(2_000);
        cluster.commands().values().forEach(commands -> assertEquals(NAMES, commands));
        cluster.hosts.values().forEach(each -> assertFalse(each.up().isRepairing()));
    }

    @Test
    void logsThatAreDamagedInDifferentPlacesEverywhereAreWholeAgain() {
        long last = fill();
        host(1).damage(3L, 7L);
        host(2).damage(4L, last);
        host(3).damage(1L, 2L, 6L);
        cluster.start();
        cluster.elect();
        assertAllIsThere();
    }

    @Test
    void neighbouringEntriesThatAreDamagedOnDifferentNodesAreFetchedTooWhileTheThirdIsGone() {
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

    @Test
    void whoHasLostAnEntryThatNobodyElseHasElectsNobodyWhoLacksIt() {
        Host leader = cluster.elect();
        Host other = host(leader.id == 1 ? 2 : 1);
        Host away = host(6 - leader.id - other.id);
        cluster.cutOff.add(away.id);
        cluster.propose(leader, "a");
        cluster.run(300);
        assertEquals(List.of("a"), other.commands());
        leader.crash(); // The leader had the only other copy of the entry.
        other.damage(other.disk.get(other.disk.size() - 1).index());
        other.start();
        cluster.cutOff.clear();
        cluster.run(20_000);
        assertEquals(Role.FOLLOWER, other.up().role());
        assertFalse(away.up().role() == Role.LEADER, "elected without what was committed");
        leader.start();
        cluster.elect();
        cluster.run(1_000);
        cluster.commands().values().forEach(commands -> assertEquals(List.of("a"), commands));
    }

    @Test
    void itVotesForALogThatIsNotShorterThanItsOwnWas() {
        fill();
        host(1).damage(3L, 4L);
        cluster.drop = message -> message instanceof Fetched;
        host(1).start();
        host(2).start();
        cluster.run(5_000);
        assertEquals(Role.LEADER, host(2).up().role());
        assertEquals(NAMES, host(1).commands());
    }

    @Test
    void aNodeThatWasCutOffDoesNotLeadBeforeItHasAllAgain() {
        long last = fill();
        host(1).damage(3L);
        cluster.drop = message -> message instanceof Fetched;
        host(1).start();
        host(2).damage(3L);
        host(2).start();
        cluster.run(10_000);
        assertEquals(Role.FOLLOWER, host(1).up().role());
        assertEquals(Role.FOLLOWER, host(2).up().role());
        assertEquals(last, host(1).up().position().index(), "its log position for elections is unchanged");
        host(3).start();
        cluster.drop = message -> false;
        cluster.elect();
        assertAllIsThere();
    }

    @Test
    void entriesOfALogThatWentAnotherWayAreNotTakenForThoseThatWereLost() {
        Host leader = cluster.elect();
        Host other = host(leader.id == 1 ? 2 : 1);
        Host third = host(6 - leader.id - other.id);
        // The old leader's last entries are on no other node; the other nodes have different entries at those indexes.
        cluster.cutOff.add(leader.id);
        cluster.propose(leader, "lost");
        cluster.propose(leader, "alone");
        cluster.run(3_000);
        Host next = other.up().role() == Role.LEADER ? other : third;
        cluster.propose(next, "committed");
        cluster.run(300);
        long first = leader.disk.get(leader.disk.size() - 2).index();
        leader.damage(first);
        List<Message> answers = new ArrayList<>();
        cluster.drop = message -> message instanceof Append || (message instanceof Fetched && !answers.add(message));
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
                .mapToObj(id -> CoreCluster.member(id, Member.Part.VOTER))
                .toList();
    }

    private static LogEntry entry(long index, long term) {
        return new LogEntry(index, term, Entries.noop(index));
    }

    @Test
    void theRestOfTheOldLogIsNotPutBehindWhatAnotherLeaderHasSentInItsPlace() {
        CoreCluster others = CoreCluster.of(3);
        Host host = others.host(1);
        for (long index = 2; index <= 6; index++) {
            host.disk.add(entry(index, index < 4 ? 1 : 5));
        }
        host.hardState = new HardState(5, 0);
        host.damage(4L);
        host.start();
        others.deliver(new Append(
                2, 1, 6, 1, 1, new LogPosition(3, 1), List.of(entry(4, 4), entry(5, 4)), 0)); // The new leader then disappears.
        others.run(5_000);
        assertEquals(new LogPosition(5, 4), host.up().last());
        assertEquals(new LogPosition(5, 4), host.up().position(), "what was lost was never committed");
    }

    @Test
    void aConfigurationThatWasLostIsInForceOnlyUntilTheLogReachesItsPlace() {
        CoreCluster others = CoreCluster.of(3);
        Host host = others.host(1);
        List<Member> four = voters(4);
        host.disk.add(entry(2, 1));
        host.disk.add(entry(3, 1));
        host.disk.add(new LogEntry(
                4,
                1,
                Entries.configuration(4, new Configuration(4, four, CoreCluster.SETTINGS)))); // No other node has this configuration entry.
        host.damage(2L);
        host.start();
        host.slowDisk = true; // With a slow disk, the node can't yet record that the repair has ended.
        others.deliver(new Append(2, 1, 2, 1, 1, new LogPosition(1, 1), List.of(entry(2, 1), entry(3, 1)), 0));
        assertEquals(4, host.up().configuration().index(), "it may have been committed");
        others.deliver(new Append(2, 1, 2, 1, 1, new LogPosition(3, 1), List.of(entry(4, 2), entry(5, 2)), 0));
        assertTrue(host.up().isRepairing());
        assertEquals(1, host.up().configuration().index(), "another entry stands in its place");
    }

    @Test
    void aCrashInAGapInWhichTheTermChangesIsNoEnd() {
        for (long id = 1; id <= 2; id++) {
            Host host = cluster.host(id);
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
    void whenAllLostPowerTheBestLogThereIsLeadsAlthoughOneOnceEndedLater() {
        Host leader = cluster.elect();
        for (String name : NAMES) {
            cluster.propose(leader, name);
            cluster.settle();
        }
        cluster.run(300);
        long last = leader.up().last().index();
        Host longest = host(1);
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
            assertFalse(each.up().isRepairing());
        });
    }

    @Test
    void aLogThatOnlyASnapshotCanCompleteCountsAsLostWhenNobodyElseCouldBeElected() {
        long last = fill();
        host(1).damage(3L);
        host(2).losePower(0);
        Host behind = host(3);
        behind.disk.remove(behind.disk.size() - 1); // This node never had the last entry.
        for (Host host : List.of(host(2), behind)) {
            host.snapshot = new LogPosition(5, host.disk.get(4).term());
            host.snapshotConfiguration = new Configuration(1, voters(3), CoreCluster.SETTINGS);
            host.base = host.snapshot;
            host.disk.removeIf(entry -> entry.index() <= 5);
        }
        cluster.start();
        assertEquals(2, cluster.elect().id);
        assertTrue(host(2).up().commitIndex() > last);
    }

    @Test
    void aCrashWhileItMendsCostsNothing() {
        fill();
        host(1).damage(3L, 6L);
        host(2).damage(4L);
        host(1).start();
        host(2).start();
        cluster.drop = message -> message instanceof Message.PreVote
                || (message instanceof Fetched answer && answer.previous().index() == 5);
        cluster.run(1_500);
        assertEquals(
                new LogPosition(5, host(1).up().last().term()), host(1).up().last());
        Remnant left = host(1).remnant;
        host(1).crash();
        host(1).remnant = left;
        host(1).start();
        cluster.drop = message -> false;
        cluster.elect();
        host(3).start();
        assertAllIsThere();
    }

    @Test
    void nobodyIsAskedWhileThereIsALeader() {
        fill();
        host(2).start();
        host(3).start();
        Host leader = cluster.elect();
        host(1).damage(3L);
        List<Message> asked = new ArrayList<>();
        cluster.drop = message -> message instanceof Fetch && !asked.add(message);
        host(1).start();
        cluster.run(50);
        asked.clear();
        cluster.run(1_000);
        assertEquals(List.of(), asked);
        assertEquals(leader.up().last(), host(1).up().last());
        assertEquals(NAMES, host(1).commands());
    }

    @Test
    void aNodeThatIsAloneLeadsAgainOnceItHasPutBackWhatASnapshotDoesNotCover() {
        CoreCluster alone = CoreCluster.of(1).start();
        Host host = alone.elect();
        for (String name : NAMES) {
            alone.propose(host, name);
        }
        host.snapshot = new LogPosition(5, host.up().termAt(5));
        host.snapshotConfiguration = host.up().configuration();
        host.damage(3L);
        host.disk.clear();
        host.base = host.snapshot;
        host.whole.removeIf(entry -> entry.index() <= 5);
        Remnant left = new Remnant(host.snapshot, host.remnant.last());
        host.whole.forEach(left::add);
        host.remnant = left;
        host.start();
        assertEquals(Role.FOLLOWER, host.up().role());
        alone.elect();
        assertEquals(
                NAMES.size() - 3,
                host.commands().stream().filter(NAMES::contains).skip(3).count());
    }
}
