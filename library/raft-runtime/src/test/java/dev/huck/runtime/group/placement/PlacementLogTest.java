package dev.huck.runtime.group.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.directory.ReplicaRecord;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class PlacementLogTest {
    private static final List<String> NODES = List.of("n1", "n2");

    private static GroupDirectory directory(String wanted, String voter, String... drained) {
        GroupRecord group = new GroupRecord(
                1,
                "orders",
                "default",
                5,
                true,
                new GroupRecord.Placement(List.of(wanted), false, 1),
                new GroupRecord.Leadership(voter, 1, wanted),
                List.of(new ReplicaRecord(2, voter, ReplicaRecord.State.VOTER, 9)));
        return new GroupDirectory(
                3,
                new TreeMap<>(Map.of("orders", group)),
                new TreeSet<>(List.of(drained)),
                false,
                0,
                GroupDirectory.EMPTY.shards(),
                new TreeMap<>());
    }

    @Test
    void drainIsLoggedStepByStep() {
        GroupDirectory draining = directory("n1", "n1", "n1");
        GroupDirectory moving = directory("n2", "n1", "n1");
        GroupDirectory drained = directory("n2", "n2", "n1");
        assertEquals(
                List.of("draining node n1; replicas to move: 1"),
                PlacementLog.describe(directory("n1", "n1"), draining, NODES, 1024));
        assertEquals(
                List.of("moving the group 'orders' from n1 to n2"),
                PlacementLog.describe(draining, moving, NODES, 1024));
        assertEquals(
                List.of("the group 'orders' now runs on n2; moves left: 0", "node n1 is drained, and can be removed"),
                PlacementLog.describe(moving, drained, NODES, 1024));
        assertEquals(List.of(), PlacementLog.describe(drained, drained, NODES, 1024));
    }
}
