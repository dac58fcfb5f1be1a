package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Result;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests what the clone reports and replies before and after the command version that adds {@code WAITAOF}. */
class WaitInScriptsTest {
    private final SynchronousTestNode node = new SynchronousTestNode(new CloneMachine());

    private String eval(String script) {
        return node.send("EVAL", script, 0).toString();
    }

    @Test
    void scriptsOfTheEarlierVersionGetTheReleasedErrors() {
        node.version(3);
        assertTrue(eval("return redis.call('WAIT', 0, 0)").contains("not allowed from script"));
        assertTrue(eval("return redis.call('WAITAOF', 0, 0, 0)").contains("Unknown Redis command"));
        assertTrue(eval("return redis.acl_check_cmd('WAITAOF', 0, 0, 0)").contains("Invalid command"));
        assertTrue(eval("return redis.acl_check_cmd('CLUSTER', 'MYSHARDID')").contains("Invalid command"));
        assertTrue(eval("return redis.acl_check_cmd('LATENCY', 'HISTOGRAM')").contains("Invalid command"));
    }

    @Test
    void commandsOfGroupsAreUnknownToTheAclCheckOfTheEarlierVersion() {
        List<String> scripts = Stream.of(
                        "'SHARED-STATE'",
                        "'RAFT', 'GROUP', 'LIST'",
                        "'RAFT', 'SESSION', 'SKIP'",
                        "'RAFT', 'SESSION', 'SHARE'")
                .map(words -> "return redis.acl_check_cmd(" + words + ")")
                .toList();
        node.version(3);
        scripts.forEach(script -> assertTrue(eval(script).contains("Invalid command"), script));
    }

    @Test
    void commandsOfTheFeedAreUnknownToTheAclCheckOfVersion5() {
        node.version(5);
        assertTrue(eval("return redis.acl_check_cmd('RAFT', 'FEED', 'INFO')").contains("Invalid command"));
    }

    @Test
    void waitInAScriptConfirmsNoNode() {
        Result zero = new Result.Int(0);
        assertEquals(zero, node.send("EVAL", "return redis.call('WAIT', 1, 0)", 0));
        assertEquals(
                new Result.Array(List.of(zero, zero)), node.send("EVAL", "return redis.call('WAITAOF', 1, 1, 0)", 0));
    }

    @Test
    void reportedRedisVersionFollowsTheCommandVersion() {
        CloneMachine machine = new CloneMachine();
        assertEquals("7.0.0", machine.redisVersion(0));
        assertEquals("7.0.0", machine.redisVersion(3));
        assertEquals("7.4.0", machine.redisVersion(4));
    }
}
