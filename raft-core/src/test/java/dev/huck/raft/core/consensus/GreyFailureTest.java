package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Role;
import dev.huck.raft.core.cluster.Rejection;
import dev.huck.raft.core.consensus.CoreCluster.Host;
import dev.huck.raft.core.message.Message;
import dev.huck.raft.core.message.Message.TimeoutNow;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests grey failures: nodes that are running and answer messages, but whose disk or state machine makes no progress.
 */
class GreyFailureTest {
    /** Three times the maximum election timeout, in milliseconds. */
    private static final long SOON = 3 * CoreCluster.SETTINGS.electionMaxNanos() / CoreCluster.MILLIS;

    private final CoreCluster cluster = CoreCluster.of(3).start();
    private final Host first = cluster.elect();

    /** Returns the leader with the highest term. */
    private Host leader() {
        Host best = first;
        for (Host host : cluster.hosts.values()) {
            if (host.up().role() == Role.LEADER
                    && (best.up().role() != Role.LEADER
                            || host.up().term() > best.up().term())) {
                best = host;
            }
        }
        assertEquals(Role.LEADER, best.up().role());
        return best;
    }

    @Test
    void leaderWhoseMachineStandsStillHandsOver() {
        first.stuckMachine = true;
        cluster.propose(first, "set");
        cluster.run(SOON);
        assertNotEquals(first.id, leader().id);
        assertTrue(leader().commands().contains("set"));
    }

    @Test
    void leaderWhoseMachineStandsStillGoesSilentWhenNobodyTakesOver() {
        cluster.drop = message -> message instanceof TimeoutNow;
        first.stuckMachine = true;
        cluster.propose(first, "set");
        cluster.run(2 * SOON);
        assertNotEquals(first.id, leader().id);
    }

    @Test
    void commandThatIsSlowOnEveryNodeChangesNoLeader() {
        cluster.hosts.values().forEach(host -> host.stuckMachine = true);
        long term = first.up().term();
        cluster.propose(first, "set");
        cluster.run(10 * SOON);
        long index = first.up().commitIndex();
        cluster.host(first.id == 1 ? 2 : 1).step(new Event.Applied(index));
        cluster.run(SOON / 6); // The nodes don't all finish the command at the same moment.
        first.step(new Event.Applied(index));
        cluster.run(SOON);
        assertEquals(first.id, leader().id);
        assertEquals(term, first.up().term());
    }

    @Test
    void leaderWhoseMachineStandsStillHandsOverToOneThatGoesOn() {
        Host stuck = cluster.host(first.id == 1 ? 2 : 1); // Judging by its log alone, this node would be the first choice.
        first.stuckMachine = true;
        stuck.stuckMachine = true;
        cluster.propose(first, "set");
        cluster.run(SOON);
        assertEquals(6 - first.id - stuck.id, leader().id);
        assertEquals(0, leaderships(stuck));
    }

    @Test
    void leaderWhoseMachineStandsStillLeadsOnIfTheOneThatWasAheadHasGone() {
        Host ahead = cluster.host(first.id == 1 ? 2 : 1);
        cluster.hosts.values().forEach(host -> host.stuckMachine = host.id != ahead.id);
        long term = first.up().term();
        cluster.propose(first, "set");
        cluster.run(300);
        cluster.cutOff.add(ahead.id);
        cluster.run(3 * SOON);
        assertEquals(first.id, leader().id);
        assertEquals(term, first.up().term());
    }

    @Test
    void inProtocolOneALeaderWhoseMachineStandsStillHandsOverToTheLongestLog() {
        cluster.run(300); // The nodes have reported their applied indexes so far, and stop doing so from here on.
        cluster.hosts.values().forEach(host -> host.up().protocolMax(1));
        Host lagging = cluster.host(first.id == 1 ? 2 : 1);
        lagging.slowDisk = true;
        first.stuckMachine = true;
        cluster.propose(first, "set");
        cluster.run(SOON / 2);
        assertEquals(6 - first.id - lagging.id, leader().id);
    }

    @Test
    void leaderWhoseDiskHangsHandsOverOrGoesSilent() {
        first.slowDisk = true;
        cluster.propose(first, "set");
        cluster.run(SOON);
        assertNotEquals(first.id, leader().id);
    }

    /**
     * The event loop reports a stalled disk to the core, because the disk may hang while the log has nothing to write.
     */
    @Test
    void leaderWhoseDiskAnswersNothingGoesSilent() {
        first.step(new Event.DiskStalled());
        assertEquals(Role.FOLLOWER, first.up().role());
    }

