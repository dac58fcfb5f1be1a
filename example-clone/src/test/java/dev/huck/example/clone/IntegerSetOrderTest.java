package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Result;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that small sets of integers are returned in numeric order, as Redis returns them. */
class IntegerSetOrderTest {
    private static final List<String> NUMERIC = List.of("-20", "-3", "2", "9", "10", "100");
    private static final List<String> BYTEWISE = List.of("-20", "-3", "10", "100", "2", "9");

    private final SynchronousTestNode node = new SynchronousTestNode(new CloneMachine());

    @BeforeEach
    void fill() {
        node.send("SADD", "set", 10, 9, -3, 100, 2, -20);
    }

    private static List<String> members(Result reply) {
        return ((Result.Array) reply).elements().stream().map(Result::asString).toList();
    }

    private List<String> firstScanPage(String key) {
        return members(((Result.Array) node.send("SSCAN", key, 0)).elements().get(1));
    }

    @Test
    void everyCommandThatReturnsAWholeSetUsesNumericOrder() {
        for (String command : List.of("SMEMBERS", "SINTER", "SUNION", "SDIFF")) {
            assertEquals(NUMERIC, members(node.send(command, "set")), command);
        }
        assertEquals(NUMERIC, firstScanPage("set"));
        assertEquals(NUMERIC, members(node.send("SORT", "set", "BY", "nosort")));
        assertEquals(NUMERIC, members(node.send("SRANDMEMBER", "set", 6)));
        assertEquals(NUMERIC, members(node.send("SPOP", "set", 7)));
    }

    @Test
    void sortStoresAnUnsortedSetInByteOrder() {
        node.send("SORT", "set", "BY", "nosort", "STORE", "list");
        assertEquals(BYTEWISE, members(node.send("LRANGE", "list", 0, -1)));
    }

    @Test
    void setWithAMemberThatIsNotAnIntegerIsInByteOrder() {
        node.send("SADD", "set", "9223372036854775808");
        assertEquals(BYTEWISE, members(node.send("SMEMBERS", "set")).subList(0, 6));
    }

    @Test
    void scanReturnsUpTo512IntegersInOnePage() {
        List<String> all = IntStream.range(0, 512).mapToObj(Integer::toString).toList();
        all.forEach(member -> node.send("SADD", "many", member));
        assertEquals(all, firstScanPage("many"));
        node.send("SADD", "many", 512);
        assertEquals(10, firstScanPage("many").size());
    }

    @Test
    void scriptsSeeNumericOrderOnlyFromVersion4() {
        String script = "return redis.call('SMEMBERS', 'set')";
        assertEquals(NUMERIC, members(node.send("EVAL", script, 0)));
        node.version(CommandVersionGate.SCRIPTS_VERSION);
        assertEquals(BYTEWISE, members(node.send("EVAL", script, 0)));
    }
}
