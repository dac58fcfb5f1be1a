package dev.huck.system.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.KeyAssertions;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RepositoryPaths;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code bin/huck-log force-config}, which turns one node of a stuck three-node cluster into a new single-node
 * cluster.
 */
@Tag("ci")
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
        try (ClusterProcesses cluster = new ClusterProcesses(folder).grow(3)) {
            NodeProcess leader = cluster.awaitLeader();
            KeyAssertions.writeKeys(leader, "before:", KEYS);
            cluster.awaitCaughtUp();
            NodeProcess survivor = cluster.others(leader).get(0);
            NodeProcess oldMember = cluster.others(leader).get(1);
            assertTrue(
                    run(2, "", "verify", survivor.data()).contains("in use by another process (pid " + survivor.pid()));
            for (NodeProcess node : cluster.nodes()) {
                node.kill();
            }
            delete(leader.data());

            run(2, "yes\n", "force-config", survivor.data());
            String said = run(0, "force\n", "force-config", survivor.data());
            assertTrue(said.contains(oldMember.address()), said);
            String verified = run(0, "", "verify", survivor.data());
            assertTrue(verified.matches("(?s).*entries=\\d+ first=1 last=\\d+ term=\\d+ corrupt=0\n"), verified);

            survivor.start();
            cluster.awaitVoters(1);
            KeyAssertions.assertHasKeys(survivor, "before:", KEYS);
            KeyAssertions.writeKeys(survivor, "after:", KEYS);

            cluster.add();
            cluster.add();
            cluster.awaitVoters(3);
            cluster.awaitCommittedConfiguration(); // Until then, a quorum needs the survivor.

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
            KeyAssertions.assertHasKeys(next, "before:", KEYS);
            KeyAssertions.assertHasKeys(next, "after:", KEYS);
        }
    }

    @Test
    @Tag("long")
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
