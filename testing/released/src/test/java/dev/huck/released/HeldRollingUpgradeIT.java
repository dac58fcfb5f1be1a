package dev.huck.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.Engine;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import dev.huck.harness.StateComparisons;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Upgrades a released cluster with {@code --protocol-max} or {@code --hold-version}, and then joins, readmits, moves, backs up and restores. The versions
 * in use must stay, and the release must be able to take over every directory and the backup.
 * After a last upgrade, the replicas must have equal states.
 */
@Tag("long")
class HeldRollingUpgradeIT {
    private static final String COORDINATOR = "coordinator";

    @TempDir
    Path folder;

    private String program = "";
    private String protocol = "";
    private List<String> released = List.of();
    private @Nullable Object machineVersion;

    /** The groups besides {@code default}. */
    private final List<String> groups = new ArrayList<>();

    private int writes;

    /** The configuration file with {@code hold-version}; null if the nodes get {@code --protocol-max}. */
    private @Nullable Path holdFile;

    @ParameterizedTest
    @ValueSource(strings = {"clone", COORDINATOR})
    void heldClusterDoesAllThatTheReleaseCouldAndGoesBack(String launcher) throws Exception {
        RecordedReleaseFiles release = RecordedReleaseFiles.newest();
        program = launcher;
        protocol = release.property("protocol");
        released = program.equals(COORDINATOR) ? release.coordinatorCommand(Engine.HUCK) : release.cloneCommand();
        boolean hasShard = !program.equals(COORDINATOR);
        Path backup;
        try (ClusterProcesses cluster = cluster("held", hasShard ? new String[] {"--shards", "1"} : new String[0])) {
            NodeProcess a = prepare(cluster, "a").program(released).start();
            NodeProcess b = prepare(cluster, "b")
                    .withOption("-j", a.address())
                    .program(released)
                    .start();
            cluster.awaitVoters(2);
            if (hasShard) {
                groups.add("shard-0");
            }
            create(a, "old");
            for (NodeProcess node : List.of(a, b)) {
                assertEquals(0, node.terminate(), node.stderr());
                hold(node.useCurrentBuild()).start();
                cluster.awaitCaughtUp();
            }
            machineVersion = RollingUpgradeIT.config(a, "default", "machine");
            assertHeld(a);

            NodeProcess c = prepare(cluster, "c").withOption("-j", a.address()).start();
            cluster.awaitVoters(3);
            create(c, "new");
            place(a, "c");
            assertHeld(c);

            place(a, "a", "b", "c");
            c.kill();
            Files.move(c.data(), folder.resolve("lost"));
            hold(c).start("--readmit");
            Await.until("the readmission", () -> "OK".equals(c.ask("RAFT", "READY", "GROUPS")));
            cluster.awaitVoters(3);
            place(a, "a", "b", "c");
            assertHeld(c);

            NodeProcess d = prepare(cluster, "d")
                    .withOption("-j", a.address())
                    .program(released)
                    .start();
            cluster.awaitVoters(4);
            place(a, "a", "c", "d");
            assertHeld(c);
            backup = Path.of(assertInstanceOf(String.class, a.askWithRetry("RAFT", "GROUP", "BACKUP")));

            for (NodeProcess node : List.of(a, b, c)) {
                goBack(node);
                cluster.awaitCaughtUp();
            }
            RollingUpgradeIT.transferLeadership(cluster, c);
            assertHasLastWrite(c);
            RollingUpgradeIT.transferLeadership(cluster, d);
            assertHasLastWrite(d);
            assertEquals(4, cluster.alive().size());

            for (NodeProcess node : cluster.nodes()) {
                assertEquals(0, node.terminate(), node.stderr());
                node.useCurrentBuild().start();
                cluster.awaitCaughtUp();
            }
            StateComparisons.assertNoAlarm(cluster);
        }

        String source = backup.toString();
        try (ClusterProcesses cluster = cluster("restored by the release")) {
            assertHasLastWrite(prepare(cluster, "a").program(released).start("--restore", source));
        }
        try (ClusterProcesses cluster = cluster("restored")) {
            NodeProcess a = hold(prepare(cluster, "a")).start("--restore", source);
            assertHasLastWrite(a);
            NodeProcess b =
                    hold(prepare(cluster, "b")).withOption("-j", a.address()).start();
            cluster.awaitVoters(2);
            place(a, "a", "b");
            assertHeld(b);
            release(a, b);
            goBack(a);
            goBack(b);
            assertHasLastWrite(cluster.awaitLeader());
            if (holdFile != null) {
                upgradeAndRaise(cluster, a, b);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"clone", COORDINATOR})
    void clusterThatHoldsTheVersionGoesBackOrIsRaisedByOneCommand(String launcher) throws Exception {
        holdFile = Files.writeString(folder.resolve("hold.conf"), "hold-version yes\n");
        heldClusterDoesAllThatTheReleaseCouldAndGoesBack(launcher);
    }

    private void upgradeAndRaise(ClusterProcesses cluster, NodeProcess a, NodeProcess b) throws Exception {
        assertEquals(0, a.terminate(), a.stderr());
        hold(a.useCurrentBuild()).start();
        cluster.awaitCaughtUp();
        String refusal = String.valueOf(a.ask("RAFT", "VERSION", "RAISE"));
        assertTrue(refusal.contains("the program of b lacks version"), refusal);
        assertEquals(0, b.terminate(), b.stderr());
        hold(b.useCurrentBuild()).start();
        assertHeld(a);

        assertEquals("OK", a.ask("RAFT", "VERSION", "RAISE"));
        for (String group : allGroups()) {
            assertNotEquals(protocol, String.valueOf(RollingUpgradeIT.config(a, group, "protocol")), group);
            assertNotEquals(machineVersion, RollingUpgradeIT.config(a, group, "machine"), group);
        }
        assertHasLastWrite(b);
        StateComparisons.assertNoAlarm(cluster);
        Await.until("the audit line", () -> a.stderr().matches("(?is).*audit.*raft version raise.*"));
    }

    private ClusterProcesses cluster(String name, String... options) {
        return new ClusterProcesses(folder.resolve(name), options).launcher(program);
    }

    private NodeProcess prepare(ClusterProcesses cluster, String id) throws Exception {
        NodeProcess node = cluster.prepare(cluster.options()).withOption("--id", id);
        return node;
    }

    private NodeProcess hold(NodeProcess node) {
        return holdFile == null
                ? node.withOption("--protocol-max", protocol)
                : node.withoutOption("--config").withOption("--config", holdFile.toString());
    }

    /** Releases a restored cluster, whose nodes then take a snapshot that the release can read. */
    private static void release(NodeProcess... nodes) throws Exception {
        Map<NodeProcess, Object> snapshots = new HashMap<>();
        for (NodeProcess node : nodes) {
            assertTrue(String.valueOf(node.ask("RAFT", "HEALTH")).contains("RAFT RELEASE"));
            snapshots.put(node, node.ask("RAFT", "SNAPSHOT", "LIST"));
        }
        assertEquals("OK", nodes[0].askWithRetry("RAFT", "RELEASE"));
        for (NodeProcess node : nodes) {
            Await.until("a snapshot", () -> !Objects.equals(snapshots.get(node), node.ask("RAFT", "SNAPSHOT", "LIST")));
        }
    }

    private void goBack(NodeProcess node) throws Exception {
        assertEquals(0, node.terminate(), node.stderr());
        node.program(released)
                .withoutOption("--protocol-max")
                .withoutOption("--config")
                .start();
    }

    private void create(NodeProcess node, String group) throws Exception {
        Await.until(
                "the group " + group,
                () -> String.valueOf(node.ask("RAFT", "GROUP", "CREATE", group, "NODES", "a", "b"))
                        .matches("OK|.*EXISTS.*"));
        groups.add(group);
    }

    private void place(NodeProcess node, String... ids) throws Exception {
        for (String group : groups) {
            Object[] command = Stream.concat(Stream.of("RAFT", "GROUP", "PLACE", group), Stream.of(ids))
                    .toArray();
            Await.until(group + " to move", () -> "OK".equals(node.ask(command)));
        }
    }

    /** Writes to every group. A rise of the versions would precede that write, so they are checked afterwards. */
    private void assertHeld(NodeProcess node) throws Exception {
        String value = "write " + ++writes;
        for (String group : allGroups()) {
            Object reply = program.equals(COORDINATOR)
                    ? ask(node, group, "BLOB", "PUT", "/k", value)
                    : ask(node, group, "SET", "k", value);
            assertFalse(reply instanceof RespTestClient.ErrorReply, group + ": " + reply);
            assertEquals(protocol, String.valueOf(RollingUpgradeIT.config(node, group, "protocol")), group);
            assertEquals(
                    Objects.requireNonNull(machineVersion), RollingUpgradeIT.config(node, group, "machine"), group);
        }
    }

    private void assertHasLastWrite(NodeProcess node) throws Exception {
        for (String group : allGroups()) {
            Object reply =
                    program.equals(COORDINATOR) ? ask(node, group, "BLOB", "GET", "/k") : ask(node, group, "GET", "k");
            assertTrue(String.valueOf(reply).contains("write " + writes), group + ": " + reply);
        }
    }

    private List<String> allGroups() {
        return Stream.concat(Stream.of("default"), groups.stream()).toList();
    }

    /** A shard has the keys of connections that have selected no group. */
    private static @Nullable Object ask(NodeProcess node, String group, Object... command) throws IOException {
        try (RespTestClient client = new RespTestClient(node.port())) {
            if (!group.equals("default") && !group.startsWith("shard-")) {
                assertEquals(
                        List.of("OK"),
                        client.pipelineWithRetry(List.<Object[]>of(new Object[] {"RAFT", "GROUP", "USE", group})));
            }
            return client.pipelineWithRetry(List.<Object[]>of(command)).get(0);
        }
    }
}
