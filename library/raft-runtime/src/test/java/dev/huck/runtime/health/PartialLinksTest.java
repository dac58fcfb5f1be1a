package dev.huck.runtime.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.ClusterHealth;
import dev.huck.raft.api.ClusterHealth.NodeDetails;
import dev.huck.raft.api.ClusterHealth.NodeHealth;
import dev.huck.raft.api.ClusterHealth.Problem;
import dev.huck.raft.api.admin.NodeProblem;
import dev.huck.raft.api.admin.NodeProblem.Kind;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.directory.NodeAttributes;
import dev.huck.runtime.group.directory.ReplicaRecord;
import dev.huck.runtime.health.ReplicaState.Condition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what the nodes find out about each other while some of their links fail. */
class PartialLinksTest {
    private static final List<String> THREE = List.of("a", "b", "c");

    private PolledCluster cluster = new PolledCluster("a", "b", "c");

    private static List<Kind> kinds(ClusterHealth health) {
        return health.problems().stream().map(NodeProblem::kind).toList();
    }

    private void useDirectory(Map<String, GroupRecord> groups, Map<String, NodeAttributes> attributes) {
        cluster.directory = new GroupDirectory(
                200,
                new TreeMap<>(groups),
                new TreeSet<>(),
                false,
                0,
                GroupDirectory.EMPTY.shards(),
                new TreeMap<>(attributes));
    }

    @ParameterizedTest
    @ValueSource(strings = {"bc cb", "bc", "cb"})
    void nodeMustNotStopRightAfterTheOthersHaveLostEachOther(String directions) {
        cluster.pass(6_000);
        assertEquals(Optional.empty(), cluster.poll("a").objectionToStopping(List.of("a")));
        cluster.cut.addAll(List.of(directions.split(" ", -1)));
        cluster.pass(600);
        for (String asked : THREE) {
            ClusterHealth health = cluster.poll(asked);
            assertEquals(
                    Optional.of(
                            "these groups would have no majority without a: default (b and c don't reach each other)"),
                    health.objectionToStopping(List.of("a")));
            assertEquals(Optional.empty(), health.objectionToStopping(List.of("b")));
        }
        cluster.cut.clear();
        assertEquals(Optional.empty(), cluster.poll("a").objectionToStopping(List.of("a")));
    }

    @Test
    void majorityThatHangsOnOneNodeIsNotEnoughBecauseThatNodeMayLackEntries() {
        cluster = new PolledCluster("a", "b", "c", "d", "e");
        cluster.cut.addAll(List.of("cd", "ce"));
        assertEquals(List.of(), cluster.poll("a").groupsThatNeed(List.of("a")));
        cluster.cut.add("de");
        cluster.pass(600);
        assertEquals(List.of("default"), cluster.poll("a").groupsThatNeed(List.of("a")));
    }

