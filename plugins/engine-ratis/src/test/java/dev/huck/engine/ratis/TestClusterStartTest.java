package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.CloneMachine;
import dev.huck.raft.testkit.cluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which members a {@link TestCluster} has when it has started, on both engines. */
@Tag("long")
class TestClusterStartTest {
    @ParameterizedTest
    @CsvSource({"raft, 7, 2", "ratis, 3, 0", "ratis, 3, 2"})
    void allNodesAreMembersAndUpToFiveAreVoters(String engine, int size, int shards) {
        try (TestCluster cluster = TestCluster.of(size, CloneMachine::new)) {
            cluster.options(options -> options.engine(engine).shards(shards)).start();
            for (int node = 0; node < size; node++) {
                assertEquals(size, RatisTestNodes.members(cluster.node(node)).size());
                assertTrue(RatisTestNodes.voters(cluster.node(node)) >= Math.min(size, 5));
            }
            assertEquals(1, cluster.send("incr", "count").asLong());
        }
    }
}
