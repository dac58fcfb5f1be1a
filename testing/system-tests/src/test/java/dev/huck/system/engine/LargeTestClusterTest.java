package dev.huck.system.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.example.clone.CloneMachine;
import dev.huck.harness.Await;
import dev.huck.raft.api.MemberInfo;
import dev.huck.raft.testkit.cluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class LargeTestClusterTest {
    @Test
    void clusterWithShardsStartsAlthoughOnlyFiveNodesStayVoters() throws Exception {
        try (TestCluster cluster = TestCluster.of(7, CloneMachine::new).options(options -> options.shards(2))) {
            cluster.start();
            assertEquals(7, cluster.node(6).status().members().size());
            Await.until(
                    "five voters",
                    () -> cluster.node(0).status().members().stream()
                                    .filter(MemberInfo::voter)
                                    .count()
                            == 5);
            assertEquals(1, cluster.send("incr", "count").asLong());
        }
    }
}
