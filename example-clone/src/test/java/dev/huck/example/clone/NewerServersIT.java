package dev.huck.example.clone;

import static dev.huck.example.clone.DumpPayloadSamples.words;
import static dev.huck.example.clone.RedisTestData.ask;
import static dev.huck.harness.BackgroundProgram.CLONE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.BackgroundProgram;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RecordedReply;
import dev.huck.harness.ReferenceRedisServer;
import dev.huck.harness.RequiredPrograms;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests {@code follow} against Valkey and newer versions of Redis. {@code NEWER_SERVERS} lists the server executables,
 * separated as in {@code PATH}.
 */
@Tag("long")
class NewerServersIT {
    /** Commands that leave data in a dump which Redis 7.0 does not have. */
    private static final String BEFORE = """
            XADD once IDMP producer first * f v
            XGROUP CREATE once g 0
            XADD released 1 f v
            XGROUP CREATE released g 0
            XNACK released g FAIL IDS 1 1 FORCE
            """;

    /**
     * Commands sent during replication. Each server supports only some of them, and replicates some in a form that
     * Redis 7.0 lacks.
     */
    private static final String AFTER = """
            SET k a
            SET k b IFEQ a
            SET k ifeq IFEQ b GET KEEPTTL
            SET k c IFNE nothing
            SET gone a
            DELIFEQ gone a
            DELEX gone IFEQ a
            SET digested 123
            SET digested v IFDEQ 404a763b3f4c8c9a KEEPTTL
            SET undigested a IFDNE 404a763b3f4c8c9a
            DELEX undigested IFDNE 404a763b3f4c8c9a
            INCREX bounded BYINT 7 UBOUND 5 SATURATE EX 100000
            INCREX bounded BYFLOAT 0.1 PX 5 ENX
            BITOP DIFF diff k digested
            BITOP DIFF1 diff1 k digested
            BITOP ANDOR andor k digested bounded
            BITOP ONE single k digested bounded
            MSETEX 2 one 1 nx 2 NX EX 100000
            MSETEX 2 one 3 nx 4 XX KEEPTTL
            MSETEX 1 plain 5
            HSET h a 1 b 2 c 3
            HGETDEL h FIELDS 2 a nothing
            HSETEX h FNX FIELDS 2 fields 4 e 5
            HINCRBYFLOAT h b 0.5
            XADD stream KEEPREF MAXLEN 2000 * keepref v
            XTRIM stream MAXLEN 1000 KEEPREF
            XREADGROUP GROUP workers c COUNT 2 STREAMS stream >
            XAUTOCLAIM stream workers d 0 0
            SPOP set 5
            HSETEX h FIELDS 1 g 6 KEEPTTL
            XADD once IDMP producer second * f v
            XADD once IDMP producer second * f v
            XADD once IDMPAUTO producer * f w
            HSET ttl a 1 b 2 c 3 d 4
            HEXPIRE ttl 100000 NX FIELDS 3 a b nothing
            HGETEX ttl EX 200000 FIELDS 1 c
            HGETEX ttl PERSIST FIELDS 1 b
            HSETEX ttl FNX EX 300000 FIELDS 1 e 5
            HINCRBYFLOAT ttl a 0.5
            HEXPIRE ttl 0 FIELDS 1 d
            XDELEX stream IDS 2 900-0 900-1 KEEPREF
            XGROUP CREATE jobs g 0 MKSTREAM
            XADD jobs 1 f v
            XADD jobs 2 f v
            XADD jobs 3 f v
            XADD jobs 4 f v
            XREADGROUP GROUP g c COUNT 3 STREAMS jobs >
            XACKDEL jobs g ACKED IDS 1 2
            XDELEX jobs DELREF IDS 1 3
            XACK jobs g 1
            XADD jobs ACKED MAXLEN ~ 1 LIMIT 500 5 f v
            XREADGROUP GROUP g c COUNT 2 CLAIM 0 STREAMS jobs >
            XNACK jobs g FATAL IDS 1 5
            XCFGSET jobs IDMP-MAXSIZE 7
            """;

    private static final String NOT_IN_REDIS = "DELIFEQ .*";
    private static final String NOT_IN_VALKEY =
            "(INCREX|BITOP|DELEX|XDELEX|XNACK|XCFGSET) .*|.* (CLAIM|IFNE|IFDEQ|IFDNE|IDMP|IDMPAUTO|KEEPREF|ACKED)\\b.*|HSETEX .* KEEPTTL";

    @TempDir
    Path folder;

    static List<String> programs() {
        return List.of(
                System.getenv().getOrDefault("NEWER_SERVERS", "valkey-server").split(File.pathSeparator));
    }

