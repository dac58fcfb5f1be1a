package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.consensus.ScriptedRaftCluster.ScriptedNode;
import dev.huck.runtime.cluster.ConfigurationChange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests membership changes during a network partition in which the side without a majority believes that it has the
 * leader: writes that the other side acknowledged must not be lost (the split brain of redisraft#17).
 */
class ConfChangeUnderPartitionTest {

    /** Partitions the cluster: messages pass only between nodes on the same side. */
    private static void partition(ScriptedRaftCluster cluster, Set<Long> side) {
        cluster.drop = message -> side.contains(message.from()) != side.contains(message.to());
    }

    private static boolean isCommitted(ScriptedNode host, String command) {
        return host.commands().contains(command);
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 1", "3, 1", "1, 2", "2, 2", "3, 2"})
    void halfOfTheClusterThatRemovesTheOtherHalfCommitsNothing(int companion, int atOnce) {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(4).start();
        ScriptedNode old = cluster.elect();
        ScriptedNode with = cluster.host((old.id + companion - 1) % 4 + 1);
        // The old leader has just proposed to remove some of the nodes that the partition is about to cut off.
        List<ConfigurationChange.Step> removed = new ArrayList<>();
        for (ScriptedNode other : cluster.hosts.values()) {
            if (other != old && other != with && removed.size() < atOnce) {
                removed.add(new ConfigurationChange.Remove(other.id));
            }
        }
        cluster.proposeChange(old, new ConfigurationChange(0, removed));
        partition(cluster, Set.of(old.id, with.id));
        assertTrue(old.runningRaft().configuration().isJoint(), "in force on append");
        cluster.propose(old, "left");
        cluster.run(5_000);
        assertFalse(isCommitted(old, "left"), "half of the cluster committed");
        for (ScriptedNode host : cluster.hosts.values()) {
            assertNotEquals(Role.LEADER, host.runningRaft().role(), "half of the cluster follows " + host.id);
        }
        cluster.drop = message -> false;
        ScriptedNode leader = cluster.elect();
        cluster.run(3_000);
        cluster.propose(leader, "after");
        cluster.run(1_000);
        assertTrue(isCommitted(leader, "after"));
        assertAppliedLogsAgree(cluster);
    }

    @Test
    void whenTwoLeadersRemoveMembersOnlyTheLeaderWithAMajorityCommits() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(5).start();
        ScriptedNode old = cluster.elect();
        Set<Long> minority = new HashSet<>(Set.of(old.id, old.id == 1 ? 2L : 1L));
        List<ConfigurationChange.Step> steps = new ArrayList<>();
        for (long id = 1; id <= 5; id++) {
            if (!minority.contains(id)) {
                steps.add(new ConfigurationChange.Remove(id));
            }
        }
        cluster.proposeChange(old, new ConfigurationChange(0, steps));
        partition(cluster, minority);
        cluster.propose(old, "minority");
        cluster.run(200);
        assertTrue(old.runningRaft().configuration().isJoint(), "in force on append");
        ScriptedNode leader = null;
        for (int i = 0; i < 500 && leader == null; i++) {
            cluster.run(10);
            for (ScriptedNode host : cluster.hosts.values()) {
                if (!minority.contains(host.id) && host.runningRaft().role() == Role.LEADER) {
                    leader = host;
                }
            }
        }
        assertTrue(leader != null, "the majority elects a leader");
        cluster.run(300);
        leader.step(new RaftEvent.ChangeMembers(2, ConfigurationChange.of(new ConfigurationChange.Remove(old.id))));
        cluster.propose(leader, "majority");
        cluster.run(1_000);
        assertTrue(isCommitted(leader, "majority"));
        assertFalse(isCommitted(old, "minority"));
        cluster.drop = message -> false;
        cluster.run(5_000);
        assertFalse(isCommitted(old, "minority"), "rolled back");
        assertEquals(4, cluster.elect().runningRaft().configuration().members().size());
        assertAppliedLogsAgree(cluster);
    }

    /** Asserts that of any two nodes' applied commands, the shorter list is a prefix of the longer. */
    static void assertAppliedLogsAgree(ScriptedRaftCluster cluster) {
        List<String> longest = List.of();
        for (List<String> commands : cluster.commands().values()) {
            List<String> shorter = commands.size() < longest.size() ? commands : longest;
            longest = commands.size() < longest.size() ? longest : commands;
            assertEquals(shorter, longest.subList(0, shorter.size()));
        }
    }
}
