package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.btree.CopyOnWriteBTree;
import dev.huck.raft.api.Command;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the behaviour that lists, hashes, sets and sorted sets share, in both their small and large representations.
 */
class CollectionTypesTest {
    private static final int LARGE = 1_000;

    private final CloneMachine machine = new CloneMachine();
    private final SynchronousTestNode node = new SynchronousTestNode(machine);

    private String ask(String line) {
        String[] words = line.split(" ");
        Object[] arguments = Arrays.copyOfRange(words, 1, words.length);
        return String.join(" ", node.ask(Command.of(words[0], arguments)).resp3Tokens());
    }

    /** Adds elements to a collection, and returns the reply of the command that lists all of them. */
    private String fill(String add, String list, int count) {
        List<Object> arguments = new ArrayList<>(List.of("k"));
        for (int i = 0; i < count; i++) {
            if (add.equals("ZADD")) {
                arguments.add(i % 10);
            }
            arguments.add(i);
            if (add.equals("HSET")) {
                arguments.add(i % 10);
            }
        }
        node.send(add, arguments.toArray());
        return ask(list.replace('_', ' '));
    }

    /** Returns the number of entries in the collection store. */
    private long elements() {
        ask("DBSIZE"); // A read flushes the buffered tree writes.
        CopyOnWriteBTree.CapturedView view = machine.database().elements().capture();
        view.release();
        return view.size();
    }

    @ParameterizedTest
    @CsvSource({
        "RPUSH, LRANGE_k_0_-1, 5",
        "HSET, HGETALL_k, 5",
        "SADD, SMEMBERS_k, 5",
        "ZADD, ZRANGE_k_0_-1_WITHSCORES, 5",
        "RPUSH, LRANGE_k_0_-1, 1000",
        "HSET, HGETALL_k, 1000",
        "SADD, SMEMBERS_k, 1000",
        "ZADD, ZRANGE_k_0_-1_WITHSCORES, 1000"
    })
    void collectionIsCopiedRenamedSnapshottedAndExpiredWithAllItsElements(String add, String list, int count)
            throws Exception {
        String all = fill(add, list, count);
        assertTrue(all.length() > 3 * count, all);
        assertTrue(count < LARGE || elements() > 0);
        assertEquals(":1", ask("COPY k copy"));
        assertEquals(":1", ask("EXPIRE copy 100"));
        assertEquals(":1", ask("DEL copy"));
        assertEquals(all, ask(list.replace('_', ' ')));
        long before = elements();
        assertEquals(":1", ask("COPY k copy"));
        assertEquals("+OK", ask("RENAME copy moved"));
        assertEquals("+OK", ask("SET k 1"));
        assertEquals(before, elements(), "of the copy alone");
        assertEquals(all, ask(list.replace('_', ' ').replace("k", "moved")));

        byte[] snapshot = node.snapshot();
        SynchronousTestNode other = SynchronousTestNode.restored(snapshot);
        assertArrayEquals(snapshot, other.snapshot());
        String[] words = list.replace("k", "moved").split("_");
        Object[] arguments = Arrays.copyOfRange(words, 1, words.length);
        assertEquals(
                all, String.join(" ", other.ask(Command.of(words[0], arguments)).resp3Tokens()));

        ask("PEXPIRE moved 5");
        node.advanceClock(10);
        node.tick();
        assertEquals(0, elements());
    }

    @ParameterizedTest
    @CsvSource({
        "RPUSH, LLEN, LPOP, 5, listpack",
        "RPUSH, LLEN, LPOP, 2000, quicklist",
        "HSET, HLEN, HDEL, 5, listpack",
        "SADD, SCARD, SREM, 5, intset",
        "ZADD, ZCARD, ZREM, 5, listpack",
        "HSET, HLEN, HDEL, 1000, hashtable",
        "SADD, SCARD, SREM, 1000, hashtable",
        "ZADD, ZCARD, ZREM, 1000, skiplist"
    })
    void collectionIsDeletedWithItsLastElement(String add, String size, String remove, int count, String encoding) {
        fill(add, size + "_k", count);
        assertEquals(":" + count, ask(size + " k"));
        assertEquals("$" + encoding, ask("OBJECT ENCODING k"));
        for (int i = 0; i < count; i++) {
            assertNotEquals("null", ask(remove + " k " + (remove.equals("LPOP") ? "1" : "" + i)));
        }
        assertEquals(":0", ask("EXISTS k"));
        assertEquals(0, elements());
    }

    /** Checks sample commands of each collection type against the replies of Redis. */
    @ParameterizedTest
    @CsvSource({
        "HSET k f v, HGET k f, $v",
        "HSET k f v g w, HGETALL k, %2 $f $v $g $w",
        "HSET k f 1, HINCRBYFLOAT k f 0.5, $1.5",
        "HSET k f v g w, HRANDFIELD k 5 WITHVALUES, *2 *2 $f $v *2 $g $w",
        "SADD k b a b, SMEMBERS k, ~2 $a $b",
        "SADD k a b, SPOP k 5, ~2 $a $b",
        "SADD k a b, SINTERCARD 2 k k LIMIT 1, :1",
        "ZADD k 1 b 2 a, ZRANGE k 0 -1 WITHSCORES, '*2 *2 $b ,1 *2 $a ,2'",
        "ZADD k 1 b 2 a, ZRANGE k (1 +inf BYSCORE, *1 $a",
        "ZADD k 1 b 1 a, ZRANGE k + [b BYLEX REV, *1 $b",
        "ZADD k 1 b 2 a, ZPOPMAX k, '*2 $a ,2'",
        "ZADD k 1 b 2 a, ZPOPMAX k 1, '*1 *2 $a ,2'",
        "ZADD k 1 b 2 a, ZADD k GT INCR -1 a, null",
        "ZADD k 1 b 2 a, ZUNION 2 k k WEIGHTS 1 2 WITHSCORES, '*2 *2 $b ,3 *2 $a ,6'",
        "RPUSH k a b a, LPOS k a RANK -1, :2",
        "RPUSH k a b a, LPOS k a COUNT 0, *2 :0 :2",
        "RPUSH k a b a, LMPOP 2 x k RIGHT COUNT 2, *2 $k *2 $a $b"
    })
    void collectionCommandsReplyAsInRedis(String first, String second, String reply) {
        ask(first);
        assertEquals(reply, ask(second));
    }
}
