package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests that a scan returns every key that exists throughout the scan, despite concurrent changes. */
class ScanCommandsTest {
    private static final String FIRST_CURSOR = "return redis.call('SCAN', 0, 'COUNT', 60)[1]";
    private static final String COUNT_REST = "return #redis.call('SCAN', ARGV[1], 'COUNT', 100)[2]";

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
        String script = """
                local cursor = redis.call('SCAN', 0, 'COUNT', 60)[1]
                redis.call('DEL', KEYS[1])
                return #redis.call('SCAN', cursor, 'COUNT', 100)[2]
                """;
        assertEquals(39, node.send("EVAL", script, 1, next).asLong());
    }

    @Test
    void scriptIgnoresTheCursorsThatOnlyItsOwnNodeHasCached() throws Exception {
        Object next = filled(100).toArray()[60];
        String cursor = scan(node, "0", new TreeSet<>(), "COUNT", 60);
        node.send("DEL", next);
        SynchronousTestNode other = SynchronousTestNode.restored(node.snapshot());
        assertEquals(other.send("EVAL", COUNT_REST, 0, cursor), node.send("EVAL", COUNT_REST, 0, cursor));
    }

    @Test
    void cursorOfAScriptSurvivesItsDeletedKeyAndASnapshot() throws Exception {
        Object next = filled(100).toArray()[60];
        String cursor = node.send("EVAL", FIRST_CURSOR, 0).asString();
        node.send("DEL", next);
        SynchronousTestNode other = SynchronousTestNode.restored(node.snapshot());
        assertArrayEquals(node.snapshot(), other.snapshot());
        for (SynchronousTestNode each : List.of(node, other)) {
            assertEquals(39, each.send("EVAL", COUNT_REST, 0, cursor).asLong());
            Set<String> rest = new TreeSet<>();
            scan(each, cursor, rest, "COUNT", 100);
            assertEquals(39, rest.size());
        }
    }

    @Test
    void cursorOfATransactionSurvivesItsDeletedField() {
        Set<String> fields = new TreeSet<>();
        for (int i = 0; i < 1_000; i++) {
            node.send("HSET", "hash", "field:" + i, i);
            fields.add("field:" + i);
        }
        List<Result> first = hscanInTransaction("0");
        node.send("HDEL", "hash", fields.toArray()[600]);
        List<Result> second = hscanInTransaction(first.get(0).asString());
        assertEquals("0", second.get(0).asString());
        assertEquals(2 * 399, ((Result.Array) second.get(1)).elements().size());
    }

    private List<Result> hscanInTransaction(String cursor) {
        node.send("MULTI");
        node.send("HSCAN", "hash", cursor, "COUNT", 600);
        return ((Result.Array) ((Result.Array) node.send("EXEC")).elements().get(0)).elements();
    }

    @Test
    void scanThatAlternatesBetweenReadsAndScriptsReturnsEachKeyOnceWhileItDeletesKeys() {
        Set<String> all = filled(2_000);
        List<String> found = new ArrayList<>();
        String cursor = "0";
        int pages = 0;
        do {
            Result page = pages++ % 2 == 0
                    ? node.send("SCAN", cursor, "COUNT", 100)
                    : node.send("EVAL", "return redis.call('SCAN', ARGV[1], 'COUNT', 100)", 0, cursor);
            List<Result> parts = ((Result.Array) page).elements();
            cursor = parts.get(0).asString();
            for (Result key : ((Result.Array) parts.get(1)).elements()) {
                found.add(key.asString());
                if (found.size() % 3 > 0) {
                    node.send("DEL", key.asString());
                }
            }
        } while (!cursor.equals("0") && pages < 100);
        assertEquals(List.copyOf(all), found);
    }

    @Test
    void replicatedCursorsTakeAtMostAMegabyteOfKeys() throws Exception {
        for (int i = 0; i < 40; i++) {
            node.send("SET", i + "k".repeat(100_000), i);
        }
        int before = node.snapshot().length;
        node.send("EVAL", "local c = '0' repeat c = redis.call('SCAN', c, 'COUNT', 1)[1] until c == '0'", 0);
        int growth = node.snapshot().length - before;
        assertTrue(growth > 900_000 && growth < 1 << 20, growth + " bytes");
    }

    @Test
    void beforeVersion4AScriptResumesFromAReadButForgetsTheCursorsOfEarlierScripts() {
        node.version(CommandVersionGate.SCRIPTS_VERSION);
        Object next = filled(100).toArray()[60];
        String cursor = scan(node, "0", new TreeSet<>(), "COUNT", 60);
        assertEquals(cursor, node.send("EVAL", FIRST_CURSOR, 0).asString());
        assertEquals(40, node.send("EVAL", COUNT_REST, 0, cursor).asLong());
        node.send("DEL", next);
        assertEquals(99, node.send("EVAL", COUNT_REST, 0, cursor).asLong());
    }

    @Test
    void cursorFromBeforeTheUpgradeStaysValid() {
        node.version(CommandVersionGate.SCRIPTS_VERSION);
        filled(100);
        String cursor = node.send("EVAL", FIRST_CURSOR, 0).asString();
        node.version(CommandVersionGate.REDIS_7_4_VERSION);
        assertEquals(40, node.send("EVAL", COUNT_REST, 0, cursor).asLong());
    }
}
