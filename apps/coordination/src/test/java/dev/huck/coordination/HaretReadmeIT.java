package dev.huck.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Result;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends the example session from Haret's README to a follower. The replies match the README, except that Haret prints
 * session numbers beside the version, and no version for CREATE. This test uses the namespace default;
 * {@link NamespacesIT} creates the README's namespace.
 */
@Tag("ci")
class HaretReadmeIT {
    @TempDir
    Path folder;

    @Test
    void everyCommandInHaretReadmeGetsTheDocumentedReply() throws Exception {
        // Long timeouts prevent unplanned elections, in which a write at a follower might end in UNKNOWN.
        String[] steady = {"--election-timeout-min", "2s", "--election-timeout-max", "4s"};
        try (ClusterProcesses cluster =
                new ClusterProcesses(folder, steady).launcher("coordinator").grow(3)) {
            NodeProcess leader = cluster.awaitLeader();
            NodeProcess follower = cluster.others(leader).get(0);
            assertReplies(
                    follower,
                    List.of(
                            "list-namespaces", "[default]",
                            "enter default", "OK",
                            "create set /some/other/node", "[OK 0]",
                            "set insert /some/other/node hi", "[true 1]",
                            "set contains /some/other/node hi", "[true 1]",
                            "set contains /some/other/node h", "[false 1]",
                            "create set /some/set", "[OK 0]",
                            "set insert /some/set blah", "[true 1]",
                            "set intersection /some/set /some/other/node", "[]",
                            "set union /some/set /some/other/node", "[blah hi]"));
            // redis-cli builds its argument hints from COMMAND DOCS.
            String docs = CoordinatorShell.text(follower.result("COMMAND", "DOCS", "set"));
            assertTrue(docs.matches(".*set\\|insert .*arguments .*name path .*name value .*"), docs);
            leader.kill();
            cluster.awaitLeader();
            assertReplies(
                    follower, List.of("enter default", "OK", "set union /some/set /some/other/node", "[blah hi]"));
            String other = CoordinatorShell.text(follower.result("enter", "test-ns"));
            assertTrue(other.startsWith("NOTFOUND "), other);
        }
    }

    private static void assertReplies(NodeProcess node, List<String> lines) throws Exception {
        try (RespTestClient wire = new RespTestClient(node.port())) {
            for (int i = 0; i < lines.size(); i += 2) {
                Result reply = wire.result((Object[]) lines.get(i).split(" "));
                assertEquals(lines.get(i + 1), CoordinatorShell.text(reply), lines.get(i));
            }
        }
    }
}