    /** At the assumed minimum of eight megabytes a second, a command of 100 MB takes twelve seconds. */
    @Test
    void leaderWhoseDiskWritesALargeCommandLeadsOnForAsLongAsThatMayTake() {
        first.slowDisk = true;
        first.step(new Event.Propose(1, List.of(Command.of("set", new byte[100_000_000])), cluster.now, 1));
        cluster.run(12_000);
        assertEquals(first.id, leader().id);
        first.write();
        cluster.run(1_000);
        assertEquals(first.id, leader().id);
        first.step(new Event.Propose(2, List.of(Command.of("set", new byte[100_000_000])), cluster.now, 1));
        cluster.run(12_500 + SOON);
        assertNotEquals(first.id, leader().id);
    }

    /** Otherwise several copies of the command would be in flight, and each would take just as long. */
    @Test
    void largeCommandIsNotSentAgainWhileItMayBeOnItsWay() {
        int[] sent = {0};
        cluster.drop = message -> {
            boolean large = message instanceof Message.Append append
                    && !append.entries().isEmpty();
            sent[0] += large ? 1 : 0;
            return large;
        };
        first.step(new Event.Propose(1, List.of(Command.of("set", new byte[100_000_000])), cluster.now, 1));
        cluster.run(12_000);
        assertEquals(2, sent[0]);
        cluster.run(1_500);
        assertEquals(4, sent[0]);
    }

    /** A process that allocates memory for a large command, or collects its garbage, answers no messages meanwhile. */
    @Test
    void nodesWaitLongerForALeaderThatTakesInALargeCommandWithThem() {
        cluster.hosts.values().forEach(host -> host.stuckMachine = true);
        first.step(new Event.Propose(1, List.of(Command.of("set", new byte[100_000_000])), cluster.now, 1));
        cluster.run(100);
        long term = first.up().term();
        standStill(first);
        cluster.run(2_000);
        goOn(first);
        cluster.run(SOON);
        assertEquals(first.id, leader().id);
        assertEquals(term, first.up().term());
        standStill(first);
        cluster.run(SOON + 1_500);
        assertNotEquals(first.id, leader().id, "it may be gone for good");
    }

    @Test
    void largeCommandThatIsAppliedExcusesNobodyAnyMore() {
        first.step(new Event.Propose(1, List.of(Command.of("set", new byte[100_000_000])), cluster.now, 1));
        cluster.run(SOON);
        standStill(first);
        cluster.run(1_500);
        assertNotEquals(first.id, leader().id);
    }

    @Test
    void nodesThatAllStoodStillHearEachOtherBeforeTheyGiveTheLeaderUp() {
        long term = first.up().term();
        cluster.frozen.addAll(cluster.hosts.keySet());
        cluster.run(SOON);
        cluster.frozen.removeIf(host -> host != first.id);
        cluster.run(50);
        cluster.frozen.clear();
        cluster.run(SOON);
        assertEquals(first.id, leader().id);
        assertEquals(term, leader().up().term());
    }

    private void standStill(Host host) {
        cluster.frozen.add(host.id);
        cluster.cutOff.add(host.id);
    }

    private void goOn(Host host) {
        cluster.frozen.remove(host.id);
        cluster.cutOff.remove(host.id);
    }

    private static long leaderships(Host host) {
        return host.seen(Effect.RoleChanged.class).stream()
                .filter(changed -> changed.role() == Role.LEADER)
                .count();
    }

    @Test
    void leadershipIsNotHandedToOneWhoseMachineIsSuspectToo() {
        Host suspect = cluster.host(first.id == 1 ? 2 : 1); // This node would otherwise be the first choice.
        suspect.step(new Event.MachineDistrusted());
        first.step(new Event.MachineDistrusted());
        cluster.run(SOON);
        assertEquals(6 - first.id - suspect.id, leader().id);
        assertEquals(0, leaderships(suspect));
    }

