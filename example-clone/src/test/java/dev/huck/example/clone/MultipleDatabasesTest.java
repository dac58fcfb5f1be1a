package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.RespTestClient;
import dev.huck.harness.RespTestClient.ErrorReply;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests multiple databases with clients that are connected to a follower. {@link RedisComparisonIT} compares the
 * commands with Redis.
 */
@Tag("ci")
class MultipleDatabasesTest {
    @RegisterExtension
    static final TestCluster CLUSTER = TestCluster.of(3, CloneMachine::new)
            // Election timeouts are long because an election wakes all blocked clients, and a busy host could start
            // one.
            .options(options ->
                    options.electionTimeoutMin(Duration.ofSeconds(2)).electionTimeoutMax(Duration.ofSeconds(4)));

    private RespTestClient zero;
    private RespTestClient three;

    @BeforeEach
    void connect() throws IOException {
        CLUSTER.send("FLUSHALL");
        String address = CLUSTER.node((CLUSTER.leader() + 1) % 3).address();
        zero = new RespTestClient(Integer.parseInt(address.split(":")[1]));
        three = new RespTestClient(Integer.parseInt(address.split(":")[1]));
        assertEquals("OK", line(three, "SELECT 3"));
    }

    @AfterEach
    void disconnect() throws IOException {
        line(zero, "CONFIG SET maxmemory-policy noeviction");
        zero.close();
        three.close();
    }

    private static Object line(RespTestClient client, String line) throws IOException {
        return client.call((Object[]) line.split(" "));
    }

    private void awaitInfo(String text) throws Exception {
        ClusterProcesses.await(text, () -> CLUSTER.send("INFO").asString().contains(text) ? text : null);
    }

    @Test
    void connectionSeesItsSelectedDatabaseAtEveryConsistencyLevel() throws Exception {
        line(zero, "SET k zero");
        line(three, "SET k three");
        for (String level : List.of("HIGH", "MEDIUM", "LOW")) {
            line(three, "RAFT READ " + level);
            assertEquals("three", line(three, "GET k"), level);
        }
        assertEquals("zero", line(zero, "GET k"));
        assertEquals("three", three.call("EVAL", "return redis.call('GET', 'k')", 0));
        assertEquals("zero", three.call("EVAL", "redis.call('SELECT', 0) return redis.call('GET', 'k')", 0));
        assertEquals("three", line(three, "GET k"));
        assertTrue(line(three, "CLIENT INFO").toString().contains(" db=3 "));
        assertTrue(line(zero, "INFO keyspace").toString().contains("db3:keys=1,"));
        assertEquals(List.of("databases", "16"), line(zero, "CONFIG GET databases"));
        assertEquals(new ErrorReply("ERR DB index is out of range"), line(three, "SELECT 16"));
        line(three, "RESET");
        assertEquals("zero", line(three, "GET k"));
    }

    @Test
    void blockedClientIgnoresOtherDatabasesAndIsWokenBySwapdb() throws Exception {
        three.send("BLPOP", "jobs", "0");
        awaitInfo("waiting_commands:1");
        line(zero, "RPUSH jobs a b");
        assertEquals(2L, line(zero, "LLEN jobs"));
        line(zero, "SWAPDB 0 3");
        assertEquals(List.of("jobs", "a"), three.receive());
        assertEquals(0L, line(zero, "DBSIZE"));
    }

    @Test
    void watchAppliesToTheDatabaseThatWasSelectedAtTheTime() throws Exception {
        for (String change : List.of("SET k 1", "MOVE k 3")) {
            line(three, "WATCH k");
            line(zero, change);
            line(three, "MULTI");
            line(three, "DBSIZE");
            assertEquals(change.startsWith("SET") ? List.of(0L) : null, line(three, "EXEC"), change);
        }
    }

    @Test
    void transactionMaySelectOtherDatabasesButMustEndInItsOwn() throws Exception {
        for (String each : List.of("MULTI", "SET k zero", "SELECT 3", "SET k three", "SELECT 0", "EXEC")) {
            line(zero, each);
        }
        assertEquals("three", line(three, "GET k"));
        for (String each : List.of("MULTI", "DEL k", "SELECT 3")) {
            line(zero, each);
        }
        assertTrue(
                assertInstanceOf(ErrorReply.class, line(zero, "EXEC")).message().contains("SELECT before MULTI"));
        assertEquals("zero", line(zero, "GET k"));
    }

    @Test
    void readsAtAFollowerUpdateTheAccessFrequencyAtTheLeader() throws Exception {
        line(zero, "CONFIG SET maxmemory-policy allkeys-lfu");
        line(zero, "MSET read 1 unread 1");
        line(zero, "GET read");
        ClusterProcesses.await(
                "the read in the log",
                () -> CLUSTER.send("OBJECT", "FREQ", "read").asLong() == 6 ? "" : null);
        assertEquals(5, CLUSTER.send("OBJECT", "FREQ", "unread").asLong());
        assertNull(line(three, "OBJECT FREQ read"));
    }

    @Test
    void snapshotContainsAllDatabasesWithTheirExpiryTimes() throws Exception {
        SynchronousTestNode node = new SynchronousTestNode(new CloneMachine());
        for (String each : List.of("SET a 0", "SELECT 15", "RPUSH l x", "SET a 15 PX 10", "COPY l l DB 2")) {
            node.line(each);
        }
        SynchronousTestNode restored = SynchronousTestNode.restored(node.snapshot());
        assertArrayEquals(node.snapshot(), restored.snapshot());
        restored.advanceClock(11);
        assertEquals(1, restored.tick());
        assertEquals("0", restored.line("GET a").asString());
        restored.line("SELECT 15");
        assertEquals(1, restored.line("DBSIZE").asLong());
        restored.line("SELECT 2");
        assertEquals("x", restored.line("LPOP l").asString());
    }

    @Test
    void nonZeroDatabasesAreRefusedUntilAllMembersAreUpgraded() {
        SynchronousTestNode node = new SynchronousTestNode(new CloneMachine());
        node.version(1);
        node.line("SELECT 1");
        assertTrue(((Result.Error) node.line("SET a 1")).message().contains("are older"));
        node.hasJustStarted();
        assertTrue(((Result.Error) node.line("SET a 1")).message().startsWith("ERR unknown command 'in-database'"));
    }
}
