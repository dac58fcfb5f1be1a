package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.consensus.ScriptedRaftCluster.ScriptedNode;
import dev.huck.runtime.cluster.RejectionReason;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.message.RaftMessage.TimeoutNow;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests grey failures: nodes that are running and answer messages, but whose disk or state machine makes no progress.
 */
class GreyFailureTest {
    /** Three times the maximum election timeout, in milliseconds. */
    private static final long THREE_TIMEOUTS_MILLIS =
            3 * ScriptedRaftCluster.SETTINGS.electionMaxNanos() / ScriptedRaftCluster.MILLIS;

    private final ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
    private final ScriptedNode first = cluster.elect();

    /** Returns the leader with the highest term. */
    private ScriptedNode leader() {
        ScriptedNode best = first;
        for (ScriptedNode host : cluster.hosts.values()) {
            if (host.runningRaft().role() == Role.LEADER
                    && (best.runningRaft().role() != Role.LEADER
                            || host.runningRaft().term() > best.runningRaft().term())) {
                best = host;
            }
        }
        assertEquals(Role.LEADER, best.runningRaft().role());
        return best;
    }

    @Test
    void leaderWithAStalledStateMachineTransfersLeadership() {
        first.stuckMachine = true;
        cluster.propose(first, "set");
        cluster.run(THREE_TIMEOUTS_MILLIS);
        assertNotEquals(first.id, leader().id);
        assertTrue(leader().commands().contains("set"));
    }

    @Test
    void leaderWithAStalledStateMachineStepsDownIfNoNodeTakesOver() {
        cluster.drop = message -> message instanceof TimeoutNow;
        first.stuckMachine = true;
        cluster.propose(first, "set");
        cluster.run(2 * THREE_TIMEOUTS_MILLIS);
        assertNotEquals(first.id, leader().id);
    }

    @Test
    void commandThatIsSlowOnEveryNodeDoesNotChangeTheLeader() {
        cluster.hosts.values().forEach(host -> host.stuckMachine = true);
        long term = first.runningRaft().term();
        cluster.propose(first, "set");
        cluster.run(10 * THREE_TIMEOUTS_MILLIS);
        long index = first.runningRaft().commitIndex();
        cluster.host(first.id == 1 ? 2 : 1).step(new RaftEvent.Applied(index));
        cluster.run(THREE_TIMEOUTS_MILLIS / 6); // The nodes don't all finish the command at the same moment.
        first.step(new RaftEvent.Applied(index));
        cluster.run(THREE_TIMEOUTS_MILLIS);
        assertEquals(first.id, leader().id);
        assertEquals(term, first.runningRaft().term());
    }

    @Test
    void stalledLeaderTransfersLeadershipToANodeWhoseStateMachineProgresses() {
        // Judging by its log alone, this node would be the first choice.
        ScriptedNode stuck = cluster.host(first.id == 1 ? 2 : 1);
        first.stuckMachine = true;
        stuck.stuckMachine = true;
        cluster.propose(first, "set");
        cluster.run(THREE_TIMEOUTS_MILLIS);
        assertEquals(6 - first.id - stuck.id, leader().id);
        assertEquals(0, leaderships(stuck));
    }

    @Test
    void stalledLeaderKeepsLeadingIfTheNodeThatWasAheadIsGone() {
        ScriptedNode ahead = cluster.host(first.id == 1 ? 2 : 1);
        cluster.hosts.values().forEach(host -> host.stuckMachine = host.id != ahead.id);
        long term = first.runningRaft().term();
        cluster.propose(first, "set");
        cluster.run(300);
        cluster.cutOff.add(ahead.id);
        cluster.run(3 * THREE_TIMEOUTS_MILLIS);
        assertEquals(first.id, leader().id);
        assertEquals(term, first.runningRaft().term());
    }

    @Test
    void leaderWhoseDiskHangsLosesLeadership() {
        first.slowDisk = true;
        cluster.propose(first, "set");
        cluster.run(THREE_TIMEOUTS_MILLIS);
        assertNotEquals(first.id, leader().id);
    }

    /**
     * The event loop reports a stalled disk to the core, because the disk may hang while the log has nothing to write.
     */
    @Test
    void leaderStepsDownWhenItsDiskIsReportedAsStalled() {
        first.step(new RaftEvent.DiskStalled());
        assertEquals(Role.FOLLOWER, first.runningRaft().role());
    }

    /** At the assumed minimum of eight megabytes a second, a command of 8 MB takes one second. */
    @Test
    void leaderGetsALongerDiskTimeoutWhileWritingALargeCommand() {
        first.slowDisk = true;
        cluster.proposeBytes(first, 8_000_000);
        cluster.run(2_100);
        assertEquals(first.id, leader().id);
        first.write();
        cluster.run(1_000);
        assertEquals(first.id, leader().id);
        cluster.proposeBytes(first, 8_000_000);
        cluster.run(1_000 + THREE_TIMEOUTS_MILLIS);
        assertNotEquals(first.id, leader().id);
    }

