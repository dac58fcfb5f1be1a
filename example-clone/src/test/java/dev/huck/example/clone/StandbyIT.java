package dev.huck.example.clone;

import static dev.huck.example.clone.RedisImportCommandsTest.encoded;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.common.HostPort;
import dev.huck.harness.Await;
import dev.huck.harness.BackgroundProgram;
import dev.huck.harness.ReferenceRedisServer;
import dev.huck.harness.RequiredPrograms;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.Health;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when {@code follow} takes a new copy, and when it refuses. The clusters run in this process, and have one node each. */
@Tag("long")
class StandbyIT {
    @TempDir
    Path folder;

    private final List<AutoCloseable> started = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        for (int i = started.size() - 1; i >= 0; i--) {
            started.get(i).close();
        }
    }

    private TestCluster start(int shards) throws Exception {
        TestCluster cluster = TestCluster.of(1, CloneMachine::new)
                .options(options ->
                        options.durability(Durability.MEDIUM).shards(shards).relaxedShards(true))
                .start();
        started.add(cluster);
        Await.until(
                "the shards",
                () -> ask(cluster, "DBSIZE").equals("[0]")
                        && (shards == 0 || ask(cluster, "INFO cluster").contains("shards:")));
        for (int shard = 0; shard < shards; shard++) {
            String use = "RAFT GROUP USE shard-" + shard;
            Await.until(
                    "the newest command version",
                    () -> ask(cluster, use, "IMPORT STATUS").contains("new-copy, none")
                            && !ask(cluster, use, "IMPORT STATUS").contains("command-version, 0"));
        }
        return cluster;
    }

    private static int port(TestCluster cluster) {
        return HostPort.parse(cluster.node(0).address()).orElseThrow().port();
    }

    private static String ask(TestCluster cluster, String... lines) throws IOException {
        try (RespTestClient client = new RespTestClient(port(cluster))) {
            return ClusterPortFixture.pipeline(client, lines);
        }
    }

    private BackgroundProgram run(TestCluster target, Object... words) throws IOException {
        BackgroundProgram program = new BackgroundProgram(
                folder,
                Map.of("HUCK_JVM", "-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx64m"),
                Stream.of(List.of(BackgroundProgram.CLONE), List.of(words), List.of("--to", port(target)))
                        .flatMap(List::stream)
                        .toArray());
        started.add(program);
        return program;
    }

    private BackgroundProgram follow(TestCluster source, TestCluster target) throws Exception {
        BackgroundProgram follow = run(target, "follow", port(source));
        follow.awaitText("up to date");
        return follow;
    }

    private static void overflowBacklog(TestCluster source, String key, String value) throws IOException {
        ask(source, "REPLICATION BACKLOG 16kb");
        for (int i = 0; i < 5; i++) {
            ask(source, "SET " + key + " " + "v".repeat(100_000));
        }
        ask(source, "SET " + key + " " + value, "REPLICATION BACKLOG 64mb");
    }

    private static void awaitValue(TestCluster cluster, String key, String value) throws Exception {
        Await.until(key + " to be " + value, () -> ask(cluster, "GET " + key).equals("[" + value + "]"));
    }

    /** Returns the fields of {@code IMPORT STATUS}: the run at 1, the step at 3, the position at 5, and the source at 17. */
    private static List<Result> status(TestCluster standby) {
        return ((Result.Array) standby.send("IMPORT", "STATUS")).elements();
    }

    /** Leaves the standby as a {@code follow} does that is killed in the middle of a new copy. */
    private static void beginNewCopy(TestCluster standby) {
        List<Result> status = status(standby);
        standby.send(
                "IMPORT",
                "BEGIN",
                "killed",
                "COPY:" + status.get(1).asString() + ":" + status.get(17).asString());
        byte[] step = encoded("SET partial v");
        assertFalse(standby.send("IMPORT", "STEP", "killed", 1, "", 0, step.length, step)
                .isError());
    }

    @Test
    void standbyAndItsOwnFollowerHealAfterAnOverflowAKillAndAHugeScript() throws Exception {
        TestCluster source = start(0);
        TestCluster standby = start(0);
        TestCluster second = start(0);
        ask(source, "SET k first", "XADD stream 1-1 a b");
        follow(source, standby).close();
        follow(standby, second);
        try (RespTestClient blocked = new RespTestClient("127.0.0.1", port(standby), (int) Await.TIMEOUT.toMillis())) {
            blocked.send("XREAD", "BLOCK", 0, "STREAMS", "stream", "1-1");
            ask(source, "XADD stream 2-1 c d");
            overflowBacklog(source, "k", "second");
            beginNewCopy(standby);
            assertEquals("[first, null, OK]", ask(standby, "GET k", "GET partial", "RAFT READY"));
            BackgroundProgram follow = follow(source, standby);
            assertEquals("[second, null]", ask(standby, "GET k", "GET partial"));
            assertEquals("[[stream, [[2-1, [c, d]]]]]", String.valueOf(blocked.receive()));
            awaitValue(second, "k", "second");

            String script = "for i = 1, 120 do redis.call('SET', 'k', ARGV[1]) end redis.call('SET', 'k', 'third')";
            source.send("EVAL", script, 0, new byte[100_000]);
            follow.awaitText("an eighth of this program's heap");
            awaitValue(second, "k", "third");
        }
    }

    @Test
    void standbyWithoutAWholeCopyIsNotReadyAndSendsNoDumpUntilFollowHasCompletedIt() throws Exception {
        TestCluster source = start(0);
        TestCluster standby = start(0);
        ask(source, "SET k v");
        follow(source, standby).close();
        beginNewCopy(standby);
        standby.send("IMPORT", "FLUSH", "killed");
        assertEquals("[LOADING, NOTREADY, PONG, LOADING]", ask(standby, "GET k", "RAFT READY", "PING", "SYNC"));
        assertEquals("[NOMASTERLINK]", ask(standby, "PSYNC ? -1"));
        assertTrue(standby.node(0).health().hasFailed(Health.DATA));
        run(standby, "promote").assertExits(1, "no whole copy");
        follow(source, standby).close();
        assertEquals("[v, OK]", ask(standby, "GET k", "RAFT READY"));

        beginNewCopy(standby);
        BackgroundProgram promote = run(standby, "promote");
        Await.until("promote to notice the steps of the copy", () -> {
            standby.send("IMPORT", "STEP", "killed", status(standby).get(3).asLong() + 1, "", 0, 0, "");
            return !promote.output().isEmpty();
        });
        promote.assertExits(1, "a new copy is still arriving");

        ask(standby, "REPLICATION FENCE elsewhere");
        String output = run(standby, "promote").assertExits(0, "discarded the new copy");
        assertTrue(output.contains("REPLICATION UNFENCE"), output);
        assertEquals("[OK, v, null, OK]", ask(standby, "REPLICATION UNFENCE", "GET k", "GET partial", "SET k w"));
    }

    @Test
    void standbyKeepsItsCopyIfTheSourceLosesWritesWhileTheDumpIsAwaited() throws Exception {
        TestCluster source = start(0);
        TestCluster standby = start(0);
        ask(source, "SET k v");
        follow(source, standby).close();
        ask(source, "IMPORT BEGIN run REPLACE::other", "IMPORT FLUSH run");
        List<Result> status = status(standby);
        byte[] failing = encoded("INCR k");
        standby.send(
                "IMPORT", "STEP", status.get(1).asString(), status.get(3).asLong() + 1, "", 0, failing.length, failing);
        BackgroundProgram follow = run(standby, "follow", port(source));
        follow.awaitText("LOADING");
        ask(source, "IMPORT END");
        follow.assertExits(3, "has lost writes that the cluster has");
        assertEquals("[v]", ask(standby, "GET k"));
        run(standby, "promote").assertExits(1, "only a part of a transaction");
    }

    @Test
    void circleThatAnotherProgramClosesBeforeTheDumpIsRefused() throws Exception {
        TestCluster first = start(0);
        TestCluster second = start(0);
        ask(first, "SET k v");
        ask(second, "IMPORT BEGIN run COPY::other");
        BackgroundProgram follow = run(first, "follow", port(second), "--replace");
        follow.awaitText("LOADING");
        String id = ask(first, "INFO raft").replaceFirst("(?s).*raft_cluster_id:(\\w+).*", "$1");
        byte[] step = encoded("recordsource " + id);
        second.send("IMPORT", "STEP", "run", 1, "history 0 0", 0, step.length, step);
        follow.assertExits(2, "circle");
        assertEquals("[v, OK]", ask(first, "GET k", "SET k w"));
    }

    @Test
    void standbyKeepsItsCopyIfTheSourceIsAnotherClusterOrHasLostWrites() throws Exception {
        TestCluster source = start(0);
        TestCluster other = start(0);
        TestCluster standby = start(0);
        ask(source, "SET k v");
        ask(other, "SET k other");
        run(source, "follow", port(standby)).assertExits(3, "swapped the addresses");
        follow(source, standby).close();
        run(standby, "follow", port(other)).assertExits(3, "a copy of another source");

        List<Result> status = status(standby);
        String ahead = status.get(5).asString().replaceFirst(" \\d+ ", " 999999 ");
        byte[] lost = encoded("SET k lost");
        standby.send(
                "IMPORT", "STEP", status.get(1).asString(), status.get(3).asLong() + 1, ahead, 0, lost.length, lost);
        run(standby, "follow", port(source)).assertExits(3, "has lost writes that the cluster has");
        assertEquals("[lost]", ask(standby, "GET k"));
        run(standby, "follow", port(source), "--replace").awaitText("up to date");
        assertEquals("[v]", ask(standby, "GET k"));
    }

    @Test
    void circleIsRefusedWhateverTheOrderOfItsLinksAndWhileTheirProgramsAreStopped() throws Exception {
        TestCluster first = start(0);
        TestCluster middle = start(0);
        TestCluster last = start(0);
        ask(first, "SET k v");
        follow(middle, last).close();
        follow(first, middle).close();
        String output = run(first, "follow", port(last), "--replace").assertExits(2, "circle");
        assertFalse(output.contains("--replace"), output);

        List<Result> status = status(middle);
        middle.send("IMPORT", "BEGIN", "released", "ANYWAY"); // The released program records no source.
        middle.send("IMPORT", "STEP", "released", 1, status.get(5).asString(), 0, 0, "");
        run(first, "follow", port(middle)).assertExits(2, "circle");

        RequiredPrograms.require("redis-server");
        try (ReferenceRedisServer redis = new ReferenceRedisServer(folder)) {
            redis.ask(Command.of("REPLICAOF", "127.0.0.1", port(last)));
            run(first, "follow", redis.port(), "--replace").assertExits(2, "circle");

            redis.ask(Command.of("REPLICAOF", "127.0.0.1", port(first)));
            ask(first, "ACL SETUSER default -info -replication"); // A Redis as the source needs neither.
            run(first, "follow", redis.port(), "--replace").assertExits(2, "circle");
        }
        assertEquals("[v, OK]", ask(first, "GET k", "SET k w"));
    }

    @Test
    void equalShardsCopyOnlyTheShardThatNeedsItAndOtherShardsCopyAll() throws Exception {
        TestCluster source = start(3);
        TestCluster equal = start(3);
        TestCluster fewer = start(2);
        ask(source, "MSET a 1 b 1 c 1");
        follow(source, equal).close();
        follow(source, fewer).close();
        source.send("FUNCTION", "LOAD", RedisTestData.LIBRARY);
        ask(source, "SET a 2");
        overflowBacklog(source, "b", "2");
        String output = follow(source, equal).output();
        assertTrue(output.contains("new copy of shard-0 of") && output.contains("copied 1 key\n"), output);
        follow(source, fewer).awaitText("copied 3 keys");
        for (TestCluster standby : List.of(equal, fewer)) {
            assertEquals("[[2, 2, 1]]", ask(standby, "MGET a b c"));
            Await.until("the function", () -> ask(standby, "FUNCTION LIST").contains("answer"));
        }
        run(equal, "follow", port(source), "--switch").assertExits(0, "switched");

        ask(equal, "RAFT GROUP USE shard-1", "IMPORT BEGIN run REPLACE::source", "IMPORT FLUSH run");
        assertEquals("[2, LOADING, LOADING, NOTREADY]", ask(equal, "GET a", "GET c", "DBSIZE", "RAFT READY"));
        assertTrue(ask(equal, "INFO persistence").contains("\nloading:1"));
    }

    @Test
    void shardOfAStandbyThatIsRestoredEmptyIsCopiedAgainAndIsNotPromoted() throws Exception {
        TestCluster source = start(2);
        TestCluster standby = start(2);
        ask(source, "MSET a 1 b 1");
        try (BackgroundProgram follow = follow(source, standby)) {
            assertEquals("[OK]", ask(standby, "RAFT GROUP RESTORE shard-0 EMPTY REPLACE"));
            follow.awaitText("new copy of shard-0");
            awaitValue(standby, "b", "1");
        }
        assertEquals("[OK]", ask(standby, "RAFT GROUP RESTORE shard-0 EMPTY REPLACE"));
        run(standby, "promote").assertExits(1, "shard-0 no longer follows the source");
        assertEquals("[READONLY, OK]", ask(standby, "SET a 2", "SET b own"));
        run(standby, "follow", port(source)).assertExits(3, "a shard was restored");
        assertEquals("[own]", ask(standby, "GET b"));
    }

    @Test
    void restoreOfAStandbysShardLosesNoWriteOfAnotherShard() throws Exception {
        TestCluster source = start(2);
        TestCluster standby = start(2);
        ask(source, "SET b 1");
        BackgroundProgram follow = follow(source, standby);
        for (int round = 0; round < 2; round++) {
            assertEquals("[OK]", ask(standby, "RAFT GROUP RESTORE shard-0 EMPTY REPLACE"));
            Await.until("a new copy of shard-0", () -> {
                ask(source, "INCR a");
                return ask(standby, "GET b").equals("[1]");
            });
        }
        run(standby, "follow", port(source), "--switch").assertExits(0, "has all data");
        ask(source, "REPLICATION UNFENCE");
        assertEquals(ask(source, "GET a"), ask(standby, "GET a"));
        String output = follow.assertExits(0, "no longer follows");
        assertFalse(output.contains("replication offset of shard-0"), output);
    }

    @Test
    void standbyKnowsItsLagAsSoonAsItHasTheDump() throws Exception {
        TestCluster source = start(0);
        TestCluster standby = start(0);
        ask(source, "SET k v");
        long start = System.currentTimeMillis();
        run(standby, "follow", port(source));
        Await.until("the dump", () -> !status(standby).get(5).asString().isEmpty());
        String info = ask(standby, "INFO follow");
        assertTrue(info.contains("standby_lag_ms"), info);
        long lag = Long.parseLong(info.replaceFirst("(?s).*standby_lag_ms:(\\d+).*", "$1"));
        assertTrue(lag <= System.currentTimeMillis() - start, info);
    }

    @Test
    void redisThatFallsBackToSyncIsMadeToConnectAgain() throws Exception {
        try (RespTestClient redis = new RespTestClient(port(start(0)))) {
            redis.call("REPLCONF", "capa", "eof", "capa", "psync2");
            String reply = String.valueOf(redis.call("SYNC"));
            assertTrue(reply.contains("connect again, and send PSYNC"), reply);
        }
    }

    @Test
    void switchRepeatsTheWarningOfATransactionAcrossSlots() throws Exception {
        TestCluster source = start(0);
        TestCluster shards = start(2);
        BackgroundProgram follow = follow(source, shards);
        ask(source, "MSET a 1 b 1", "MULTI", "SET {c}1 1", "SET {c}2 1", "EXEC", "MULTI", "INCR b", "INCR c", "EXEC");
        follow.awaitText("several slots, such as 'b' and 'c'");
        run(shards, "follow", port(source), "--switch").assertExits(0, "several slots, such as 'b' and 'c'");
    }
}
