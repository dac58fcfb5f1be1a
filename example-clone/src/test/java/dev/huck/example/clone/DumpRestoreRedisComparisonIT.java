package dev.huck.example.clone;

import static dev.huck.example.clone.DumpPayloadSamples.command;
import static dev.huck.example.clone.DumpPayloadSamples.words;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.DumpPayloadSamples.PayloadSample;
import dev.huck.harness.ReferenceRedisServer;
import dev.huck.harness.RequiredPrograms;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code DUMP} and {@code RESTORE} between the clone and a real redis-server. */
@Tag("ci")
class DumpRestoreRedisComparisonIT {
    private final SynchronousTestNode node = new SynchronousTestNode(new CloneMachine());

    @TempDir
    Path folder;

    @BeforeEach
    void needsRedis() throws Exception {
        RequiredPrograms.requireRedis88();
    }

    @Test
    void everyRedisValueSurvivesARoundTripThroughTheClone() throws Exception {
        try (ReferenceRedisServer redis = new ReferenceRedisServer(folder, "--sanitize-dump-payload", "yes")) {
            RedisTestData.fill(redis, 200);
            List<String> before = RedisTestData.digest(redis);
            List<Result> keys = ((Result.Array) redis.ask(command("KEYS *")).result()).elements();
            assertTrue(keys.size() > 150);
            for (Result name : keys) {
                byte[] key = bytes(name);
                long deadline =
                        redis.ask(Command.of("PEXPIRETIME", key)).result().asLong();
                node.send(
                                "RESTORE",
                                key,
                                0,
                                bytes(redis.ask(Command.of("DUMP", key)).result()))
                        .orThrow();
                RedisTestData.ask(
                        redis,
                        "RESTORE",
                        key,
                        Math.max(0, deadline),
                        bytes(node.send("DUMP", key)),
                        "REPLACE",
                        "ABSTTL");
            }
            assertEquals(before, RedisTestData.digest(redis));
            for (String read : List.of(
                    "LRANGE list 0 -1",
                    "ZRANGE zset 0 -1 WITHSCORES",
                    "XREVRANGE long + -",
                    "XPENDING stream workers",
                    "XINFO GROUPS stream")) {
                assertEquals(words(redis.ask(command(read))), words(node.ask(command(read))), read);
            }
        }
    }

    private static byte[] bytes(Result reply) {
        return ((Result.Bulk) reply).bytes();
    }

    @Test
    void realRedisDecodesTheLegacySamplesToTheExpectedValues() throws Exception {
        try (ReferenceRedisServer redis = new ReferenceRedisServer(folder, "--sanitize-dump-payload", "yes")) {
            for (PayloadSample sample :
                    DumpPayloadSamples.ALL.stream().filter(PayloadSample::isOld).toList()) {
                redis.ask(Command.of("RESTORE", "k", 0, sample.payload(), "REPLACE"));
                assertEquals(sample.shown(), words(redis.ask(command(sample.read()))), sample.name());
            }
        }
    }

    @Test
    void restoreWithInvalidArgumentsGetsTheSameErrorsAsInRedis() throws Exception {
        byte[] good = DumpPayloadSamples.of("00 01'a'");
        try (ReferenceRedisServer redis = new ReferenceRedisServer(folder)) {
            for (Object[] arguments : new Object[][] {
                {"k", -1, good},
                {"k", "x", good},
                {"k", 0, "short"},
                {"k", 0, DumpPayloadSamples.of("63")},
                {"k", 0, good, "IDLETIME", -1},
                {"k", 0, good, "FREQ", 256},
                {"k", 0, good, "FREQ", 1, "IDLETIME", 1},
                {"k", 0, good, "FREQ"},
                {"k", 0, good, "idletime", 5},
                {"k", -1, "busy comes first"},
                {"k", 1, good, "REPLACE", "ABSTTL"},
                {"k", 0, good}
            }) {
                Command restore = Command.of("RESTORE", arguments);
                assertEquals(redis.ask(restore).resp2Tokens(), node.ask(restore).resp2Tokens());
            }
        }
    }
}