    @Test
    void everyNodeOfAnIdleClusterNamesABrokenLinkAndTheProblemsBehindIt() {
        NodeProblem full = new NodeProblem(Kind.DISK_FULL, "c", "The disk is full.");
        cluster.cut.add("bc");
        cluster.ownProblems.add(full);
        cluster.pass(15_000);
        for (String asked : THREE) {
            ClusterHealth health = cluster.last(asked);
            assertEquals(List.of(Kind.LINK, Kind.DISK_FULL), kinds(health));
            assertTrue(health.problems().get(0).description().startsWith("Nodes b and c can't reach each other"));
            assertEquals(full, health.problems().get(1));
            assertEquals(
                    Optional.of(new NodeDetails("version of c", Duration.ofSeconds(9), 1, 2, 3, 4, 5)),
                    health.nodes().get(2).details());
            assertTrue(health.nodes().stream().allMatch(NodeHealth::isUp));
        }
        cluster.cut.clear();
        cluster.ownProblems.clear();
        cluster.pass(3_000);
        THREE.forEach(asked -> assertEquals(List.of(), cluster.last(asked).problems()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ab", "ba", "cb"})
    void everyNodeOfAnIdleClusterNamesALinkThatLosesLargePackets(String direction) {
        cluster.pass(6_000);
        cluster.narrow.add(direction);
        cluster.pass(25_000);
        String from = direction.substring(0, 1);
        String to = direction.substring(1);
        for (String asked : THREE) {
            ClusterHealth health = cluster.last(asked);
            assertEquals(List.of(Kind.LARGE_PACKETS), kinds(health));
            assertTrue(
                    health.problems().get(0).description().contains("from node " + from + " do not reach node " + to));
            for (String stopped : THREE) {
                assertEquals(
                        direction.contains(stopped),
                        health.groupsThatNeed(List.of(stopped)).isEmpty());
            }
        }
        cluster.narrow.clear();
        cluster.pass(4_000);
        THREE.forEach(asked -> assertEquals(List.of(), cluster.last(asked).problems()));
    }

    @Test
    void lossOfLargePacketsStaysReportedWhileTheConnectionKeepsStalling() {
        cluster.pass(6_000);
        cluster.narrow.add("bc");
        for (int reopened = 0; reopened < 16; reopened++) {
            cluster.cut.add("bc");
            for (int second = 0; second < 6; second++) {
                cluster.pass(second == 5 ? 1_500 : 1_000);
                assertTrue(reopened < 12 || kinds(cluster.last("a")).contains(Kind.LARGE_PACKETS));
                if (second == 4) {
                    cluster.cut.clear();
                }
            }
        }
    }

    @Test
    void restartIsNoProblemOfALink() {
        cluster.pass(6_000);
        cluster.stop("c");
        cluster.pass(30_000);
        assertEquals(List.of(Kind.DOWN), kinds(cluster.last("a")));
        cluster.start("c");
        cluster.cut.add("bc"); // The node b has not reconnected yet.
        assertEquals(List.of(), cluster.poll("a").problems());
        cluster.cut.clear();
        assertEquals(Optional.empty(), cluster.poll("c").objectionToStopping(List.of("a")));
        cluster.pass(20_000);
        assertEquals(
                List.of(Kind.DOWN),
                cluster.everReported.stream().map(NodeProblem::kind).toList());
    }

    @Test
    void slowAnswersAreNoProblem() {
        cluster.delayMillis = 180;
        for (int i = 0; i < 5; i++) {
            cluster.pass(7_000);
            assertEquals(Optional.empty(), cluster.poll("a").objectionToStopping(List.of("a")));
        }
        assertEquals(Set.of(), cluster.everReported);
    }

    @ParameterizedTest
    @ValueSource(ints = {1_200, 2_000, 3_000, 5_000, 10_000})
    void nodeMayStopOnASlowNetworkWithLongElectionTimeouts(int electionTimeoutMillis) {
        cluster = new PolledCluster("a", "b", "c", "d", "e");
        cluster.delayMillis = 70;
        cluster.electionTimeoutMillis = electionTimeoutMillis;
        for (int i = 0; i < 5; i++) {
            cluster.pass(7_300);
            assertEquals(Optional.empty(), cluster.poll("a").objectionToStopping(List.of("a")));
        }
        cluster.pass(600);
        cluster.stop("e");
        assertEquals(Optional.empty(), cluster.poll("a").objectionToStopping(List.of("a")));
    }

    @Test
    void idleClusterSendsTwoKilobytesASecondOverEachLink() {
        cluster.pass(60_000);
        assertTrue(cluster.sentBytes < 6 * 60 * 2_000, cluster.sentBytes + " bytes");
    }

    @Test
    void groupIsAvailableToANodeWithoutItsReplicaThatIsCutOffFromItsLeader() {
        cluster = new PolledCluster("a", "b", "c", "x");
        List<ReplicaRecord> records = THREE.stream()
                .map(node -> new ReplicaRecord(node.charAt(0), node, ReplicaRecord.State.VOTER, 9))
                .toList();
        useDirectory(
                Map.of(
                        "orders",
                        new GroupRecord(
                                1,
                                "orders",
                                "default",
                                5,
                                true,
                                new GroupRecord.Placement(THREE, false, 3),
                                new GroupRecord.Leadership("b", 1, "b"),
                                records)),
                Map.of());
        cluster.replicas = node -> {
            List<ReplicaState> states =
                    new ArrayList<>(List.of(new ReplicaState(0, "default", Condition.HEALTHY, 1, "a", 1, THREE)));
            if (THREE.contains(node)) {
                String leader = cluster.cut.contains("b" + node) ? "" : "b";
                states.add(new ReplicaState(1, "orders", Condition.HEALTHY, 1, leader, 1, THREE));
            }
            return states;
        };
        cluster.cut.add("bx");
        cluster.pass(15_000);
        assertEquals(List.of(), cluster.last("x").groups().get(1).problems());

        cluster.cut.clear();
        cluster.cut.add("bc");
        cluster.pass(10_000);
        assertEquals(List.of(), cluster.last("x").groupsWith(Problem.UNAVAILABLE));
        assertEquals(
                List.of("orders"),
                cluster.last("c").groupsWith(Problem.UNAVAILABLE),
                "its own replica serves c's clients");
    }

    @Test
    void zoneMayStopIfTheOtherZonesHaveAMajority() {
        NodeAttributes east = new NodeAttributes("east", 1, false);
        useDirectory(Map.of(), Map.of("a", east, "b", east, "c", new NodeAttributes("west", 1, false)));
        ClusterHealth health = cluster.poll("a");
        assertEquals(Optional.empty(), health.objectionToStoppingZone("west"));
        assertEquals(Optional.empty(), health.objectionToStopping(List.of("west")));
        assertTrue(health.objectionToStopping(List.of("east")).orElseThrow().contains("without a, b: default"));
        assertEquals(health.objectionToStopping(List.of("east")), health.objectionToStoppingZone("east"));
        assertEquals(Optional.of("no member is in the zone 'a'"), health.objectionToStoppingZone("a"));
    }
}
