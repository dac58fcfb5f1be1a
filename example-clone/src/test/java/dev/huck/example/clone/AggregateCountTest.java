package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Result;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The expected scores are those of Redis 8.8. */
class AggregateCountTest {
    private final SynchronousTestNode node = new SynchronousTestNode(new CloneMachine());

    @BeforeEach
    void fill() {
        node.version(CommandVersionGate.REDIS_8_VERSION);
        node.send("ZADD", "a", 5, "x", 7, "y");
        node.send("ZADD", "b", "inf", "y", 2, "z");
        node.send("SADD", "s", "x", "y");
    }

    private String stored(String command, Object... arguments) {
        node.send(command, arguments).orThrow();
        return ((Result.Array) node.send("ZRANGE", "out", 0, -1, "WITHSCORES"))
                .elements().stream().map(Result::asString).collect(Collectors.joining(" "));
    }

    @Test
    void scoreIsTheSumOfTheWeightsOfTheSetsWithTheMember() {
        node.version(CommandVersionGate.HUCK_2_VERSION);
        assertEquals("z 1 x 2 y 3", stored("ZUNIONSTORE", "out", 3, "a", "b", "s", "AGGREGATE", "COUNT"));
        assertEquals("y 2.5", stored("ZINTERSTORE", "out", 2, "a", "b", "WEIGHTS", 2, "0.5", "AGGREGATE", "COUNT"));
        assertEquals("y 0", stored("ZINTERSTORE", "out", 2, "a", "b", "WEIGHTS", "inf", "-inf", "AGGREGATE", "COUNT"));
        assertEquals(
                "z 2 x 5 y inf", stored("ZUNIONSTORE", "out", 2, "a", "b", "AGGREGATE", "COUNT", "AGGREGATE", "MAX"));
    }

    @Test
    void optionIsRefusedWhileAMemberLacksIt() {
        assertInstanceOf(Result.Error.class, node.send("ZUNIONSTORE", "out", 1, "a", "AGGREGATE", "COUNT"));
        assertEquals(0, node.send("EXISTS", "out").asLong());
        assertEquals("x 5 y 7", stored("ZUNIONSTORE", "out", 3, "a", "aggregate", "count"));
    }
}
