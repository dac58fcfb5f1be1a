package dev.huck.runtime.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.ClusterHealth;
import dev.huck.raft.api.ClusterHealth.NodeHealth;
import dev.huck.raft.api.GroupEvent;
import dev.huck.raft.api.admin.NodeProblem;
import dev.huck.raft.api.admin.NodeProblem.Kind;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.directory.ReplicaRecord;
import dev.huck.runtime.group.directory.ShardTable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the events of groups, nodes and zones. The first letter of a node's id is its zone. */
class GroupEventLogTest {
    private final GroupEventLog log = new GroupEventLog();
    private final List<String> members = new ArrayList<>(List.of("a1", "a2", "b1"));

    /** Returns the events that a poll with these problems adds. */
    private List<String> poll(NodeProblem... problems) {
        List<NodeHealth> nodes = members.stream()
                .map(id -> new NodeHealth(
                        id,
                        id + ":1",
                        Optional.of(id.substring(0, 1)),
                        0,
                        Stream.of(problems).noneMatch(down(id)::equals)))
                .toList();
        int before = log.problemEvents().size();
        log.updateNodes(new ClusterHealth(nodes, List.of(), List.of(problems)), Instant.EPOCH);
        assertEquals(List.of(), log.events(), "released programs know only the events of groups");
        return log.problemEvents().stream()
                .skip(before)
                .map(event -> event.type() + " " + event.description())
                .toList();
    }

    private static NodeProblem down(String node) {
        return new NodeProblem(Kind.DOWN, node, "down");
    }

    @Test
    void zoneIsDownFromItsLastNodesDeathToItsFirstNodesReturn() {
        assertEquals(List.of(), poll());
        assertEquals(List.of("PROBLEM_BEGAN a1 is not responding"), poll(down("a1")));
        assertEquals(
                List.of("PROBLEM_BEGAN a2 is not responding", "ZONE_DOWN Zone a is down: a1, a2"),
                poll(down("a1"), down("a2")));
        assertEquals(List.of(), poll(down("a1"), down("a2")));
        assertEquals(
                List.of("PROBLEM_ENDED a1 is responding again", "ZONE_UP Zone a is responding again"),
                poll(down("a2")));
    }

    @Test
    void problemOfAnyKindHasOneEventAtEachEndThoughItsFiguresChange() {
        for (Kind kind : Kind.values()) {
            if (kind != Kind.DOWN) {
                assertEquals(List.of("PROBLEM_BEGAN for 1 s"), poll(new NodeProblem(kind, "a1", "for 1 s")));
                assertEquals(List.of(), poll(new NodeProblem(kind, "a1", "for 2 s")));
                assertEquals(List.of("PROBLEM_ENDED No longer reported: for 2 s"), poll());
            }
        }
    }

    @Test
    void problemDoesNotEndBecauseItsNodeIsDown() {
        NodeProblem full = new NodeProblem(Kind.DISK_FULL, "a1", "full");
        poll(full);
        assertEquals(List.of("PROBLEM_BEGAN a1 is not responding"), poll(down("a1")));
        assertEquals(List.of("PROBLEM_ENDED a1 is responding again"), poll(full));
    }

    @Test
    void removedNodeAndItsZoneAreNotSaidToRespondAgain() {
        poll(down("b1"));
        members.remove("b1");
        assertEquals(List.of(), poll());
        members.add("b2");
        assertEquals(List.of(), poll());
    }

    @Test
    void firstVoterOfARestoredGroupIsNoMove() {
        pollGroupOn("a1", ReplicaRecord.State.CLAIMED);
        pollGroupOn("a1", ReplicaRecord.State.VOTER);
        pollGroupOn("b1", ReplicaRecord.State.VOTER);
        assertEquals(
                List.of("Moved orders from a1 to b1"),
                log.events().stream().map(GroupEvent::description).toList());
    }

    private void pollGroupOn(String node, ReplicaRecord.State state) {
        GroupRecord group = new GroupRecord(
                1,
                "orders",
                "default",
                7,
                true,
                new GroupRecord.Placement(List.of(node), false, 1),
                new GroupRecord.Leadership("", 0, node),
                List.of(new ReplicaRecord(2, node, state, 3)));
        GroupDirectory directory = new GroupDirectory(
                3, new TreeMap<>(Map.of("orders", group)), new TreeSet<>(), false, 0, ShardTable.NONE, new TreeMap<>());
        log.updateGroups(new ClusterHealth(List.of(), List.of(), List.of()), directory, Instant.EPOCH);
    }
}