    @ParameterizedTest
    @MethodSource("programs")
    void clusterEqualsNewerSourceServerAfterSwitchover(String program) throws Exception {
        RequiredPrograms.require(program);
        try (ReferenceRedisServer source = new ReferenceRedisServer(program, folder);
                ClusterProcesses cluster = new ClusterProcesses(folder)) {
            NodeProcess node = cluster.add();
            RedisTestData.fill(source, 500);
            ask(source, "XADD", "long", "*", "f", "x".repeat(16_378));
            sendAll(source, BEFORE);
            cluster.awaitLeader();
            try (BackgroundProgram following =
                            new BackgroundProgram(folder, CLONE, "follow", source.port(), "--to", node.port());
                    RespTestClient subscriber = new RespTestClient(node.port())) {
                following.awaitText("up to date");
                subscriber.call("SSUBSCRIBE", "news");
                List<String> refused = sendAll(source, AFTER);
                String lacking = program.contains("valkey") ? NOT_IN_VALKEY : NOT_IN_REDIS;
                assertEquals(
                        List.of(),
                        refused.stream().filter(line -> !line.matches(lacking)).toList());
                ask(source, "SPUBLISH", "news", "moved");
                new BackgroundProgram(folder, CLONE, "follow", source.port(), "--to", node.port(), "--switch")
                        .assertExits(0, "switched");
                following.assertExits(0, "no longer follows");
                assertEquals(List.of("smessage", "news", "moved"), subscriber.receive());
            }
            ask(source, "CONFIG", "SET", "min-replicas-to-write", 0);
            assertEquals(
                    ask(source, "HPEXPIRETIME", "ttl", "FIELDS", 5, "a", "b", "c", "d", "e"),
                    node.ask("HPEXPIRETIME", "ttl", "FIELDS", 5, "a", "b", "c", "d", "e")
                            .toString()
                            .replaceAll("[^-\\d ]", ""));
            // The hash is removed because Valkey does not load a dump with TTLs in the format of Redis 7.4.
            assertEquals(ask(source, "DEL", "ttl"), node.ask("DEL", "ttl").toString());
            // Redis 7.0 and newer servers pack an element of 16,378 bytes differently. Huck reads both forms and writes
            // the form of 7.0.
            try (RespTestClient wire = new RespTestClient(source.port())) {
                assertEquals(wire.call("XRANGE", "long", "-", "+"), node.ask("XRANGE", "long", "-", "+"));
                assertEquals(List.of(1L, 1L), List.of(wire.call("DEL", "long"), node.ask("DEL", "long")));
            }
            assertEquals(RedisTestData.digest(source), RedisImportExportIT.digestOfDump(program, folder, node));
        }
    }

    @ParameterizedTest
    @MethodSource("programs")
    void ttlsOfHashFieldsSurviveDumpRestoreImportAndExport(String program) throws Exception {
        RequiredPrograms.require(program);
        try (ReferenceRedisServer source = new ReferenceRedisServer(program, folder, "--appendonly", "yes");
                ClusterProcesses cluster = new ClusterProcesses(folder)) {
            NodeProcess node = cluster.add();
            SynchronousTestNode restored = new SynchronousTestNode(new CloneMachine());
            List<Command> reads = new ArrayList<>();
            for (String value : List.of("small", "large".repeat(20))) {
                ask(source, "HSET", value, "z", value, "kept", 2, "a", 3);
                ask(source, "HEXPIRE", value, 200_000, "FIELDS", 1, "z");
                ask(source, "HEXPIRE", value, 100_000, "FIELDS", 1, "a");
                restored.send("RESTORE", value, 0, dump(source.ask(Command.of("DUMP", value))))
                        .orThrow();
                reads.add(Command.of("HPEXPIRETIME", value, "FIELDS", 3, "z", "kept", "a"));
                reads.add(Command.of("HMGET", value, "z", "kept", "a"));
            }
            reads.add(Command.of("HGETALL", "small"));
            for (Command read : reads) {
                assertEquals(words(source.ask(read)), words(restored.ask(read)));
            }
            ask(source, "SAVE");
            cluster.awaitLeader();
            for (String file : List.of("appendonlydir", "dump.rdb")) {
                new BackgroundProgram(folder, CLONE, "import", folder.resolve(file), "--to", node.port(), "--replace")
                        .assertExits(0, "imported");
                for (String key : List.of("small", "large".repeat(20))) {
                    assertEquals(
                            source.ask(Command.of("HPEXPIRETIME", key, "FIELDS", 1, "z"))
                                    .result(),
                            ExpectedResults.array(new Result.Int(
                                    (Long) ((List<?>) node.ask("HPEXPIRETIME", key, "FIELDS", 1, "z")).get(0))));
                }
            }
            assertEquals(
                    List.of(words(source.ask(Command.of("HKEYS", "small"))).split(" ")), node.ask("HKEYS", "small"));
            if (!program.contains("valkey")) { // Valkey does not load the format of Redis 7.4.
                assertEquals(RedisTestData.digest(source), RedisImportExportIT.digestOfDump(program, folder, node));
                byte[] payload = dump(restored.ask(Command.of("DUMP", "small")));
                ask(source, "RESTORE", "small", 0, payload, "REPLACE");
                assertEquals(words(restored.ask(reads.get(0))), words(source.ask(reads.get(0))));
            }
        }
    }

    private static byte[] dump(RecordedReply reply) {
        return ((Result.Bulk) reply.result()).bytes();
    }

    /** Sends each line as a command, and returns the lines that the server refused. */
    private static List<String> sendAll(ReferenceRedisServer source, String lines) throws Exception {
        List<String> refused = new ArrayList<>();
        for (String line : lines.lines().toList()) {
            String[] words = line.split(" ", -1);
            Command command = Command.of(words[0], (Object[]) Arrays.copyOfRange(words, 1, words.length));
            if (source.ask(command).result().isError()) {
                refused.add(line);
            }
        }
        return refused;
    }
}
