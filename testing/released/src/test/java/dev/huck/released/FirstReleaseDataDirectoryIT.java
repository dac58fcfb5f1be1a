package dev.huck.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.KeyAssertions;
import dev.huck.harness.LauncherProcess;
import dev.huck.harness.NodeProcess;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that the data directories of the first release open with their strings, their client session and their
 * members.
 */
@Tag("long")
class FirstReleaseDataDirectoryIT {
    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"lmdb", "chronicle"})
    void firstReleaseDirectoryOpensWithAllData(String store) throws Exception {
        try (NodeProcess node = new NodeProcess(folder, Ports.free(), List.of())) {
            RecordedReleaseFiles.first().unpack("clone-" + store, node.data());
            assertEquals(
                    "entries=214 first=2 last=215 term=3 corrupt=0\n", runHuckLog("verify", node.data(), "entries="));
            String info = runHuckLog("info", node.data(), "member         b").replaceAll(" +", " ");
            assertTrue(info.contains("\nnode a at 127.0.0.1:7591\n"), info);
            assertTrue(info.contains("\nterm 3\nvote a "), info);
            assertTrue(info.contains("\nbackend " + store + "\n"), info);

            node.start();
            awaitLeadership(node);
            assertEquals("[a voter, b learner]", members(node).toString());
            // The session's client can retry an unanswered command, and continues its sequence numbers.
            Object session = node.ask("GET", "session");
            assertEquals(1L, node.ask("RAFT", "SESSION", "DO", session, 1, 1, "INCR", "counter"));
            assertEquals(2L, node.ask("RAFT", "SESSION", "DO", session, 2, 1, "INCR", "counter"));
            assertEquals(3L, node.ask("RAFT", "SESSION", "DO", session, 3, 3, "INCR", "counter"));

            Map<String, String> contents = new TreeMap<>(Map.of(
                    "awake", "yes", "counter", "3", "long", "x".repeat(10_000) + "y", "session", session.toString()));
            for (int i = 0; i < 200; i++) {
                contents.put("key:" + i, "value:" + i);
            }
            contents.put("key:0", "after the snapshot");
            assertEquals(contents, KeyAssertions.readAllKeys(node));
            assertEquals(0, node.terminate(), node.stderr());
        }
    }

    private static String runHuckLog(String command, Path data, String until) throws Exception {
        try (LauncherProcess program = new LauncherProcess("huck-log", command, data.toString())) {
            String printed = program.readUntil(until);
            assertEquals(0, program.awaitExit(), printed);
            return printed;
        }
    }

    private static List<String> members(NodeProcess node) throws IOException {
        List<?> config = (List<?>) node.ask("RAFT", "CONFIG");
        return ((List<?>) config.get(config.indexOf("members") + 1))
                .stream()
                        .map(member -> (List<?>) member)
                        .map(member -> value(member, "id") + " " + value(member, "voting"))
                        .sorted()
                        .toList();
    }

    private static Object value(List<?> pairs, String name) {
        return pairs.get(pairs.indexOf(name) + 1);
    }

    private static void awaitLeadership(NodeProcess node) throws Exception {
        ClusterProcesses.await("a leader", () -> "Leader".equals(node.stats().get("state")) ? node : null);
    }
}
