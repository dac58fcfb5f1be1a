package dev.huck.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.BackgroundKeyWriter;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.Engine;
import dev.huck.harness.KeyAssertions;
import dev.huck.harness.Layout;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests protocol upgrades, address changes and the replacement of members in a running cluster. */
@Tag("long")
class ReconfigurationIT {
    private static final Object NEWEST_PROTOCOL = 7L;

    @TempDir
    Path folder;

    /** Returns the named field of the node's RAFT CONFIG reply. */
    private static Object config(NodeProcess node, String name) throws IOException {
        List<?> pairs = (List<?>) node.ask("RAFT", "CONFIG");
        return pairs.get(pairs.indexOf(name) + 1);
    }

    /** Returns the members' current addresses; a member's id may still be its original address. */
    private static List<Object> addresses(NodeProcess node) throws IOException {
        List<Object> addresses = new ArrayList<>();
        for (Object member : (List<?>) config(node, "members")) {
            List<?> pairs = (List<?>) member;
            addresses.add(pairs.get(pairs.indexOf("address") + 1));
        }
        return addresses;
    }

    @Test
    void rollingRestartUpgradesPeerProtocolWhileClientWrites() throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(folder, "--protocol-max", "6").grow(3)) {
            cluster.awaitConfig("protocol", 6L);
            try (BackgroundKeyWriter writer = new BackgroundKeyWriter("live:", cluster::nodes)) {
                writer.awaitAcknowledgedSince(System.nanoTime());
                for (NodeProcess node : List.copyOf(cluster.nodes())) {
                    assertEquals(6L, config(cluster.awaitLeader(), "protocol"), "until the last node is upgraded");
                    assertEquals(0, node.terminate(), node.stderr());
                    node.withoutOption("--protocol-max").start();
                    cluster.awaitCaughtUp();
                    writer.awaitAcknowledgedSince(System.nanoTime());
                }
                cluster.awaitConfig("protocol", NEWEST_PROTOCOL);
                ClusterProcesses.await("every member's applied index", () -> {
                    List<?> members = (List<?>) config(cluster.awaitLeader(), "members");
                    for (Object member : members) {
                        List<?> pairs = (List<?>) member;
                        if (!(pairs.get(pairs.indexOf("applied") + 1) instanceof Long)) {
                            return null;
                        }
                    }
                    return members;
                });
                writer.stop();
                KeyAssertions.assertHasKeys(cluster.awaitLeader(), writer);
            }
        }
    }

    @Test
    void everyNodeIncludingTheLeaderCanMoveToANewAddress() throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(folder).grow(3)) {
            KeyAssertions.writeKeys(cluster.awaitLeader(), "base:", 100);
            for (int i = 0; i < 3; i++) {
                NodeProcess node =
                        i == 0 ? cluster.awaitLeader() : cluster.nodes().get(0);
                cluster.nodes().remove(node);
                node.kill(); // The node moves to a new port, and nothing listens at its old address.
                NodeProcess moved = node.movedToPort(Ports.free());
                moved.start();
                cluster.nodes().add(moved);
                ClusterProcesses.await("the new address in the configuration", () -> {
                    List<Object> addresses = addresses(cluster.awaitLeader());
                    return addresses.contains(moved.address()) && !addresses.contains(node.address())
                            ? addresses
                            : null;
                });
                cluster.awaitCaughtUp();
            }
            cluster.awaitVoters(3);
            KeyAssertions.assertHasKeys(cluster.awaitLeader(), "base:", 100);
            assertTrue(config(cluster.awaitLeader(), "state").equals("settled"));
        }
    }

    @ParameterizedTest
    @EnumSource(Layout.class)
    void nodesCanExchangeTheirAddresses(Layout layout) throws Exception {
        try (ClusterProcesses cluster = layout.cluster(Engine.HUCK, folder).grow(3)) {
            layout.awaitGroups(cluster);
            KeyAssertions.writeKeys(layout, cluster.awaitLeader(), "base:", 100);
            List<NodeProcess> before = List.copyOf(cluster.nodes());
            List<Object> oldAddresses = addresses(cluster.awaitLeader());
            for (NodeProcess node : before) {
                node.kill();
            }
            for (int i = 0; i < 3; i++) {
                NodeProcess moved =
                        before.get(i).movedToPort(before.get((i + 1) % 3).port());
                if (i > 0) {
                    moved.withoutOption("-j");
                }
                cluster.nodes().set(i, moved.start("-j", before.get(i).address()));
            }
            Await.until(
                    "the new addresses in the configuration",
                    () -> !addresses(cluster.awaitLeader()).equals(oldAddresses));
            for (NodeProcess node : cluster.nodes()) {
                Await.until("healthy groups", () -> "OK".equals(node.ask("RAFT", "CANSTOP")));
                KeyAssertions.writeKeys(layout, node, node.port() + ":", 10);
                KeyAssertions.assertHasKeys(layout, node, "base:", 100);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void memberServesAtTheAddressOfAMemberThatIsDown(boolean leads) throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(folder).grow(3)) {
            List<NodeProcess> followers = cluster.others(cluster.awaitLeader());
            for (NodeProcess follower : followers) {
                follower.kill();
            }
            NodeProcess moved = followers.get(0).movedToPort(followers.get(1).port());
            cluster.nodes().add(moved.start());
            NodeProcess other = cluster.alive().get(0);
            // RAFTLEADER, which awaitLeader uses, names the moved node's old address.
            Await.until("the transfer", () -> {
                (leads ? other : moved).ask("RAFT", "TRANSFER");
                return "leader".equals((leads ? moved : other).info("raft").get("raft_role"));
            });
            Await.until("the warning", () -> moved.stderr().contains("keeps this node's old address"));
            for (NodeProcess node : cluster.alive()) {
                KeyAssertions.writeKeys(node, node.port() + ":", 10);
            }
        }
    }

    @Test
    void twoNodesAreReplacedInOneStepAndALearnerIsPromoted() throws Exception {
        try (ClusterProcesses cluster =
                ClusterProcesses.withStableLeader(folder).grow(3)) {
            KeyAssertions.writeKeys(cluster.awaitLeader(), "base:", 100);
            NodeProcess learner = cluster.add("--learner");
            ClusterProcesses.await(
                    "a learner", () -> "Learner".equals(learner.stats().get("state")) ? learner : null);
            cluster.awaitCommittedConfiguration();
            // No node listens at this node's join address, so it waits until the leader contacts it.
            NodeProcess waiting =
                    new NodeProcess(folder.resolve("waiting"), Ports.free(), List.of("-j", "" + Ports.free()));
            cluster.nodes().add(waiting.start());
            NodeProcess leader = cluster.awaitLeader(cluster.nodes().subList(0, 3));
            NodeProcess other = cluster.nodes().get(leader == cluster.nodes().get(0) ? 1 : 0);
            Object index = config(leader, "index");
            Object stale = leader.ask("RAFT", "PROMOTE", learner.address(), "IF", "1");
            assertTrue(
                    stale instanceof RespTestClient.ErrorReply failure
                            && failure.message().contains("RAFT CONFIG"),
                    "" + stale);
            assertEquals(
                    "OK",
                    leader.ask(
                            "RAFT",
                            "REPLACE",
                            leader.address(),
                            learner.address(),
                            "REPLACE",
                            other.address(),
                            waiting.address(),
                            "IF",
                            "" + index));
            cluster.nodes().remove(leader);
            cluster.nodes().remove(other);
            leader.close();
            other.close();
            cluster.awaitVoters(3);
            KeyAssertions.assertHasKeys(cluster.awaitLeader(), "base:", 100);
        }
    }
}
