package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.huck.raft.core.consensus.ScriptedRaftCluster.ScriptedNode;
import dev.huck.runtime.cluster.ConfigurationChange;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.cluster.Member.VotingStatus;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecoveryWithStaleConfigurationTest {
    /**
     * With 0 uncommitted entries, the deposed leader's configuration has a lower index than the current one; with 20,
     * a higher one.
     */
    @ParameterizedTest
    @ValueSource(ints = {0, 20})
    void uncommittedConfigurationOfADeposedLeaderDoesNotHideTheMostCompleteLog(int uncommitted) {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode deposed = cluster.elect();
        cluster.cutOff.add(deposed.id);
        for (int i = 0; i < uncommitted; i++) {
            cluster.propose(deposed, "uncommitted");
        }
        deposed.step(new RaftEvent.ChangeMembers(
                1,
                ConfigurationChange.of(
                        new ConfigurationChange.Add(ScriptedRaftCluster.member(9, VotingStatus.LEARNER)))));
        ScriptedNode leader = cluster.elect();
        long removed = 6 - deposed.id - leader.id;
        ScriptedNode added = cluster.add(4);
        added.hardState = new HardState(0, 0);
        added.start();
        leader.step(new RaftEvent.ChangeMembers(
                2,
                ConfigurationChange.of(
                        new ConfigurationChange.Add(ScriptedRaftCluster.member(4, VotingStatus.JOINING)),
                        new ConfigurationChange.Remove(removed))));
        cluster.run(3_000);
        assertNull(leader.runningRaft().configuration().member(removed));
        cluster.cutOff.add(removed);
        cluster.propose(leader, "x");
        cluster.run(300);
        assertEquals(List.of("x"), added.commands());

        leader.losePower(1);
        added.losePower(0);
        cluster.network.clear();
        cluster.cutOff.clear();
        leader.start();
        added.start();
        cluster.frozen.add(added.id); // It answers every query, but its own timeout comes later.
        cluster.run(5_000);
        cluster.frozen.clear();
        cluster.run(10_000);
        assertEquals(List.of("x"), leader.commands());
    }
}
