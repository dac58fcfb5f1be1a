package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.core.consensus.ScriptedRaftCluster.ScriptedNode;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.ConfigurationChange;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.VotingStatus;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests nodes that restart after any number of messages of a membership change (redisraft#30): committed entries
 * survive, and the change is carried out completely or not at all.
 */
class RestartMidConfChangeTest {
    private static final int STEPS = 80;

    private interface CrashSelector {
        List<ScriptedNode> victims(ScriptedRaftCluster cluster, ScriptedNode leader);
    }

    @Test
    void changeIsAtomicIfTheLeaderRestartsAtAnyStep() {
        for (int step = 0; step < STEPS; step++) {
            replaceTwo(step, (cluster, leader) -> List.of(leader));
        }
    }

    @Test
    void changeIsAtomicIfAllNodesRestartAtAnyStep() {
        for (int step = 0; step < STEPS; step++) {
            replaceTwo(step, (cluster, leader) -> List.copyOf(cluster.hosts.values()));
        }
    }

    @Test
    void changeIsAtomicIfANewMemberRestartsAtAnyStep() {
        for (int step = 0; step < STEPS; step++) {
            replaceTwo(step, (cluster, leader) -> List.of(cluster.host(4)));
        }
    }

    private static void replaceTwo(int step, CrashSelector stop) {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        cluster.propose(leader, "before");
        cluster.run(100);
        for (long id = 4; id <= 5; id++) {
            ScriptedNode host = cluster.add(id);
            host.hardState = new HardState(0, 0);
            host.start();
        }
        long other = leader.id == 1 ? 2 : 1;
        leader.step(new RaftEvent.ChangeMembers(
                1,
                ConfigurationChange.of(
                        new ConfigurationChange.Remove(leader.id),
                        new ConfigurationChange.Demote(other),
                        new ConfigurationChange.Add(ScriptedRaftCluster.member(4, VotingStatus.JOINING)),
                        new ConfigurationChange.Add(ScriptedRaftCluster.member(5, VotingStatus.JOINING)))));
        for (int i = 0; i < step; i++) {
            if (cluster.network.isEmpty()) {
                cluster.tick();
            }
            if (!cluster.network.isEmpty()) {
                cluster.deliver(cluster.network.removeFirst());
            }
        }
        List<ScriptedNode> victims = stop.victims(cluster, leader);
        victims.forEach(ScriptedNode::crash);
        cluster.network.removeIf(message -> victims.contains(cluster.host(message.from())));
        victims.forEach(ScriptedNode::start);
        cluster.run(8_000);
        ScriptedNode last = cluster.elect();
        cluster.propose(last, "after");
        cluster.run(1_000);
        String when = "stopped after " + step + " messages";
        assertEquals(List.of("before", "after"), last.commands(), when);
        Configuration configuration = last.runningRaft().configuration();
        assertFalse(configuration.isJoint() || configuration.isPlanned(), when);
        List<Long> voters = new ArrayList<>();
        configuration.members().stream().filter(Member::votesInNew).forEach(m -> voters.add(m.storeId()));
        boolean done = voters.equals(List.of(6L - leader.id - other, 4L, 5L));
        assertTrue(done || voters.equals(List.of(1L, 2L, 3L)), when + ": " + configuration);
        ConfChangeUnderPartitionTest.assertAppliedLogsAgree(cluster);
    }
}