    @Test
    void thoseWhoseMachinesAreAllSuspectDoNotHandOverInCircles() {
        cluster.hosts.values().forEach(host -> host.step(new Event.MachineDistrusted()));
        long before = first.up().term();
        cluster.run(10 * SOON);
        long shortest = CoreCluster.SETTINGS.electionMinNanos() / CoreCluster.MILLIS;
        for (Host host : cluster.hosts.values()) {
            long terms = host.up().term() - before;
            assertTrue(terms <= 10 * SOON / shortest, terms + " terms, some shorter than an election timeout");
        }
        Host rebuilt = cluster.host(first.id == 1 ? 2 : 1);
        rebuilt.step(new Event.MachineRestarted(0, 0));
        cluster.run(3 * SOON);
        assertEquals(rebuilt.id, leader().id);
        long term = rebuilt.up().term();
        cluster.run(10 * SOON);
        assertEquals(rebuilt.id, leader().id);
        assertEquals(term, rebuilt.up().term());
    }

    @Test
    void leaderWhoseMachineIsSuspectGoesSilentWhenNobodyTakesOver() {
        cluster.drop = message -> message instanceof TimeoutNow;
        first.step(new Event.MachineDistrusted());
        cluster.run(2 * SOON);
        assertNotEquals(first.id, leader().id);
    }

    @Test
    void whoIsElectedWithASuspectMachineTakesNothingOn() {
        Host suspect = cluster.host(first.id == 1 ? 2 : 1);
        suspect.step(new Event.MachineDistrusted());
        first.crash();
        cluster.drop = message -> message instanceof Message.PreVote && message.from() != suspect.id;
        while (suspect.up().role() != Role.LEADER) {
            if (cluster.network.isEmpty()) {
                cluster.tick();
            } else {
                cluster.deliver(cluster.network.removeFirst());
            }
        }
        cluster.propose(suspect, "set");
        assertEquals(
                Rejection.TRANSFERRING,
                suspect.seen(Effect.Rejected.class).get(0).reason());
    }

    @Test
    void whoDeclinedMayBeAskedAgainWhenItsMachineIsRebuilt() {
        Host suspect = cluster.host(first.id == 1 ? 2 : 1);
        suspect.step(new Event.MachineDistrusted());
        first.step(new Event.Transfer());
        cluster.run(700);
        assertEquals(first.id, leader().id, "a leader with a healthy state machine keeps leading");
        suspect.step(new Event.MachineRestarted(0, 0));
        cluster.cutOff.add(6 - first.id - suspect.id);
        cluster.run(700);
        first.step(new Event.Transfer());
        cluster.settle();
        assertEquals(1, leaderships(suspect));
    }

    @Test
    void voterThatIsAloneLeadsWhateverItsMachineIs() {
        CoreCluster one = CoreCluster.of(1).start();
        one.host(1).step(new Event.MachineDistrusted());
        one.run(SOON);
        assertEquals(Role.LEADER, one.host(1).up().role());
    }

    @Test
    void idleMachineIsNotAStalledOne() {
        cluster.run(10 * SOON);
        assertEquals(first.id, leader().id);
        cluster.propose(first, "set");
        cluster.run(10 * SOON);
        assertEquals(first.id, leader().id);
    }

    @Test
    void machineThatIsSlowButGoesOnKeepsItsLeader() {
        first.stuckMachine = true;
        cluster.propose(first, "set");
        cluster.propose(first, "set");
        cluster.propose(first, "set");
        long from = first.up().appliedIndex();
        for (int i = 1; i <= 3; i++) {
            cluster.run(SOON / 4);
            first.step(new Event.Applied(from + i));
        }
        cluster.run(SOON);
        assertEquals(first.id, leader().id);
    }

    @Test
    void followersThatStandStillSlowNobodyDown() {
        Host slow = cluster.host(first.id == 1 ? 2 : 1);
        slow.slowDisk = true;
        slow.stuckMachine = true;
        long before = cluster.now;
        for (int i = 0; i < 100; i++) {
            cluster.propose(first, "set" + i);
            cluster.settle();
        }
        assertEquals(before, cluster.now);
        assertEquals(100, first.commands().size());
        cluster.run(3 * SOON);
        assertEquals(first.id, leader().id);
        assertEquals(List.of(), slow.commands());
    }

    @Test
    void commandThatIsSlowOnEveryNodeDoesNotLeaveThemWithoutALeaderAfterwards() {
        cluster.hosts.values().forEach(host -> host.stuckMachine = true);
        cluster.propose(first, "set");
        cluster.run(2 * SOON);
        cluster.hosts.values().forEach(host -> {
            host.stuckMachine = false;
            host.step(new Event.Applied(host.up().commitIndex()));
        });
        Host now = cluster.elect();
        cluster.propose(now, "get");
        cluster.run(SOON);
        assertEquals(now.up().commitIndex(), now.up().appliedIndex());
    }
}
