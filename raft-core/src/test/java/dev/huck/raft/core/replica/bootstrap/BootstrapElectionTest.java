package dev.huck.raft.core.replica.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.core.replica.bootstrap.BootstrapElection.CreateCluster;
import dev.huck.raft.core.replica.bootstrap.BootstrapElection.JoinCluster;
import dev.huck.raft.core.replica.bootstrap.BootstrapElection.NodeState;
import dev.huck.raft.core.replica.bootstrap.BootstrapElection.PromiseToFounder;
import dev.huck.raft.core.replica.bootstrap.BootstrapElection.WaitForPeers;
import dev.huck.raft.core.replica.bootstrap.BootstrapModelChecker.ModelCheckResult;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Empty nodes create exactly one cluster, whatever messages they receive from each other and whenever. */
class BootstrapElectionTest {
    private static NodeState unpromised(long store) {
        return new NodeState(store, false, 0);
    }

    private static NodeState promised(long store, long to) {
        return new NodeState(store, false, to);
    }

    @ParameterizedTest
    @CsvSource({"2, 2", "3, 2", "3, 3", "4, 3", "5, 3"})
    void nodesCreateOneClusterDespiteLostLateOrDuplicatedMessages(int nodes, int expect) {
        ModelCheckResult result = new BootstrapModelChecker(nodes, expect, BootstrapElection::nextStep).run();
        assertEquals(1, result.maxClusters());
        assertEquals(List.of(), result.stuck());
    }

    /** Confirms the limit on the number of empty nodes that the documentation states. */
    @Test
    void twiceTheExpectedNumberOfNodesCanCreateTwoClusters() {
        assertEquals(
                2,
                new BootstrapModelChecker(4, 2, BootstrapElection::nextStep)
                        .run()
                        .maxClusters());
    }

    /** Shows that the model checker detects a faulty algorithm. */
    @Test
    void checkerFindsTwoClustersIfLowestVisibleNodeCreatesOneWithoutPromises() {
        BootstrapModelChecker.ElectionAlgorithm wrong = (self, expect, others) -> {
            boolean isLowest = others.stream().allMatch(other -> self.store() < other.store());
            return others.stream().anyMatch(NodeState::isMember)
                    ? new JoinCluster()
                    : others.size() >= expect - 1 && isLowest ? new CreateCluster(List.of()) : new WaitForPeers();
        };
        assertTrue(new BootstrapModelChecker(4, 3, wrong).run().maxClusters() > 1);
    }

    @Test
    @Tag("ci")
    void checkerFindsTwoClustersIfNodeCreatesOneDespiteItsPromise() {
        BootstrapModelChecker.ElectionAlgorithm wrong = (self, expect, others) -> {
            long heard = others.stream()
                    .filter(other -> other.promisedTo() == self.store())
                    .count();
            return heard >= expect - 1
                    ? new CreateCluster(List.of())
                    : BootstrapElection.nextStep(self, expect, others);
        };
        assertTrue(new BootstrapModelChecker(5, 3, wrong).run().maxClusters() > 1);
    }

    @Test
    void nodePromisesToLowestIdOnceEnoughNodesAreVisible() {
        assertEquals(new WaitForPeers(), BootstrapElection.nextStep(unpromised(2), 3, List.of(unpromised(1))));
        assertEquals(
                new PromiseToFounder(1),
                BootstrapElection.nextStep(unpromised(2), 3, List.of(unpromised(3), unpromised(1))));
        assertEquals(
                new WaitForPeers(),
                BootstrapElection.nextStep(unpromised(1), 3, List.of(unpromised(3), unpromised(2))));
    }

    @Test
    void nodePassesItsPromiseOnWhenThePromisedNodeHasPromisedAnother() {
        assertEquals(new PromiseToFounder(1), BootstrapElection.nextStep(promised(3, 2), 3, List.of(promised(2, 1))));
        assertEquals(new WaitForPeers(), BootstrapElection.nextStep(promised(3, 2), 3, List.of(unpromised(1))));
    }

    @Test
    void founderCreatesClusterWithAllNodesThatPromised() {
        assertEquals(
                new CreateCluster(List.of(2L, 3L, 4L)),
                BootstrapElection.nextStep(
                        unpromised(1), 3, List.of(promised(2, 1), promised(3, 1), promised(4, 1), unpromised(5))));
    }

    @Test
    void nodeJoinsExistingClusterEvenIfItCouldCreateOne() {
        assertEquals(
                new JoinCluster(),
                BootstrapElection.nextStep(
                        unpromised(1), 3, List.of(promised(2, 1), promised(3, 1), new NodeState(9, true, 0))));
    }
}
