package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.json.ServiceUpgradeTest.New;
import dev.huck.json.ServiceUpgradeTest.NewShop;
import dev.huck.json.ServiceUpgradeTest.Old;
import dev.huck.json.ServiceUpgradeTest.OldShop;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.raft.testkit.cluster.TestGroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Changes the members of groups while the nodes of a typed service are upgraded. */
@Tag("ci")
@Timeout(120)
class ServiceGroupUpgradeTest {
    private static final String GROUP = "berlin";
    private static final List<Old.Order> ORDER = List.of(new Old.Order("tea", Old.Size.SMALL));

    private final TestCluster cluster = TestCluster.of(3, this::oldProgram).start();

    /** An upgrade waits for the announcement of each node, so the cluster has then recorded the old schema. */
    @BeforeEach
    void recordOldSchema() {
        cluster.upgrade(this::oldProgram);
    }

    @AfterEach
    void stopCluster() {
        cluster.close();
    }

    @Test
    void oldNodesJoinAGroupThatWasCreatedOnAnUpgradedNode() throws InterruptedException {
        cluster.upgrade(0, this::newProgram);
        TestGroup group = cluster.createGroup(GROUP, Groups.DEFAULT, 0);
        await(() -> savedSchema(0).contains("place"));
        // At a restart, the replica starts before the default group has replayed its log.
        cluster.upgrade(0, this::newProgram);

        place(0, 1, 2);
        assertThrows(CommandException.class, () -> group.as(New.class).ban("tea"));
        assertEquals(1, group.as(Old.class).place(ORDER).number());
        awaitAppliedByAll(group);

        cluster.upgrade(1, this::newProgram);
        cluster.upgrade(2, this::newProgram);
        for (int node = 0; node < 3; node++) {
            awaitReplica(node, replica -> replica.status().configuration().machine() == 2);
            int upgraded = node;
            await(() -> savedSchema(upgraded).contains("ban"));
        }
        group.as(New.class).ban("tea");
    }

    @Test
    void groupMovesToAnUpgradedNodeAndBack() throws InterruptedException {
        TestGroup group = cluster.createGroup(GROUP, Groups.DEFAULT, 0, 1);
        cluster.upgrade(0, this::newProgram);
        place(0);
        await(() -> cluster.node(1).groups().replica(GROUP).isEmpty());

        place(0, 1, 2);
        assertEquals(1, group.as(Old.class).place(ORDER).number());
        awaitAppliedByAll(group);
    }

    @Test
    void lastOldNodeStopsAsARemovedNodeWhenItIsRemoved() throws InterruptedException {
        cluster.upgrade(0, this::newProgram);
        cluster.upgrade(1, this::newProgram);
        String id = cluster.node(2).status().id();
        // The leader refuses a removal until it has committed the versions of the upgraded nodes.
        while (cluster.send("RAFT", "REMOVE", id).isError()
                && cluster.node(2).status().role() != Role.SHUTDOWN) {
            Thread.sleep(2);
        }
        String message =
                assertThrows(HuckException.class, cluster.node(2)::awaitClose).getMessage();
        assertTrue(message.startsWith("ERR this node was removed"), message);
    }

    private Machine oldProgram() {
        return Machines.of(Old.class, new OldShop());
    }

    private Machine newProgram() {
        return Machines.of(New.class, new NewShop());
    }

    /** Returns a node's copy of the schema that the group has recorded; empty if there is none. */
    private String savedSchema(int node) {
        try (Stream<Path> replicas = Files.list(cluster.directory(node).resolve("groups"))) {
            Path file = replicas.findAny().orElseThrow().resolve("node.schema");
            return Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void place(int... nodes) throws InterruptedException {
        List<String> ids = IntStream.of(nodes)
                .mapToObj(node -> cluster.node(node).status().id())
                .toList();
        cluster.node(cluster.leader())
                .groups()
                .place(GROUP, ids)
                .toCompletableFuture()
                .join();
        awaitReplica(nodes[0], replica -> replica.status().members().size() == nodes.length);
    }

    private void awaitAppliedByAll(TestGroup group) throws InterruptedException {
        Node leader = cluster.node(group.leader()).groups().replica(GROUP).orElseThrow();
        long committed = leader.status().commitIndex();
        for (int node = 0; node < 3; node++) {
            awaitReplica(node, replica -> replica.status().appliedIndex() >= committed);
        }
    }

    private void awaitReplica(int node, Predicate<Node> condition) throws InterruptedException {
        await(() -> cluster.node(node).groups().replica(GROUP).filter(condition).isPresent());
    }

    private void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            for (int node = 0; node < 3; node++) {
                assertNotEquals(Role.SHUTDOWN, cluster.node(node).status().role(), "node " + node);
            }
            Thread.sleep(2);
        }
    }
}