    /** Otherwise several copies of the command would be in flight, and each would take just as long. */
    @Test
    void largeCommandIsNotResentWhileItMayStillBeInTransit() {
        int[] sent = {0};
        cluster.drop = message -> {
            boolean large = message instanceof RaftMessage.Append append
                    && !append.entries().isEmpty();
            sent[0] += large ? 1 : 0;
            return large;
        };
        cluster.proposeBytes(first, 8_000_000);
        cluster.run(1_250);
        assertEquals(2, sent[0]);
        cluster.run(200);
        assertEquals(4, sent[0]);
    }

    /** A process that allocates memory for a large command, or collects its garbage, answers no messages meanwhile. */
    @Test
    void followersWaitLongerForTheLeaderWhileALargeCommandIsUnapplied() {
        cluster.hosts.values().forEach(host -> host.stuckMachine = true);
        cluster.proposeBytes(first, 56_000_000); // The grace period is 875 ms.
        cluster.run(100);
        long term = first.runningRaft().term();
        pause(first);
        cluster.run(1_300);
        resume(first);
        cluster.run(THREE_TIMEOUTS_MILLIS);
        assertEquals(first.id, leader().id);
        assertEquals(term, first.runningRaft().term());
        pause(first);
        cluster.run(THREE_TIMEOUTS_MILLIS + 1_500);
        assertNotEquals(first.id, leader().id, "it may be gone for good");
    }

    @Test
    void electionTimeoutIsNormalAgainOnceTheLargeCommandIsApplied() {
        cluster.proposeBytes(first, 56_000_000); // The grace period is 875 ms.
        cluster.run(THREE_TIMEOUTS_MILLIS);
        pause(first);
        cluster.run(1_300);
        assertNotEquals(first.id, leader().id);
    }

    @Test
    void leaderSurvivesAPauseOfAllNodes() {
        long term = first.runningRaft().term();
        cluster.frozen.addAll(cluster.hosts.keySet());
        cluster.run(THREE_TIMEOUTS_MILLIS);
        cluster.frozen.removeIf(host -> host != first.id);
        cluster.run(50);
        cluster.frozen.clear();
        cluster.run(THREE_TIMEOUTS_MILLIS);
        assertEquals(first.id, leader().id);
        assertEquals(term, leader().runningRaft().term());
    }

    private void pause(ScriptedNode host) {
        cluster.frozen.add(host.id);
        cluster.cutOff.add(host.id);
    }

    private void resume(ScriptedNode host) {
        cluster.frozen.remove(host.id);
        cluster.cutOff.remove(host.id);
    }

    private static long leaderships(ScriptedNode host) {
        return host.effectsOfType(RaftEffect.RoleChanged.class).stream()
                .filter(changed -> changed.role() == Role.LEADER)
                .count();
    }

    @Test
    void leadershipIsNotTransferredToANodeWithASuspectStateMachine() {
        ScriptedNode suspect = cluster.host(first.id == 1 ? 2 : 1); // This node would otherwise be the first choice.
        suspect.step(new RaftEvent.StateMachineSuspect());
        first.step(new RaftEvent.StateMachineSuspect());
        cluster.run(THREE_TIMEOUTS_MILLIS);
        assertEquals(6 - first.id - suspect.id, leader().id);
        assertEquals(0, leaderships(suspect));
    }

    @Test
    void nodesWhoseStateMachinesAreAllSuspectDoNotPassLeadershipInCircles() {
        cluster.hosts.values().forEach(host -> host.step(new RaftEvent.StateMachineSuspect()));
        long before = first.runningRaft().term();
        cluster.run(10 * THREE_TIMEOUTS_MILLIS);
        long shortest = ScriptedRaftCluster.SETTINGS.electionMinNanos() / ScriptedRaftCluster.MILLIS;
        for (ScriptedNode host : cluster.hosts.values()) {
            long terms = host.runningRaft().term() - before;
            assertTrue(
                    terms <= 10 * THREE_TIMEOUTS_MILLIS / shortest,
                    terms + " terms, some shorter than an election timeout");
        }
        ScriptedNode rebuilt = cluster.host(first.id == 1 ? 2 : 1);
        rebuilt.step(new RaftEvent.StateMachineRebuilt(0, 0));
        cluster.run(3 * THREE_TIMEOUTS_MILLIS);
        assertEquals(rebuilt.id, leader().id);
        long term = rebuilt.runningRaft().term();
        cluster.run(10 * THREE_TIMEOUTS_MILLIS);
        assertEquals(rebuilt.id, leader().id);
        assertEquals(term, rebuilt.runningRaft().term());
    }

