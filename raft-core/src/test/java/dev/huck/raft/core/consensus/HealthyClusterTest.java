package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.consensus.ScriptedRaftCluster.ScriptedNode;
import org.junit.jupiter.api.Test;

/** Tests that without faults no request is rejected and the leader never changes (redisraft#21). */
class HealthyClusterTest {

    @Test
    void clusterWithoutFaultsKeepsItsLeaderAndRejectsNothingForTenMinutes() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(5).start();
        ScriptedNode leader = cluster.elect();
        long term = leader.runningRaft().term();
        int commands = 0;
        int reads = 0;
        for (int second = 0; second < 600; second++) {
            leader.step(new RaftEvent.Read(++reads, false));
            if (second % 60 < 30) { // Half of the time there are no writes, only heartbeats.
                cluster.propose(leader, "x" + ++commands);
            }
            cluster.run(1_000);
            assertEquals(Role.LEADER, leader.runningRaft().role());
            assertEquals(0, leader.effectsOfType(RaftEffect.Rejected.class).size());
            assertEquals(reads, leader.effectsOfType(RaftEffect.ReadReady.class).size());
        }
        for (ScriptedNode host : cluster.hosts.values()) {
            assertEquals(term, host.runningRaft().term());
            assertEquals(commands, host.commands().size());
        }
    }
}
