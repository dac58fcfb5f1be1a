package dev.huck.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.Engine;
import dev.huck.harness.Layout;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests commands that a release lacks, in a cluster in which some nodes still run that release. */
@Tag("long")
class MixedVersionCommandsIT {
    private static final String OLDER =
            "ERR not done: some nodes of this cluster are older and lack this command, or an"
                    + " option of it; update them, then try again";

    /** Stores an order, the reply of a new command, and whether a new command and a new node command are known. */
    private static final String VERSION_DEPENDENT_SCRIPT =
            """
            local reply = redis.pcall('DELIFEQ', 'lock', 'owner')
            local result = table.concat({
                table.concat(redis.call('SMEMBERS', 'set'), ','),
                type(reply) == 'table' and reply.err or reply,
                tostring((pcall(redis.acl_check_cmd, 'DELIFEQ', 'lock', 'owner'))),
                tostring((pcall(redis.acl_check_cmd, 'WAITAOF', 0, 0, 0)))}, ' ')
            redis.call('SET', KEYS[1], result)
            return result
            """;

    /** Stores which of the given commands and subcommands are unknown to the node's ACL check. */
    private static final String UNKNOWN_COMMANDS_SCRIPT =
            """
            local unknown = {}
            for name in ARGV[1]:gmatch('%S+') do
                local words = {}
                for word in name:gmatch('[^|]+') do words[#words + 1] = word end
                if not pcall(redis.acl_check_cmd, unpack(words)) then unknown[#unknown + 1] = name end
            end
            return redis.call('SET', KEYS[1], table.concat(unknown, ' '))
            """;

    @TempDir
    Path folder;

    @Test
    void newCommandsAreRefusedUntilAllNodesSupportThem() throws Exception {
        List<String> release = RecordedReleaseFiles.first().cloneCommand();
        try (ClusterProcesses cluster = new ClusterProcesses(folder)) {
            // The first node sets the timeouts for the cluster. Long timeouts keep the upgraded node the leader for as
            // long as the test needs.
            NodeProcess first = cluster.prepare(ClusterProcesses.LONG_TIMEOUTS)
                    .program(release)
                    .start();
            NodeProcess second = cluster.prepare(List.of("-j", first.address()))
                    .program(release)
                    .start();
            NodeProcess updated = cluster.add();
            cluster.awaitVoters(3);
            transferLeadershipTo(cluster, updated);

            assertEquals("OK", updated.ask("SET", "key", "value"));
            assertEquals(new RespTestClient.ErrorReply(OLDER), updated.ask("LPUSH", "list", "a"));
            assertEquals(new RespTestClient.ErrorReply(OLDER), updated.ask("SET", "key", "value", "EX", "100"));
            assertTransactionRefused(updated);
            DigestComparisons.await(updated, Layout.ONE_GROUP);

            for (NodeProcess old : List.of(first, second)) {
                assertEquals(0, old.terminate(), old.stderr());
                old.useCurrentBuild().start();
                cluster.awaitCaughtUp();
            }
            NodeProcess leader = cluster.awaitLeader();
            ClusterProcesses.await(
                    "the new commands", () -> Long.valueOf(1).equals(leader.ask("LPUSH", "list", "a")) ? leader : null);
            assertEquals("OK", leader.ask("SET", "key", "value", "EX", "100"));
            for (NodeProcess node : cluster.nodes()) {
                assertFalse(node.stderr().contains("differ"), node.stderr());
            }

            cluster.awaitCaughtUp(); // The other two nodes may have agreed on the new version without the third.
            second.terminate();
            second.program(release).launch();
            assertTrue(second.awaitExit() != 0, "a node of the release can't follow any more");
            assertTrue(second.stderr().contains("version 7"), second.stderr());
        }
    }

    static Stream<RecordedReleaseFiles> thirdAndLaterReleases() {
        return RecordedReleaseFiles.all().stream().skip(2);
    }

