package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.RecordedReply;
import dev.huck.harness.ReferenceRedisServer;
import dev.huck.harness.RequiredPrograms;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares HyperLogLogs with a real redis-server: the estimates are equal, and each server reads the other's encoding.
 */
@Tag("ci")
class HyperLogLogIT {
    private static final String[] KEYS = {"a", "b", "c", "d"};

    @TempDir
    Path folder;

    private final SynchronousTestNode.TestClient node = new SynchronousTestNode(new CloneMachine()).connect();
    private ReferenceRedisServer redis;
    private ReferenceRedisServer.Connection real;

    @BeforeEach
    void startRedis() throws Exception {
        RequiredPrograms.requireRedis88();
        redis = new ReferenceRedisServer(folder);
        real = redis.connect();
    }

    @AfterEach
    void stopRedis() throws Exception {
        if (redis != null) {
            redis.close();
        }
    }

    private Result assertSameReply(Command command) throws Exception {
        List<String> theirs = real.ask(command).resp2Tokens();
        RecordedReply ours = node.ask(command);
        assertEquals(theirs, ours.resp2Tokens(), () -> RandomCommandGenerator.spelled(command));
        return ours.result();
    }

    @Test
    void estimatesEqualThoseOfRedisForSmallAndLargeCardinalities() throws Exception {
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(7);
        for (int i = 0; i < 3_000; i++) {
            String key = KEYS[random.nextInt(KEYS.length)];
            switch (random.nextInt(20)) {
                case 0 -> assertSameReply(Command.of("PFMERGE", key, KEYS[random.nextInt(KEYS.length)]));
                case 1 -> assertSameReply(Command.of("PFCOUNT", key, KEYS[random.nextInt(KEYS.length)]));
                case 2 -> assertSameReply(Command.of("DEL", key));
                case 3 -> assertSameReply(Command.of("PFADD", key));
                default -> {
                    List<Object> elements = new ArrayList<>(List.of(key));
                    for (int left = 1 << random.nextInt(9); left > 0; left--) {
                        elements.add("x".repeat(random.nextInt(20)) + random.nextInt(100_000));
                    }
                    assertSameReply(Command.of("PFADD", elements.toArray()));
                }
            }
            assertSameReply(Command.of("PFCOUNT", key));
        }
    }

    @Test
    void cloneAndRedisReadEachOthersHyperLogLogs() throws Exception {
        int dense = 0;
        for (int i = 0; i < 4_000; i++) {
            assertSameReply(Command.of("PFADD", "a", "element " + i));
            if (i % 97 == 0) {
                byte[] ours = ((Result.Bulk) node.send("GET", "a")).bytes();
                byte[] theirs = ((Result.Bulk) real.ask(Command.of("GET", "a")).result()).bytes();
                real.ask(Command.of("SET", "b", ours));
                node.send("SET", "b", theirs);
                assertEquals(assertSameReply(Command.of("PFCOUNT", "a")), assertSameReply(Command.of("PFCOUNT", "b")));
                assertSameReply(Command.of("PFADD", "b", "another", "and " + i));
                assertSameReply(Command.of("PFCOUNT", "b", "a"));
                dense += ours[4] == 0 ? 1 : 0;
            }
        }
        assertTrue(dense > 5 && dense < 35, dense + " of 42 were dense: both ways to write them are to be tried");
    }

    @Test
    void invalidHyperLogLogIsRefusedAsInRedis() throws Exception {
        for (String damaged : List.of("", "text", "HYLL", "HYLL\2" + "x".repeat(20), "HYLL\0" + "x".repeat(20))) {
            assertSameReply(Command.of("SET", "a", damaged));
            assertSameReply(Command.of("PFADD", "a", "x"));
            assertSameReply(Command.of("PFCOUNT", "a"));
            assertSameReply(Command.of("PFMERGE", "b", "a"));
        }
        assertSameReply(Command.of("DEL", "a"));
        assertSameReply(Command.of("PFADD", "a", "x"));
        assertSameReply(Command.of("APPEND", "a", "hello"));
        assertSameReply(Command.of("PFCOUNT", "a"));
        assertSameReply(Command.of("PFMERGE", "b", "a"));
    }
}