    @Test
    void leaderWithASuspectStateMachineStepsDownIfNoNodeTakesOver() {
        cluster.drop = message -> message instanceof TimeoutNow;
        first.step(new RaftEvent.StateMachineSuspect());
        cluster.run(2 * THREE_TIMEOUTS_MILLIS);
        assertNotEquals(first.id, leader().id);
    }

    @Test
    void nodeElectedWithASuspectStateMachineRejectsProposals() {
        ScriptedNode suspect = cluster.host(first.id == 1 ? 2 : 1);
        suspect.step(new RaftEvent.StateMachineSuspect());
        first.crash();
        cluster.drop = message -> message instanceof RaftMessage.PreVote && message.from() != suspect.id;
        while (suspect.runningRaft().role() != Role.LEADER) {
            if (cluster.network.isEmpty()) {
                cluster.tick();
            } else {
                cluster.deliver(cluster.network.removeFirst());
            }
        }
        cluster.propose(suspect, "set");
        assertEquals(
                RejectionReason.TRANSFERRING,
                suspect.effectsOfType(RaftEffect.Rejected.class).get(0).reason());
    }

    @Test
    void nodeThatDeclinedLeadershipAcceptsItAfterItsStateMachineIsRebuilt() {
        ScriptedNode suspect = cluster.host(first.id == 1 ? 2 : 1);
        suspect.step(new RaftEvent.StateMachineSuspect());
        first.step(new RaftEvent.TransferLeadership(0));
        cluster.run(700);
        assertEquals(first.id, leader().id, "a leader with a healthy state machine keeps leading");
        suspect.step(new RaftEvent.StateMachineRebuilt(0, 0));
        cluster.cutOff.add(6 - first.id - suspect.id);
        cluster.run(700);
        first.step(new RaftEvent.TransferLeadership(0));
        cluster.deliverAll();
        assertEquals(1, leaderships(suspect));
    }

    @Test
    void soleVoterKeepsLeadingWithASuspectStateMachine() {
        ScriptedRaftCluster one = ScriptedRaftCluster.of(1).start();
        one.host(1).step(new RaftEvent.StateMachineSuspect());
        one.run(THREE_TIMEOUTS_MILLIS);
        assertEquals(Role.LEADER, one.host(1).runningRaft().role());
    }

    @Test
    void idleStateMachineDoesNotCountAsStalled() {
        cluster.run(10 * THREE_TIMEOUTS_MILLIS);
        assertEquals(first.id, leader().id);
        cluster.propose(first, "set");
        cluster.run(10 * THREE_TIMEOUTS_MILLIS);
        assertEquals(first.id, leader().id);
    }

    @Test
    void leaderWithASlowButProgressingStateMachineKeepsLeading() {
        first.stuckMachine = true;
        cluster.propose(first, "set");
        cluster.propose(first, "set");
        cluster.propose(first, "set");
        long from = first.runningRaft().appliedIndex();
        for (int i = 1; i <= 3; i++) {
            cluster.run(THREE_TIMEOUTS_MILLIS / 4);
            first.step(new RaftEvent.Applied(from + i));
        }
        cluster.run(THREE_TIMEOUTS_MILLIS);
        assertEquals(first.id, leader().id);
    }

    @Test
    void stalledFollowerDoesNotDelayCommits() {
        ScriptedNode slow = cluster.host(first.id == 1 ? 2 : 1);
        slow.slowDisk = true;
        slow.stuckMachine = true;
        long before = cluster.now;
        for (int i = 0; i < 100; i++) {
            cluster.propose(first, "set" + i);
            cluster.deliverAll();
        }
        assertEquals(before, cluster.now);
        assertEquals(100, first.commands().size());
        cluster.run(3 * THREE_TIMEOUTS_MILLIS);
        assertEquals(first.id, leader().id);
        assertEquals(List.of(), slow.commands());
    }

    @Test
    void clusterHasALeaderAfterACommandThatWasSlowOnEveryNode() {
        cluster.hosts.values().forEach(host -> host.stuckMachine = true);
        cluster.propose(first, "set");
        cluster.run(2 * THREE_TIMEOUTS_MILLIS);
        cluster.hosts.values().forEach(host -> {
            host.stuckMachine = false;
            host.step(new RaftEvent.Applied(host.runningRaft().commitIndex()));
        });
        ScriptedNode now = cluster.elect();
        cluster.propose(now, "get");
        cluster.run(THREE_TIMEOUTS_MILLIS);
        assertEquals(now.runningRaft().commitIndex(), now.runningRaft().appliedIndex());
    }
}
