package dev.huck.example.clone;

import static dev.huck.example.clone.ExpectedResults.array;
import static dev.huck.example.clone.ExpectedResults.bulk;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.example.clone.command.string.SubstringCommands;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Result;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the exact replies of the basic string and key commands. */
class BasicCommandsTest {
    private static final Result OK = new Result.Simple("OK");
    private static final Result NIL = new Result.Nil();
    private static final Result NOT_A_NUMBER = new Result.Error("ERR value is not an integer or out of range");
    private static final Result OVERFLOW = new Result.Error("ERR increment or decrement would overflow");

    private TestCommandSender node;

    @BeforeEach
    void openNode() throws Exception {
        node = open();
    }

    /** Opens the node that runs the commands. A subclass may supply another kind of node. */
    TestCommandSender open() throws Exception {
        return new SynchronousTestNode(new CloneMachine());
    }

    @Test
    void setThenGetReturnsTheValue() {
        assertEquals(OK, node.send("SET", "k", "v"));
        assertEquals(bulk("v"), node.send("GET", "k"));
    }

    @Test
    void setReplacesTheValue() {
        node.send("SET", "k", "v");
        assertEquals(OK, node.send("SET", "k", "w"));
        assertEquals(bulk("w"), node.send("GET", "k"));
        assertEquals(new Result.Int(1), node.send("DBSIZE"));
    }

    @Test
    void keysAndValuesMayContainAnyBytes() {
        byte[] key = {0, -1, '\r', '\n', ' '};
        byte[] value = {-128, 0, 10, 13};
        assertEquals(OK, node.send("SET", key, value));
        assertEquals(new Result.Bulk(value), node.send("GET", key));
        assertEquals(array(new Result.Bulk(key)), node.send("KEYS", "*"));
    }

