package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests that a scan returns every key that exists throughout the scan, despite concurrent changes. */
class ScanCommandsTest {
    private final SynchronousTestNode node = new SynchronousTestNode(new CloneMachine());

    private static String scan(SynchronousTestNode on, Object cursor, Set<String> found, Object... options) {
        List<Object> arguments = new ArrayList<>(List.of(cursor));
        arguments.addAll(List.of(options));
        List<Result> reply = ((Result.Array) on.send("SCAN", arguments.toArray())).elements();
        ((Result.Array) reply.get(1)).elements().forEach(key -> found.add(key.asString()));
        return reply.get(0).asString();
    }

    private Set<String> filled(int keys) {
        Set<String> all = new TreeSet<>();
        for (int i = 0; i < keys; i++) {
            node.send("SET", "key:" + i, i);
            all.add("key:" + i);
        }
        return all;
    }

    @Test
    void scanFindsAllStableKeysWhileOtherKeysAreAddedAndDeleted() {
        Set<String> stay = filled(1_000);
        Set<String> found = new TreeSet<>();
        int steps = 0;
        String cursor = "0";
        do {
            node.send("SET", "new:" + steps, 1);
            node.send("DEL", "new:" + (steps - 3));
            cursor = scan(node, cursor, found, "COUNT", 7);
            steps++;
        } while (!cursor.equals("0"));
        assertTrue(found.containsAll(stay));
        assertTrue(steps > 1_000 / 7 && steps < 300, steps + " steps");
    }

    @Test
    void scanContinuesFromTheCursorOfAnotherNode() throws Exception {
        Set<String> all = filled(100);
        Set<String> found = new TreeSet<>();
        String cursor = scan(node, "0", found, "COUNT", 60);
        SynchronousTestNode other = SynchronousTestNode.restored(node.snapshot());
        assertEquals("0", scan(other, cursor, found, "COUNT", 60));
        assertEquals(all, found);
    }

    /** The cursor's key has been deleted, and this node has not cached the cursor. */
    @Test
    void scanRestartsInsteadOfSkippingKeysWhenItsCursorIsUnknown() throws Exception {
        Set<String> all = filled(100);
        Set<String> found = new TreeSet<>();
        String cursor = scan(node, "0", found, "COUNT", 60);
        node.send("DEL", all.toArray()[60]);
        SynchronousTestNode other = SynchronousTestNode.restored(node.snapshot());
        Set<String> again = new TreeSet<>();
        assertEquals("0", scan(other, cursor, again, "COUNT", 100));
        assertEquals(99, again.size());
    }

    @Test
    void scanReturnsOnlyKeysThatMatchThePatternAndType() {
        filled(100);
        node.send("RPUSH", "key:list", 1);
        Set<String> found = new TreeSet<>();
        assertEquals("0", scan(node, "0", found, "MATCH", "key:1?", "COUNT", 100));
        assertEquals(10, found.size());
        found.clear();
        assertEquals("0", scan(node, "0", found, "TYPE", "list", "COUNT", 1_000));
        assertEquals(Set.of("key:list"), found);
    }

    /** The cursor's key is deleted, so the scan would restart if the cursor were not cached. */
    @Test
    void scriptCanResumeAScanFromItsOwnCursor() {
        Object next = filled(100).toArray()[60];
        String script =
                """
                local cursor = redis.call('SCAN', 0, 'COUNT', 60)[1]
                redis.call('DEL', KEYS[1])
                return #redis.call('SCAN', cursor, 'COUNT', 100)[2]
                """;
        assertEquals(39, node.send("EVAL", script, 1, next).asLong());
    }

    @Test
    void scriptIgnoresCachedCursorsThatARestartedNodeWouldLack() throws Exception {
        Object next = filled(100).toArray()[60];
        String cursor = node.send("EVAL", "return redis.call('SCAN', 0, 'COUNT', 60)[1]", 0)
                .asString();
        node.send("DEL", next);
        String script = "return #redis.call('SCAN', ARGV[1], 'COUNT', 100)[2]";
        SynchronousTestNode other = SynchronousTestNode.restored(node.snapshot());
        assertEquals(other.send("EVAL", script, 0, cursor), node.send("EVAL", script, 0, cursor));
    }
}
