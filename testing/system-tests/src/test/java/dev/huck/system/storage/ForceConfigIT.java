package dev.huck.system.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.Engine;
import dev.huck.harness.KeyAssertions;
import dev.huck.harness.Layout;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RepositoryPaths;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests {@code bin/huck-log force-config}, which turns one node of a stuck three-node cluster into a new single-node
 * cluster.
 */
@Tag("long")
class ForceConfigIT {
    private static final Path PROGRAM = RepositoryPaths.bin("huck-log");
    private static final Pattern ADVICE = Pattern.compile("huck-log force-config --before (\\S+) DIR");
    private static final int KEYS = 3_000;

    @TempDir
    Path folder;

    /** Runs huck-log as a user would, asserts its exit code, and returns its output. */
    private static String run(int code, String stdin, Object... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(PROGRAM.toString()));
        Stream.of(arguments).map(Object::toString).forEach(command::add);
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(key -> key.startsWith("HUCK_"));
        environment.put("HUCK_BUILD", "never");
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        Process process = builder.start();
        try (OutputStream in = process.getOutputStream()) {
            in.write(stdin.getBytes(StandardCharsets.UTF_8));
        }
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(code, process.waitFor(), printed);
        return printed;
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted((one, other) -> other.compareTo(one)).toList()) {
                Files.delete(file);
            }
        }
    }

    @Test
    void forcedSurvivorKeepsItsDataAcceptsNewNodesAndRejectsAnOldMember() throws Exception {
        recoverFromOneSurvivor(Layout.ONE_GROUP);
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARDS", "OWN_GROUP"})
    void oneRunForcesAllGroupsOfTheSurvivor(Layout layout) throws Exception {
        recoverFromOneSurvivor(layout);
    }

    private void recoverFromOneSurvivor(Layout layout) throws Exception {
        try (ClusterProcesses cluster = layout.cluster(Engine.HUCK, folder).grow(3)) {
            layout.awaitGroups(cluster);
            NodeProcess leader = cluster.awaitLeader();
            KeyAssertions.writeKeys(layout, leader, "before:", KEYS);
            cluster.awaitCaughtUp();
            NodeProcess survivor = cluster.others(leader).get(0);
            NodeProcess oldMember = cluster.others(leader).get(1);
            awaitReplicated(survivor, layout.groups(), KEYS);
            assertTrue(
                    run(2, "", "verify", survivor.data()).contains("in use by another process (pid " + survivor.pid()));
            for (NodeProcess node : cluster.nodes()) {
                node.kill();
            }
            delete(leader.data());

            run(2, "yes\n", "force-config", survivor.data());
            String lost = "--lost=" + leader.address() + "," + oldMember.address();
            String said = layout == Layout.ONE_GROUP
                    ? run(0, "force\n", "force-config", survivor.data())
                    : run(0, "force\n", "force-config", lost, survivor.data());
            assertTrue(said.contains(oldMember.address()), said);
            String verified = run(0, "", "verify", survivor.data());
            assertTrue(verified.matches("(?s).*entries=\\d+ first=1 last=\\d+ term=\\d+ corrupt=0\n"), verified);

            survivor.start();
            cluster.awaitVoters(1);
            KeyAssertions.assertHasKeys(layout, survivor, "before:", KEYS);
            KeyAssertions.writeKeys(layout, survivor, "after:", KEYS);

            cluster.add();
            cluster.add();
            cluster.awaitVoters(3);
            cluster.awaitCommittedConfiguration(); // Until then, a quorum needs the survivor.
            layout.awaitGroups(cluster);

            // The old member restarts with the old cluster's configuration, which still contains the survivor's
            // address.
            oldMember.start();
            ClusterProcesses.await(
                    "a refusal", () -> survivor.stderr().contains("this node belongs to cluster") ? survivor : null);
            assertTrue(String.valueOf(oldMember.ask("GET", "before:1")).contains("CLUSTERDOWN"));
            assertEquals("3", survivor.info("raft").get("raft_num_nodes"));
            oldMember.kill();

            survivor.kill();
            NodeProcess next = cluster.awaitLeader();
            KeyAssertions.assertHasKeys(layout, next, "before:", KEYS);
            KeyAssertions.assertHasKeys(layout, next, "after:", KEYS);
        }
    }

    /** Follows the manual after three of five nodes are lost. Each group's name says which of its replicas survive. */
    @Test
    void onlyGroupsWithoutAQuorumAreForcedAndEachOnOneNode() throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(folder).grow(5)) {
            List<NodeProcess> nodes = List.copyOf(cluster.nodes());
            List<String> ids = nodes.stream().map(NodeProcess::address).toList();
            NodeProcess first = nodes.get(0);
            NodeProcess second = nodes.get(1);
            Map<String, List<Integer>> groups = Map.of(
                    "quorum",
                    List.of(0, 1, 2),
                    "first",
                    List.of(0, 2, 3),
                    "second",
                    List.of(1, 3, 4),
                    "both",
                    List.of(0, 1, 2, 3, 4),
                    "none",
                    List.of(2, 3, 4));
            for (String group : new TreeSet<>(groups.keySet())) {
                List<Object> create = new ArrayList<>(List.of("RAFT", "GROUP", "CREATE", group, "NODES"));
                groups.get(group).forEach(node -> create.add(ids.get(node)));
                assertEquals("OK", first.ask(create.toArray()));
                assertEquals("OK", ask(first, group, "SET", "name0", group));
            }
            awaitReplicated(first, List.of("first"), 1);
            awaitReplicated(second, List.of("second"), 1);
            awaitReplicated(second, List.of("both"), 1);
            cluster.awaitCaughtUp();
            nodes.forEach(NodeProcess::close);

            String lost = "--lost=" + String.join(",", ids.subList(2, 5));
            assertTrue(run(2, "", "force-config", lost + ",typo", first.data())
                    .contains("no group here has the member 'typo'"));
            assertTrue(run(2, "", "force-config", lost, nodes.get(2).data()).contains("names as lost"));
            String saidFirst = run(0, "", "force-config", "--yes", lost, "--newest=default", first.data());
            assertTrue(saidFirst.contains("Group quorum: Not changed, because a majority"), saidFirst);
            assertTrue(saidFirst.contains("Add --newest both on one node only"), saidFirst);
            String saidSecond = run(0, "", "force-config", "--yes", lost, "--newest=both", second.data());
            assertTrue(saidSecond.contains("Group default: Not changed, although"), saidSecond);

            first.start();
            Path old = Files.move(second.data(), folder.resolve("old"));
            Files.move(
                    old.resolve("groups"), Files.createDirectory(second.data()).resolve("groups"));
            second.start();
            cluster.awaitVoters(2);
            for (String group : List.of("quorum", "first", "second", "both")) {
                Await.until(group + " has its data", () -> group.equals(ask(first, group, "GET", "name0")));
            }
            cluster.add();
            cluster.awaitVoters(3);
            assertEquals("OK", first.ask("RAFT", "GROUP", "RESTORE", "none", "EMPTY"));
            assertEquals("OK", first.ask("RAFT", "GROUP", "PLACE", "both", ids.get(0), ids.get(1)));
            for (String id : ids.subList(2, 5)) {
                String reply = String.valueOf(first.ask("RAFT", "GROUP", "DRAIN", id));
                assertTrue(reply.equals("OK") || reply.contains("a lost node needs no draining"), reply);
            }
            for (String group : List.of("quorum", "first", "second", "none")) {
                awaitGroup(first, group, 3);
            }
            String list = String.valueOf(first.ask("RAFT", "GROUP", "LIST"));
            assertTrue(ids.subList(2, 5).stream().noneMatch(list::contains), list);
        }
    }

    private static String ask(NodeProcess node, String group, Object... words) throws IOException {
        try (RespTestClient client = new RespTestClient(node.port())) {
            Object selected = client.pipelineWithRetry(List.<Object[]>of(new Object[] {"RAFT", "GROUP", "USE", group}))
                    .get(0);
            assertEquals("OK", selected);
            assertEquals("OK", client.call("RAFT", "READ", "LOW"));
            return String.valueOf(
                    client.pipelineWithRetry(List.<Object[]>of(words)).get(0));
        }
    }

    /** Waits until a node's own replicas of the groups have that many keys. */
    private static void awaitReplicated(NodeProcess node, List<String> groups, int keys) throws Exception {
        Await.until("the replicas have all keys", () -> {
            long found = 0;
            for (String group : groups) {
                found += Long.parseLong(ask(node, group, "DBSIZE"));
            }
            return found >= keys;
        });
    }

    /** Waits until a group has regained its voters. */
    private static void awaitGroup(NodeProcess node, String name, int voters) throws Exception {
        Await.until(
                name + " has " + voters + " voters",
                () -> node.ask("RAFT", "GROUP", "LIST") instanceof List<?> all
                        && all.stream()
                                .anyMatch(group -> group instanceof List<?> fields
                                        && name.equals(fields.get(fields.indexOf("name") + 1))
                                        && fields.get(fields.indexOf("voters") + 1) instanceof List<?> ids
                                        && ids.size() == voters));
    }

    @Test
    void forceConfigDropsAScriptThatStallsAllNodesAndKeepsAcknowledgedWrites() throws Exception {
        // Lua hashes a number by the sum of its two halves, so all these table keys collide, and each insertion is
        // slower than the last.
        String script = "redis.call('SET', 'half', 'done') local all = {}"
                + " for i = 1, 1e6 do all[2 ^ 52 + i * (2 ^ 32 - 1)] = true end";
        try (ClusterProcesses cluster =
                ClusterProcesses.withStableLeader(folder).grow(3)) {
            NodeProcess leader = cluster.awaitLeader();
            NodeProcess survivor = cluster.others(leader).get(0);
            KeyAssertions.writeKeys(leader, "before:", KEYS);
            ClusterProcesses.await("a script", () -> leader.ask("EVAL", "return 1", 0) instanceof Long ? leader : null);
            try (Socket client = new Socket(leader.host(), leader.port())) {
                String commands = "SET earlier 1\r\nEVAL \"" + script + "\" 0\r\nSET later 1\r\n";
                client.getOutputStream().write(commands.getBytes(StandardCharsets.UTF_8));
                ClusterProcesses.await(
                        "advice", () -> ADVICE.matcher(survivor.stderr()).find() ? survivor : null);
            }
            Matcher advice = ADVICE.matcher(survivor.stderr());
            assertTrue(advice.find());
            for (NodeProcess node : cluster.nodes()) {
                node.kill();
            }

            run(0, "force\n", "force-config", "--before", advice.group(1), survivor.data());
            run(0, "", "verify", survivor.data());
            survivor.start();
            cluster.awaitVoters(1);
            NodeProcess joined = cluster.add();
            cluster.awaitVoters(2);
            KeyAssertions.assertHasKeys(survivor, "before:", KEYS);
            assertEquals(1L, joined.askWithRetry("DEL", "earlier"));
            assertEquals(0L, joined.askWithRetry("EXISTS", "half", "later"));
        }
    }
}
