package dev.huck.runtime.group.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.runtime.group.directory.DirectoryCommands;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.directory.NodeAttributes;
import dev.huck.runtime.group.directory.TestDirectory;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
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
        for (int step = 0; step < 2000; step++) {
            Command change = new PlacementPlanner(directory.get(), available, 1024).next();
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
            assertEquals(new PlacementPlanner(directory.get(), all, 1024).movesLeft(), run(directory, all));
            assertFalse(directory.get().isRebalancing());
            assertTrue(spread(directory.get().replicaCounts(), all) <= 1, "seed " + seed);
            // A node can only lead groups of which it has a replica, so leaders may be less even.
            assertTrue(spread(directory.get().preferredLeaderCounts(), all) <= 2, "seed " + seed);
        }
    }

    /** Returns the most even numbers of replicas in each zone, sorted, by filling the zones in turn. */
    private static List<Integer> bestSpread(Collection<Integer> zoneSizes, int replicas) {
        List<Integer> sizes = List.copyOf(zoneSizes);
        int[] used = new int[sizes.size()];
        for (int left = replicas, zone = 0; left > 0; zone = (zone + 1) % used.length) {
            if (used[zone] < sizes.get(zone)) {
                used[zone]++;
                left--;
            }
        }
        return IntStream.of(used).filter(count -> count > 0).sorted().boxed().toList();
    }

    private static Map<String, Integer> zoneSizes(List<String> nodes, Map<String, String> zones) {
        return nodes.stream().collect(Collectors.toMap(zones::get, node -> 1, Integer::sum));
    }

    private static void assertSpread(
            TestDirectory directory, List<String> nodes, Map<String, String> zones, String run) {
        for (GroupRecord group : directory.get().groups().values()) {
            assertEquals(
                    bestSpread(zoneSizes(nodes, zones).values(), group.nodes().size()),
                    zoneSizes(group.nodes(), zones).values().stream().sorted().toList(),
                    run + ", " + group);
        }
    }

    @Test
    void planningEndsWithTheBestSpreadOverZonesAndThenLeavesTheClusterAlone() {
        for (int seed = 0; seed < 300; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            String run = "seed " + seed;
            List<String> all = nodes(random.nextInt(6, 13));
            List<String> first = all.subList(0, random.nextInt(5, all.size()));
            int zoneCount = random.nextInt(1, 5);
            boolean hasZonesFromStart = random.nextBoolean();
            Map<String, String> zones = new TreeMap<>();
            all.forEach(
                    node -> zones.put(node, random.nextInt(10) == 0 ? "none" + node : "z" + random.nextInt(zoneCount)));
            TestDirectory directory = new TestDirectory();
            Runnable register = () -> zones.forEach((node, zone) -> directory.apply(DirectoryCommands.node(
                    node, new NodeAttributes(zone.startsWith("none") ? "" : zone, random.nextInt(3), false))));
            if (hasZonesFromStart) {
                register.run();
            }
            for (int group = random.nextInt(1, 14); group > 0; group--) {
                directory.create("g" + group, random.nextInt(1, 6), false, first);
            }
            if (hasZonesFromStart) {
                assertSpread(directory, first, zones, run);
            }
            register.run();
            directory.apply(DirectoryCommands.rebalance(true));
            assertEquals(new PlacementPlanner(directory.get(), all, 1024).movesLeft(), run(directory, all), run);
            assertSpread(directory, all, zones, run);
            for (String zone : zones.values()) {
                List<String> inZone = all.stream()
                        .filter(node -> zones.get(node).equals(zone))
                        .toList();
                assertTrue(spread(directory.get().replicaCounts(), inZone) <= 1, run);
            }
            GroupDirectory even = directory.get();
            for (GroupRecord group : even.groups().values()) {
                assertEquals(
                        group.nodes().stream()
                                .mapToInt(even::leaderPriority)
                                .max()
                                .orElseThrow(),
                        even.leaderPriority(group.leader().preferred()),
                        run);
            }

            directory.apply(DirectoryCommands.rebalance(true));
            run(directory, all);
            assertEquals(even, directory.get(), run);

            directory.apply(DirectoryCommands.drain("1", true));
            run(directory, all);
            assertSpread(directory, all.subList(1, all.size()), zones, run);
        }
    }

    @Test
    void replicasPassAlongAChainWhenZonesForbidTheDirectMove() {
        TestDirectory directory = new TestDirectory();
        Map.of("1", "a", "2", "b", "3", "c", "4", "c")
                .forEach((node, zone) ->
                        directory.apply(DirectoryCommands.node(node, new NodeAttributes(zone, 1, false))));
        // Node 1 has three replicas, node 2 two, and node 3 one. Each group on node 1 already uses the zone of node 3.
        directory.create("g0", 2, false, List.of("1", "4"));
        directory.create("g1", 1, true, List.of("1"));
        directory.create("g2", 1, true, List.of("1"));
        directory.create("g3", 1, false, List.of("2"));
        directory.create("g4", 1, true, List.of("2"));
        directory.create("g5", 1, true, List.of("3"));
        directory.create("g6", 1, true, List.of("4"));
        directory.apply(DirectoryCommands.rebalance(true));

        assertEquals(2, run(directory, nodes(4)));
        assertEquals(Map.of("1", 2, "2", 2, "3", 2, "4", 2), directory.get().replicaCounts());
    }

    @Test
    void theOnlyNodeOfAZoneGetsNoMoreReplicasThanTheLimit() {
        TestDirectory directory = directory(3, 2, 2);
        nodes(3).forEach(node -> directory.apply(
                DirectoryCommands.node(node, new NodeAttributes(node.equals("3") ? "b" : "a", 1, false))));
        directory.apply(DirectoryCommands.rebalance(true));

        assertEquals(3, new PlacementPlanner(directory.get(), nodes(3), 3).movesLeft());
        assertEquals(2, new PlacementPlanner(directory.get(), nodes(3), 2).movesLeft());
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
        directory.apply(new PlacementPlanner(directory.get(), nodes(5), 1024).next());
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
