package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Programs;
import dev.huck.harness.RecordedReply;
import dev.huck.harness.RedisServer;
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

    private final DirectNode.Client node = new DirectNode(new CloneMachine()).connect();
    private RedisServer redis;
    private RedisServer.Connection real;

    @BeforeEach
    void startRedis() throws Exception {
        Programs.require("redis-server");
        redis = new RedisServer(folder);
        real = redis.connect();
    }

    @AfterEach
    void stopRedis() throws Exception {
        if (redis != null) {
            redis.close();
        }
    }

    private Result same(Command command) throws Exception {
        List<String> theirs = real.ask(command).spelled();
        RecordedReply ours = node.ask(command);
        assertEquals(theirs, ours.spelled(), () -> RandomCommands.spelled(command));
        return ours.result();
    }

    @Test
    void estimatesAreThoseOfRedisFromFewElementsToVeryMany() throws Exception {
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(7);
        for (int i = 0; i < 3_000; i++) {
            String key = KEYS[random.nextInt(KEYS.length)];
            switch (random.nextInt(20)) {
                case 0 -> same(Command.of("PFMERGE", key, KEYS[random.nextInt(KEYS.length)]));
                case 1 -> same(Command.of("PFCOUNT", key, KEYS[random.nextInt(KEYS.length)]));
                case 2 -> same(Command.of("DEL", key));
                case 3 -> same(Command.of("PFADD", key));
                default -> {
                    List<Object> elements = new ArrayList<>(List.of(key));
                    for (int left = 1 << random.nextInt(9); left > 0; left--) {
                        elements.add("x".repeat(random.nextInt(20)) + random.nextInt(100_000));
                    }
                    same(Command.of("PFADD", elements.toArray()));
                }
            }
            same(Command.of("PFCOUNT", key));
        }
    }

    @Test
    void eachReadsWhatTheOtherHasWritten() throws Exception {
        int dense = 0;
        for (int i = 0; i < 4_000; i++) {
            same(Command.of("PFADD", "a", "element " + i));
            if (i % 97 == 0) {
                byte[] ours = ((Result.Bulk) node.send("GET", "a")).bytes();
                byte[] theirs = ((Result.Bulk) real.ask(Command.of("GET", "a")).result()).bytes();
                real.ask(Command.of("SET", "b", ours));
                node.send("SET", "b", theirs);
                assertEquals(same(Command.of("PFCOUNT", "a")), same(Command.of("PFCOUNT", "b")));
                same(Command.of("PFADD", "b", "another", "and " + i));
                same(Command.of("PFCOUNT", "b", "a"));
                dense += ours[4] == 0 ? 1 : 0;
            }
        }
        assertTrue(dense > 5 && dense < 35, dense + " of 42 were dense: both ways to write them are to be tried");
    }

    @Test
    void whatIsNoHyperLogLogIsRefusedAsInRedis() throws Exception {
        for (String damaged : List.of("", "text", "HYLL", "HYLL\2" + "x".repeat(20), "HYLL\0" + "x".repeat(20))) {
            same(Command.of("SET", "a", damaged));
            same(Command.of("PFADD", "a", "x"));
            same(Command.of("PFCOUNT", "a"));
            same(Command.of("PFMERGE", "b", "a"));
        }
        same(Command.of("DEL", "a"));
        same(Command.of("PFADD", "a", "x"));
        same(Command.of("APPEND", "a", "hello"));
        same(Command.of("PFCOUNT", "a"));
        same(Command.of("PFMERGE", "b", "a"));
    }
}
