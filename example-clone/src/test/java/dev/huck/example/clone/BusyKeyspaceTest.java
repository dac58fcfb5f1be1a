package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code WATCH} and the scans while another client changes many other keys. */
class BusyKeyspaceTest {
    private final SynchronousTestNode node = new SynchronousTestNode(new CloneMachine());
    private final TestCommandSender other = node.connect();

    @BeforeEach
    void useNewestVersion() {
        node.version(CommandVersionGate.HUCK_2_VERSION);
        other.send("SET", "first", 1);
    }

    private void watchWhileOthersWrite(int writes) {
        node.send("WATCH", IntStream.range(0, 1000).mapToObj(i -> "watched" + i).toArray());
        IntStream.range(0, writes).forEach(i -> other.send("SET", "other" + i, i));
    }

    private boolean commits() {
        node.send("MULTI");
        node.send("INCR", "runs");
        return node.send("EXEC") instanceof Result.Array;
    }

    @Test
    void watchIgnoresOtherKeysAlsoAtARestoredReplica() throws IOException {
        watchWhileOthersWrite(5000);
        SynchronousTestNode replica = SynchronousTestNode.restored(node.snapshot());

        assertTrue(commits());
        assertInstanceOf(
                Result.Array.class,
                replica.apply(node.log().get(node.log().size() - 1)).result());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5000, 20_000})
    void watchSeesAChangeThatManyOthersFollow(int later) {
        watchWhileOthersWrite(10);
        other.send("SET", "watched7", 1);
        IntStream.range(0, later).forEach(i -> other.send("SET", "other" + i, i));

        assertFalse(commits());
    }

    @Test
    void watchSeesAKeyExpireAfterAnEarlierOneHas() {
        other.send("SET", "early", 1, "PX", 10);
        other.send("SET", "watched7", 1, "PX", 100);
        node.advanceClock(50);
        watchWhileOthersWrite(10);
        node.advanceClock(100);
        node.tick();

        assertFalse(commits());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void scanEndsAlthoughNewNamesSortAfterItsCursor(boolean inScript) {
        other.send("SET", "zzz", 1);
        IntStream.range(0, 2000).forEach(i -> other.send("SET", "job:" + (100_000 + i), 1));
        Set<String> seen = new HashSet<>();
        String cursor = "0";
        int pages = 0;
        do {
            Result page = inScript
                    ? node.send("EVAL", "return redis.call('SCAN', ARGV[1], 'COUNT', 100)", 0, cursor)
                    : node.send("SCAN", cursor, "COUNT", 100);
            List<Result> parts = ((Result.Array) page).elements();
            cursor = parts.get(0).asString();
            ((Result.Array) parts.get(1)).elements().forEach(key -> seen.add(key.asString()));
            for (int i = 100 * pages; i < 100 * pages + 100; i++) {
                other.send("SET", "job:" + (102_000 + i), 1);
                other.send("DEL", "job:" + (100_000 + i));
            }
        } while (!cursor.equals("0") && ++pages < 40);

        assertEquals("0", cursor);
        assertTrue(seen.containsAll(List.of("first", "zzz")));
    }
}
