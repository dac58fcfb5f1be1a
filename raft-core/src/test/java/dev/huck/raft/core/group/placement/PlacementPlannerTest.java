package dev.huck.raft.core.group.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.core.model.group.DirectoryCommands;
import dev.huck.raft.core.model.group.GroupRecord;
import dev.huck.raft.core.model.group.TestDirectory;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlacementPlannerTest {
    private static List<String> nodes(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(Integer::toString).toList();
    }

    private static TestDirectory directory(int groups, int replicas, int nodes) {
        TestDirectory directory = new TestDirectory();
        for (int i = 0; i < groups; i++) {
            directory.create("g" + i, replicas, false, nodes(nodes));
        }
        return directory;
    }

    /** Carries out the planned changes, and returns the number of replicas that have moved. */
    private static int run(TestDirectory directory, List<String> available) {
        int moves = 0;
        for (int step = 0; step < 500; step++) {
            Command change = PlacementPlanner.next(directory.get(), available);
            if (change == null) {
                return moves;
            }
            directory.apply(change);
            if (change.is(1, "move")) {
                directory.settle(change.string(2));
                moves++;
            }
        }
        throw new AssertionError("planning does not end: " + directory.get());
    }

    private static int spread(Map<String, Integer> counts, List<String> nodes) {
        List<Integer> all =
                nodes.stream().map(node -> counts.getOrDefault(node, 0)).toList();
        return Collections.max(all) - Collections.min(all);
    }

    @Test
    void replicasAndLeadersAreEvenAfterCreationAndAfterNodesAreAdded() {
        for (int seed = 0; seed < 25; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            int before = random.nextInt(3, 6);
            List<String> all = nodes(before + random.nextInt(1, 4));
            TestDirectory directory = directory(random.nextInt(1, 16), random.nextInt(1, 4), before);
            assertEquals(0, run(directory, nodes(before)));
            assertTrue(spread(directory.get().replicaCounts(), nodes(before)) <= 1, "seed " + seed);
            assertTrue(spread(directory.get().preferredLeaderCounts(), nodes(before)) <= 1, "seed " + seed);
            assertEquals(0, run(directory, all), "replicas move only on request");
            directory.apply(DirectoryCommands.rebalance(true));
            assertEquals(PlacementPlanner.movesLeft(directory.get(), all), run(directory, all));
            assertFalse(directory.get().isRebalancing());
            assertTrue(spread(directory.get().replicaCounts(), all) <= 1, "seed " + seed);
            // A node can only lead groups of which it has a replica, so leaders may be less even.
            assertTrue(spread(directory.get().preferredLeaderCounts(), all) <= 2, "seed " + seed);
        }
    }

    @Test
    void pinnedGroupsAreDrainedButNotRebalanced() {
        TestDirectory directory = new TestDirectory();
        for (int i = 0; i < 4; i++) {
            directory.create("g" + i, 3, true, nodes(3));
        }
        directory.apply(DirectoryCommands.rebalance(true));
        assertEquals(0, run(directory, nodes(5)));
        directory.apply(DirectoryCommands.drain("1", true));
        assertEquals(4, run(directory, nodes(5).subList(1, 5)));
        assertEquals(Map.of("2", 4, "3", 4, "4", 2, "5", 2), directory.get().replicaCounts());
    }

    @Test
    void drainedNodeGetsNoFurtherLeadership() {
        TestDirectory directory = directory(6, 3, 3);
        directory.apply(DirectoryCommands.drain("1", true));
        for (GroupRecord group : directory.get().groups().values()) {
            directory.apply(DirectoryCommands.prefer(group, "2"));
        }

        assertEquals(0, run(directory, nodes(3)));
        assertEquals(Map.of("2", 3, "3", 3), directory.get().preferredLeaderCounts());
    }

    @Test
    void nextMoveWaitsForThePreviousOneUnlessItsTargetIsDown() {
        TestDirectory directory = directory(2, 3, 3);
        directory.apply(DirectoryCommands.drain("1", true));
        directory.apply(PlacementPlanner.next(directory.get(), nodes(5)));
        assertNotNull(directory.replica("g0", "4"));
        assertEquals(0, run(directory, nodes(5)));
        run(directory, List.of("1", "2", "3", "5"));
        assertEquals(Map.of("2", 2, "3", 2, "5", 2), directory.get().replicaCounts());
    }

    @Test
    void groupWithoutAQuorumDoesNotHoldUpTheOthers() {
        TestDirectory directory = directory(1, 3, 3);
        directory.create("alone", 1, true, nodes(1));
        directory.apply(DirectoryCommands.drain("1", true));
        assertEquals(1, run(directory, List.of("2", "3", "4")));
        assertEquals(List.of(directory.group("alone")), directory.get().groupsOn("1"));
    }
}
