package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a logged command gets the reply of Redis 7.0 until all members support the newer command version. */
class CommandVersionRepliesTest {
    private static SynchronousTestNode filledNode(int version) {
        SynchronousTestNode node = new SynchronousTestNode(new CloneMachine());
        node.version(version);
        for (String line : new String[] {
            "SET k a", "ZADD z 0.1 m", "RPUSH l a", "XADD s 1 f v", "XADD s 2 f v", "XDEL s 2", "XGROUP CREATE s g $"
        }) {
            node.line(line).orThrow();
        }
        return node;
    }

    /** Runs commands, separated by semicolons, in a transaction, and returns the reply without array lengths. */
    private static String logged(int version, String lines) {
        SynchronousTestNode node = filledNode(version);
        node.hasJustStarted();
        node.send("MULTI");
        Arrays.stream(lines.split("; ")).forEach(node::line);
        return String.join(" ", node.ask(Command.of("EXEC")).resp2Tokens()).replaceAll("\\*\\d+ ", "");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    SET k b IFEQ a                  | -ERR syntax error          | +OK
                    SET k b EX ifeq                 | -ERR value is not          | -ERR value is not
                    DELIFEQ k a; DELIFEQ k a        | -ERR unknown command       | :1 :0
                    MSETEX 1 k b NX                 | -ERR unknown command       | :0
                    ZSCORE z m                      | $0.10000000000000001       | $0.1
                    ZRANK z m WITHSCORE             | -ERR wrong number          | :0 $0.1
                    BITCOUNT none x y               | :0                         | -ERR value is not
                    OBJECT ENCODING l               | $quicklist                 | $listpack
                    BLPOP l 1e30                    | -ERR timeout is negative   | -ERR timeout is out of range
                    XADD s ACKED 3 f v              | -ERR Invalid stream ID     | $3-0
                    XADD s 3 acked v                | $3-0                       | $3-0
                    XTRIM s MAXLEN 0 DELREF         | -ERR syntax error          | :1
                    XTRIM s MINID x DELREF          | -ERR Invalid stream ID     | -ERR Invalid stream ID
                    XREAD STREAMS s +               | -ERR Invalid stream ID     | $s $1-0
                    XREAD STREAMS s s 0             | -ERR Unbalanced XREAD list | -ERR Unbalanced 'xread' list
                    HSET h z 1 m 2 a 3; HSCAN h 0 MATCH m*                        | :3 $0 $m $2 | :3 $0 $m $2
                    XSETID s 1                      | +OK                        | -ERR The ID specified
                    XCLAIM s g c 0 1; XGROUP CREATECONSUMER s g c                 | :1 | :0
                    XREADGROUP GROUP g c STREAMS s >; XGROUP CREATECONSUMER s g c | null array :1 | null array :0
                    """)
    void replyDependsOnTheCommandVersion(String lines, String earlier, String current) {
        assertStartsWith(earlier, logged(CommandVersionGate.SCRIPTS_VERSION, lines));
        assertStartsWith(current, logged(CommandVersionGate.REDIS_7_4_VERSION, lines));
    }

    private static void assertStartsWith(String expected, String reply) {
        assertTrue(reply.startsWith(expected), reply);
    }

    @ParameterizedTest
    @ValueSource(strings = {"SET k b IFNE c", "XTRIM s MAXLEN ~ 1 ACKED", "XDELEX s IDS 1 1"})
    void newSyntaxIsNotProposedWhileAMemberIsOlder(String line) {
        Result refused = filledNode(CommandVersionGate.SCRIPTS_VERSION).line(line);
        assertStartsWith("ERR not done: some nodes", ((Result.Error) refused).message());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    INCREX n                                     | -ERR unknown command
                    DIGEST k                                     | -ERR unknown command
                    BITOP DIFF d k k                             | -ERR syntax error
                    XADD s ACKED IDMP p i * f v                  | -ERR Invalid stream ID
                    XADD s MAXLEN ~ 9 IDMPAUTO p * f v           | -ERR Invalid stream ID
                    XREADGROUP GROUP g c CLAIM 0 STREAMS s >     | -ERR syntax error
                    SET k b IFDEQ 0123456789abcdef               | -ERR Huck does not compute digests
                    DELEX k IFDNE 0123456789abcdef               | -ERR Huck does not compute digests
                    """)
    void syntaxOfRedis8IsRefusedWhileAMemberIsOlderAndFailsAsBeforeIfItIsLogged(String line, String error) {
        int version = CommandVersionGate.NODE_LIMITS_VERSION;
        SynchronousTestNode node = filledNode(version);
        node.send("MULTI");
        assertStartsWith("ERR not done: some nodes", ((Result.Error) node.line(line)).message());
        assertStartsWith(error, logged(version, line));
    }

    @Test
    void scriptMayCallABlockingCommandOnlyUnderTheNewVersion() {
        String script = "return redis.call('BLPOP', 'none', 0) or 7";
        assertTrue(filledNode(CommandVersionGate.SCRIPTS_VERSION)
                .send("EVAL", script, 0)
                .isError());
        assertEquals(
                7,
                filledNode(CommandVersionGate.REDIS_7_4_VERSION)
                        .send("EVAL", script, 0)
                        .asLong());
    }
}
