package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.common.HostPort;
import dev.huck.example.clone.store.ReplicatedSettings;
import dev.huck.harness.Await;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code PSYNC}, the fence and {@code SHARDCHECK} on one node. */
@Tag("ci")
class ReplicationCommandsTest {
    @RegisterExtension
    final TestCluster cluster =
            TestCluster.of(1, CloneMachine::new).options(options -> options.durability(Durability.MEDIUM));

    private int port() {
        return HostPort.parse(cluster.node(0).address()).orElseThrow().port();
    }

    private String send(String... lines) throws IOException {
        try (RespTestClient client = new RespTestClient(port())) {
            return ClusterPortFixture.pipeline(client, lines);
        }
    }

    private String psync(String id, long offset) throws IOException {
        try (RespTestClient follower = new RespTestClient(port())) {
            return String.valueOf(follower.call("PSYNC", id, offset + 1));
        }
    }

    private void restartFromASnapshot() {
        assertFalse(cluster.send("SAVE").isError());
        cluster.kill(0);
        cluster.restart(0);
        assertFalse(cluster.send("REPLICATION", "STATUS").isError());
    }

    @Test
    void followerContinuesAfterARestartButOnlyWithinTheBacklogAndTheHistory() throws Exception {
        cluster.send("REPLICATION", "BACKLOG", "16kb");
        String[] start = psync("?", -2).split(" ", -1);
        assertEquals("FULLRESYNC", start[0]);
        long offset = Long.parseLong(start[2]);
        send("MULTI", "SADD set only", "SPOP set", "EXEC");
        long end = ((Result.Array) cluster.send("REPLICATION", "STATUS"))
                .elements()
                .get(3)
                .asLong();
        restartFromASnapshot();
        try (RespTestClient follower = new RespTestClient(port())) {
            assertTrue(
                    String.valueOf(follower.call("PSYNC", start[1], offset + 1)).startsWith("CONTINUE"));
            List<String> received = new ArrayList<>();
            while (!received.contains("[exec]")) {
                received.add(String.valueOf(follower.receive()).toLowerCase(Locale.ROOT));
                received.removeIf(command -> command.startsWith("[ping"));
            }
            assertEquals(List.of("[multi]", "[sadd, set, only]", "[del, set]", "[exec]"), received);
        }
        cluster.send("SET", "later", "x".repeat(1_000));
        assertTrue(
                psync(start[1], end + 500).startsWith("FULLRESYNC"),
                "the follower has bytes that this cluster never had");
        cluster.send("SET", "large", "x".repeat(200_000));
        cluster.send("SET", "large", "x".repeat(200_000));
        Await.until(
                "the backlog drops the start",
                () -> !cluster.send("SET", "large", "x".repeat(70_000)).isError()
                        && psync(start[1], offset).startsWith("FULLRESYNC"));
    }

    @Test
    void repliesShowTheRealSizeOfTheBacklog() throws Exception {
        cluster.send("config-set", ReplicatedSettings.HEAP_SIZE, 800 << 20);
        assertEquals(
                "[OK, OK limited to 104857600 bytes, an eighth of the heap]",
                send("REPLICATION BACKLOG 100mb", "REPLICATION BACKLOG 1gb"));
        assertTrue(send("REPLICATION STATUS").contains("backlog-size, 104857600, backlog-size-requested, 1073741824"));
    }

    @Test
    void clusterWithoutAFollowerKeepsNoStream() throws Exception {
        cluster.send("SET", "key", "value");
        assertTrue(cluster.send("INFO", "follow").asString().contains("followed_backlog_bytes:0"));
    }

    @Test
    void fenceStopsReadsAndEveryKindOfWriteAlsoAfterARestart() throws Exception {
        try (RespTestClient queued = new RespTestClient(port())) {
            ClusterPortFixture.pipeline(queued, "SET key 1", "MULTI", "INCR key");
            cluster.send("REPLICATION", "FENCE", "new.example:7481");
            assertEquals("[EXECABORT]", ClusterPortFixture.pipeline(queued, "EXEC"));
        }
        restartFromASnapshot();
        assertEquals(
                "[READONLY, READONLY, READONLY, READONLY, READONLY]",
                send("INCR key", "EVAL return(redis.call('incr','key')) 0", "FLUSHALL", "FUNCTION FLUSH", "GET key"));
        assertEquals("[OK, READONLY, QUEUED, EXECABORT]", send("MULTI", "INCR key", "GET key", "EXEC"));
        assertEquals("[OK, OK, QUEUED, [2]]", send("REPLICATION UNFENCE", "MULTI", "INCR key", "EXEC"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SELECT 1                            | database 1: is used, as by SELECT
            MULTI,SELECT 1,GET a,SELECT 0,EXEC  | SELECT: ERR SELECT is not allowed
            MULTI,SCRIPT LOAD return(1),EXEC    | SCRIPT LOAD in a transaction
            MULTI,FUNCTION FLUSH,EXEC           | FUNCTION FLUSH in a transaction
            WATCH a,WATCH b,UNWATCH             | WATCH: keys in several slots, such as 'a' and 'b'
            """)
    void shardCheckFindsWhatLeavesNoKeysAcrossSlotsInTheLog(String lines, String finding) throws Exception {
        send("SHARDCHECK START");
        send("SELECT 0", "SCRIPT LOAD return(1)", "WATCH {a}1", "WATCH {a}2", "GET b", "MULTI", "SELECT 0", "EXEC");
        send(lines.split(",", -1));
        Await.until(finding, () -> send("SHARDCHECK REPORT").contains(finding));
        assertTrue(send("SHARDCHECK REPORT").contains("findings: 1;"), send("SHARDCHECK REPORT"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"PUBLISH channel message", "DBSIZE"})
    void shardCheckFindsAClientThatHasSelectedItsDatabaseBeforeTheStart(String line) throws Exception {
        try (RespTestClient early = new RespTestClient(port())) {
            early.call("SELECT", 2);
            send("SHARDCHECK START");
            ClusterPortFixture.pipeline(early, line);
        }
        Await.until("the finding", () -> send("SHARDCHECK REPORT").contains("database 2: is used"));
    }

    @Test
    void shardCheckNamesWhatShardsWouldRefuse() throws Exception {
        send("SHARDCHECK START", "SET {a}1 1", "RENAME {a}1 {a}2", "MULTI", "INCR {a}1", "INCR {a}2", "EXEC");
        assertEquals("[[no findings; the check is on]]", send("SHARDCHECK REPORT"));
        send(
                "SINTER a b",
                "MULTI",
                "INCR c",
                "INCR d",
                "EXEC",
                "EVAL return(redis.call('get','other')) 1 key",
                "SELECT 3",
                "SET key 1");
        Await.until("five findings", () -> send("SHARDCHECK REPORT").contains("findings: 5"));
        String report = send("SHARDCHECK REPORT");
        assertTrue(report.contains("a script with GET: keys in several slots, such as 'key' and 'other'"), report);
        send("EVAL return(redis.call('incr','any')) 0");
        assertTrue(send("SHARDCHECK REPORT").contains("a script with INCR and without KEYS"));
        assertTrue(report.contains("SINTER: ") && report.contains("database 3: has 1 keys"), report);
    }
}
