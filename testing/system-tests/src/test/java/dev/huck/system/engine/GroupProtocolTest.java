package dev.huck.system.engine;

import static dev.huck.system.engine.GroupTestCalls.done;
import static dev.huck.system.engine.GroupTestCalls.failure;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.CloneMachine;
import dev.huck.harness.Await;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.testkit.cluster.Ports;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests that groups begin only when all nodes speak their protocol, and that older nodes are refused afterwards. */
@Tag("long")
class GroupProtocolTest {
    private final AtomicBoolean isFirst = new AtomicBoolean(true);

    @RegisterExtension
    final TestCluster cluster = TestCluster.of(2, CloneMachine::new).options(options -> {
        if (isFirst.getAndSet(false)) {
            options.protocolMax(3);
        }
    });

    /** Returns the higher format of the two slots of a node file. */
    private int nodeFileFormat(int node) throws IOException {
        ByteBuffer slots =
                ByteBuffer.wrap(Files.readAllBytes(cluster.directory(node).resolve("node")));
        return Math.max(slots.getInt(8), slots.getInt(4096 + 8));
    }

    @Test
    void firstGroupWaitsForTheUpgradeAndEndsDowngrades(@TempDir Path directory) throws Exception {
        Groups groups = cluster.node(1).groups();
        String old = cluster.node(0).status().id();
        String address = cluster.node(0).address();
        assertTrue(failure(groups.create("a", Groups.DEFAULT, 1)).endsWith("newer version of Huck: update " + old));
        done(groups.rebalance());
        assertEquals(3, nodeFileFormat(1));
        assertFalse(Files.exists(cluster.directory(1).resolve("groups")));

        cluster.node(0).close();
        try (Node upgraded = Node.open(cluster.directory(0), address, CloneMachine::new)) {
            Await.until(
                    "the upgrade to be known",
                    () -> upgraded.status().leader().isPresent()
                            && cluster.node(1).status().configuration().protocol() >= 4);
            done(groups.create("a", Groups.DEFAULT, 1));
            Await.until("the format to rise", () -> nodeFileFormat(0) == 4 && nodeFileFormat(1) == 4);

            Options joining = Options.builder()
                    .address("127.0.0.1:" + Ports.free())
                    .directory(directory)
                    .join(address)
                    .protocolMax(3)
                    .build();
            try (Node refused = Node.open(joining, CloneMachine::new)) {
                Await.until("the old node to stop", () -> refused.status().role() == Role.SHUTDOWN);
                String error =
                        assertThrows(HuckException.class, refused::awaitClose).getMessage();
                assertTrue(error.contains("this cluster has groups"), error);
            }
        }
        String error =
                assertThrows(HuckException.class, () -> cluster.restart(0)).getMessage();
        assertTrue(error.contains("omit --protocol-max"), error);
    }
}