    @Test
    void commandNamesAreCaseInsensitiveButKeysAreNot() {
        assertEquals(OK, node.send("sEt", "k", "v"));
        assertEquals(bulk("v"), node.send("get", "k"));
        assertEquals(NIL, node.send("GET", "K"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"w", "EX", "NX XX", "EX 10 PX 5", "KEEPTTL EX 5", "PERSIST", "EX 5 w"})
    void setWithInvalidOptionsIsASyntaxError(String more) {
        Object[] arguments = ("k v " + more).split(" ");
        assertEquals(new Result.Error("ERR syntax error"), node.send("SET", arguments));
        assertEquals(NIL, node.send("GET", "k"));
    }

    @Test
    void getOfAMissingKeyIsNil() {
        assertEquals(NIL, node.send("GET", "k"));
    }

    @Test
    void delReturnsTheNumberOfDeletedKeys() {
        node.send("MSET", "a", 1, "b", 2, "c", 3);
        assertEquals(new Result.Int(2), node.send("DEL", "a", "c", "a", "x"));
        assertEquals(new Result.Int(0), node.send("DEL", "a"));
        assertEquals(array(bulk("b")), node.send("KEYS", "*"));
    }

    @Test
    void existsCountsARepeatedKeyEachTime() {
        node.send("SET", "a", 1);
        assertEquals(new Result.Int(2), node.send("EXISTS", "a", "b", "a"));
    }

    @Test
    void keysCommandReturnsKeysInByteOrder() {
        node.send("MSET", "b", 1, "a", 1, "B", 1, new byte[] {-1}, 1, "aa", 1, "", 1);
        assertEquals(
                array(bulk(""), bulk("B"), bulk("a"), bulk("aa"), bulk("b"), new Result.Bulk(new byte[] {-1})),
                node.send("KEYS", "*"));
    }

    @Test
    void keysCommandReturnsOnlyMatchingKeys() {
        node.send("MSET", "user:1", 1, "user:22", 1, "use", 1, "user:", 1, "usor:1", 1);
        assertEquals(array(bulk("user:1")), node.send("KEYS", "user:?"));
        assertEquals(array(bulk("user:"), bulk("user:1"), bulk("user:22")), node.send("KEYS", "user:*"));
        assertEquals(array(bulk("user:1")), node.send("KEYS", "user:1"));
        assertEquals(array(bulk("user:1"), bulk("usor:1")), node.send("KEYS", "us?r:1"));
        assertEquals(array(), node.send("KEYS", "x*"));
    }

    @Test
    void incrTreatsAMissingKeyAsZero() {
        assertEquals(new Result.Int(1), node.send("INCR", "n"));
        assertEquals(new Result.Int(2), node.send("INCR", "n"));
        assertEquals(bulk("2"), node.send("GET", "n"));
        assertEquals(new Result.Int(-1), node.send("DECR", "m"));
    }

    @Test
    void incrbyAndDecrbyChangeTheValueByTheirArgument() {
        assertEquals(new Result.Int(40), node.send("INCRBY", "n", 40));
        assertEquals(new Result.Int(-2), node.send("DECRBY", "n", 42));
        assertEquals(new Result.Int(8), node.send("DECRBY", "n", -10));
        assertEquals(bulk("8"), node.send("GET", "n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "1 ", " 1", "+1", "01", "-0", "1.0", "x", "9223372036854775808", "0x1", "--1"})
    void incrementRejectsNonIntegerValueOrArgument(String text) {
        node.send("SET", "n", text);
        assertEquals(NOT_A_NUMBER, node.send("INCR", "n"));
        assertEquals(NOT_A_NUMBER, node.send("INCRBY", "m", text));
        assertEquals(NOT_A_NUMBER, node.send("DECRBY", "m", text));
        assertEquals(bulk(text), node.send("GET", "n"));
        assertEquals(NIL, node.send("GET", "m"));
    }

    @Test
    void counterNeitherOverflowsNorUnderflows() {
        node.send("SET", "most", Long.MAX_VALUE);
        node.send("SET", "least", Long.MIN_VALUE);
        assertEquals(OVERFLOW, node.send("INCR", "most"));
        assertEquals(OVERFLOW, node.send("INCRBY", "most", Long.MAX_VALUE));
        assertEquals(OVERFLOW, node.send("DECR", "least"));
        assertEquals(OVERFLOW, node.send("INCRBY", "least", Long.MIN_VALUE));
        assertEquals(new Result.Int(-1), node.send("INCRBY", "most", Long.MIN_VALUE));
        assertEquals(bulk(Long.toString(Long.MIN_VALUE)), node.send("GET", "least"));
    }

    @Test
    void decrbyOfLongMinValueHasItsOwnError() {
        assertEquals(new Result.Error("ERR decrement would overflow"), node.send("DECRBY", "n", Long.MIN_VALUE));
    }

    @Test
    void appendCreatesAndExtendsAString() {
        assertEquals(new Result.Int(5), node.send("APPEND", "k", "hello"));
        assertEquals(new Result.Int(11), node.send("APPEND", "k", " world"));
        assertEquals(new Result.Int(11), node.send("APPEND", "k", ""));
        assertEquals(bulk("hello world"), node.send("GET", "k"));
        assertEquals(new Result.Int(11), node.send("STRLEN", "k"));
        assertEquals(new Result.Int(0), node.send("STRLEN", "x"));
    }

    @Test
    void appendDoesNotChangeAnEarlierSnapshot() throws Exception {
        SynchronousTestNode direct = new SynchronousTestNode(new CloneMachine());
        direct.send("SET", "k", "v");
        byte[] before = direct.snapshot();
        direct.send("APPEND", "k", "w");
        assertEquals(bulk("v"), SynchronousTestNode.restored(before).send("GET", "k"));
    }

    @Test
    void stringLengthIsLimitedTo512Megabytes() {
        assertEquals(512 << 20, SubstringCommands.end((512 << 20) - 1, 1));
        CommandException refusal =
                assertThrows(CommandException.class, () -> SubstringCommands.end((512 << 20) - 1, 2));
        assertEquals("ERR string exceeds maximum allowed size (proto-max-bulk-len)", refusal.getMessage());
        assertThrows(CommandException.class, () -> SubstringCommands.end(512 << 20, Integer.MAX_VALUE));
    }

    @Test
    void mgetReturnsNilForMissingKeys() {
        node.send("MSET", "a", 1, "b", 2);
        assertEquals(array(bulk("1"), NIL, bulk("2"), bulk("1")), node.send("MGET", "a", "x", "b", "a"));
    }

    @Test
    void msetWithARepeatedKeyKeepsTheLastValue() {
        assertEquals(OK, node.send("MSET", "a", 1, "a", 2));
        assertEquals(bulk("2"), node.send("GET", "a"));
    }

    @Test
    void setnxSetsOnlyAMissingKey() {
        assertEquals(new Result.Int(1), node.send("SETNX", "k", "v"));
        assertEquals(new Result.Int(0), node.send("SETNX", "k", "w"));
        assertEquals(bulk("v"), node.send("GET", "k"));
    }

    @Test
    void getsetReturnsThePreviousValue() {
        assertEquals(NIL, node.send("GETSET", "k", "v"));
        assertEquals(bulk("v"), node.send("GETSET", "k", "w"));
        assertEquals(bulk("w"), node.send("GET", "k"));
    }

    @Test
    void getdelReturnsTheDeletedValue() {
        node.send("SET", "k", "v");
        assertEquals(bulk("v"), node.send("GETDEL", "k"));
        assertEquals(NIL, node.send("GETDEL", "k"));
        assertEquals(new Result.Int(0), node.send("EXISTS", "k"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"FLUSHALL", "FLUSHDB", "FLUSHALL ASYNC", "flushdb sync"})
    void flushDeletesEverything(String line) {
        node.send("MSET", "a", 1, "b", 2);
        assertEquals(OK, node.line(line));
        assertEquals(new Result.Int(0), node.send("DBSIZE"));
        assertEquals(array(), node.send("KEYS", "*"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"FLUSHALL NOW", "FLUSHALL SYNC SYNC", "FLUSHDB x"})
    void flushWithAnUnknownOptionIsASyntaxError(String line) {
        assertEquals(new Result.Error("ERR syntax error"), node.line(line));
    }

    @ParameterizedTest
    @CsvSource({
        "SET k, set",
        "SET, set",
        "GET, get",
        "GET a b, get",
        "DEL, del",
        "KEYS, keys",
        "KEYS a b, keys",
        "EXISTS, exists",
        "INCR, incr",
        "INCR a b, incr",
        "DECR, decr",
        "INCRBY a, incrby",
        "INCRBY a x y, incrby",
        "DECRBY a, decrby",
        "APPEND a, append",
        "STRLEN, strlen",
        "MGET, mget",
        "MSET, mset",
        "MSET a, mset",
        "MSET a 1 b, mset",
        "SETNX a, setnx",
        "GETSET a, getset",
        "GETDEL, getdel",
        "DBSIZE x, dbsize"
    })
    void wrongNumberOfArgumentsGetsTheSameErrorAsInRedis(String line, String name) {
        assertEquals(new Result.Error("ERR wrong number of arguments for '" + name + "' command"), node.line(line));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET k v NX XX",
                "MSET a 1 b",
                "INCRBY n x",
                "DECRBY n -9223372036854775808",
                "FLUSHALL NOW",
                "GET"
            })
    void malformedCommandIsRefusedBeforeItReachesTheLog(String line) {
        SynchronousTestNode direct = new SynchronousTestNode(new CloneMachine());
        direct.line(line);
        assertEquals(0, direct.log().size());
    }
}