    @ParameterizedTest
    @MethodSource("thirdAndLaterReleases")
    void scriptsKnowOnlyTheCommandsOfAReleaseUntilAllNodesAreUpdated(RecordedReleaseFiles release) throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.withStableLeader(folder, "--consistency", "low")) {
            NodeProcess old = cluster.prepare(cluster.options())
                    .program(release.cloneCommand())
                    .start();
            NodeProcess updated = cluster.add();
            cluster.awaitVoters(2);
            List<?> names = (List<?>) updated.ask("COMMAND", "LIST");
            String allNames = names.stream().map(String::valueOf).collect(Collectors.joining(" "));
            assertEquals("OK", old.ask("EVAL", UNKNOWN_COMMANDS_SCRIPT, "1", "unknown", allNames));
            String calls =
                    "for _, name in ipairs{'replication', 'shardcheck', 'shardcheck-finding', 'replication-ping'} do"
                            + " redis.call('APPEND', KEYS[1], redis.pcall(name, 'stop').err) end";
            old.ask("EVAL", calls, "1", "errors");
            cluster.awaitCaughtUp();
            for (String key : List.of("unknown", "errors")) {
                assertNotNull(old.ask("GET", key));
                assertEquals(old.ask("GET", key), updated.ask("GET", key));
            }
        }
    }

    /** The second release has no groups. */
    @ParameterizedTest
    @EnumSource(Engine.class)
    void scriptsBehaveAsInTheSecondReleaseUntilAllNodesAreUpdated(Engine engine) throws Exception {
        try (ClusterProcesses cluster = engine.cluster(folder, "--consistency", "low")) {
            List<String> release = RecordedReleaseFiles.all().get(1).cloneCommand(engine);
            // With low consistency, each node answers a read from the data that it has computed itself.
            List<String> options = new ArrayList<>(ClusterProcesses.LONG_TIMEOUTS);
            options.addAll(cluster.options());
            NodeProcess old = cluster.prepare(options).program(release).start();
            NodeProcess updated =
                    cluster.prepare(options).withOption("-j", old.address()).start();
            cluster.awaitVoters(2);
            cluster.prepare(options).withOption("-j", old.address()).start();
            cluster.awaitVoters(3);
            transferLeadershipTo(cluster, updated);

            assertEquals(2L, updated.ask("SADD", "set", "9", "10"));
            assertEquals(new RespTestClient.ErrorReply(OLDER), updated.ask("DELIFEQ", "lock", "owner"));
            String before = "10,9 ERR Unknown Redis command called from script false false";
            for (NodeProcess node : List.of(updated, old)) {
                assertEquals(before, node.ask("EVAL", VERSION_DEPENDENT_SCRIPT, "1", "before"));
            }

            List<?> names = (List<?>) updated.ask("COMMAND", "LIST");
            String allNames = names.stream().map(String::valueOf).collect(Collectors.joining(" "));
            assertEquals("OK", updated.ask("EVAL", UNKNOWN_COMMANDS_SCRIPT, "1", "unknown", allNames));

            cluster.awaitCaughtUp();
            for (NodeProcess node : cluster.nodes()) {
                assertEquals(before, node.ask("GET", "before"));
                assertEquals(old.ask("GET", "unknown"), node.ask("GET", "unknown"));
            }

            assertEquals(0, old.terminate(), old.stderr());
            old.useCurrentBuild().start();
            ClusterProcesses.await(
                    "the new commands",
                    () -> Long.valueOf(0).equals(updated.ask("DELIFEQ", "lock", "owner")) ? updated : null);
            assertEquals("9,10 0 true true", old.ask("EVAL", VERSION_DEPENDENT_SCRIPT, "1", "after"));
            cluster.awaitCaughtUp();
            assertEquals(before, old.ask("GET", "before"));
            for (NodeProcess node : cluster.nodes()) {
                assertFalse(node.stderr().contains("differ"), node.stderr());
            }
        }
    }

    private static void assertTransactionRefused(NodeProcess node) throws IOException {
        try (RespTestClient wire = new RespTestClient(node.port())) {
            assertEquals("OK", wire.call("MULTI"));
            assertEquals("QUEUED", wire.call("SET", "key", "other"));
            assertEquals(new RespTestClient.ErrorReply(OLDER), wire.call("EXEC"));
            assertEquals("value", wire.call("GET", "key"));
        }
    }

    private static void transferLeadershipTo(ClusterProcesses cluster, NodeProcess node) throws Exception {
        ClusterProcesses.await(node.address() + " to lead", () -> {
            NodeProcess leader = cluster.awaitLeader();
            return leader == node || "OK".equals(leader.ask("RAFT", "TRANSFER", node.address())) ? node : null;
        });
        ClusterProcesses.await(node.address() + " leads", () -> cluster.awaitLeader() == node ? node : null);
    }
}
