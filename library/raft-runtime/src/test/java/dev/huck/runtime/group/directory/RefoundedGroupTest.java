package dev.huck.runtime.group.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** How the directory changes when a group is restored, or forced to continue with one replica. */
class RefoundedGroupTest {
    private static final List<String> NODES = List.of("a", "b", "c");

    private final TestDirectory directory = new TestDirectory();

    @Test
    void restoredGroupHasOneNewReplicaAndRemembersHowManyItHad() {
        directory.create("orders", 3, true, NODES);
        directory.create("lost", 2, false, NODES);
        directory.apply(DirectoryCommands.drain("x", true));
        GroupDirectory restored = directory.get().restoredOn("x", Set.of("lost"), Map.of());

        GroupRecord orders = restored.group("orders");
        assertTrue(orders.isRestoring());
        assertEquals(new GroupRecord.Placement(List.of("x"), false, 2, 2), orders.placement());
        assertEquals(1, orders.replicas().size());
        assertTrue(orders.replicaOn("x").number() >= directory.get().nextId());
        assertFalse(restored.group("lost").isRestoring());
        assertEquals(Set.of(), restored.drained());
        assertEquals(
                2,
                restored.restoredOn("y", Set.of(), Map.of())
                        .group("orders")
                        .placement()
                        .missing());
    }

    @Test
    void onlyTheFirstForcedReplicaCounts() {
        directory.create("orders", 3, false, NODES);
        GroupRecord before = directory.group("orders");
        Command first = DirectoryCommands.forced(before, before.replicaOn("b"), 500);
        directory.apply(first);
        directory.apply(DirectoryCommands.forced(before, before.replicaOn("c"), 600));
        assertEquals(500, directory.group("orders").clusterId());
        assertEquals(List.of(before.replicaOn("b")), directory.group("orders").replicas());

        directory.apply(DirectoryCommands.move(directory.group("orders"), List.of("b", "d")));
        directory.apply(first);
        assertEquals(List.of("b", "d"), directory.group("orders").nodes());
        assertEquals(1, directory.group("orders").placement().missing());

        directory.apply(DirectoryCommands.place(directory.group("orders"), TestDirectory.LIMIT, List.of("b")));
        assertEquals(0, directory.group("orders").placement().missing());
    }
}
