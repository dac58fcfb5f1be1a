package dev.huck.runtime.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.directory.ReplicaRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

class GroupMonitorTest {
    private static final ReplicaRecord LEAVING = new ReplicaRecord(2, "n1", ReplicaRecord.State.LEAVING, 9);

    private static GroupRecord groupOn(String node) {
        return new GroupRecord(
                1,
                "orders",
                "default",
                5,
                true,
                new GroupRecord.Placement(List.of(node), false, 1),
                new GroupRecord.Leadership("", 0, node),
                List.of(LEAVING));
    }

    @Test
    void lostReplicaCountsUntilItIsReplaced() {
        assertEquals(LEAVING, GroupMonitor.expectedReplica(groupOn("n1"), "n1"));
        assertEquals(
                "is being replaced",
                ReplicaReport.of(groupOn("n1"), LEAVING, null, null).detail());
    }

    @Test
    void replicaThatWasMovedAwayDoesNotCount() {
        assertNull(GroupMonitor.expectedReplica(groupOn("n2"), "n1"));
    }
}
