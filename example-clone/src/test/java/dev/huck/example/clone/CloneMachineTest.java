package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Snapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the snapshots, the determinism and the {@code INFO} output of the clone's state machine. */
class CloneMachineTest {
    private final CloneMachine machine = new CloneMachine();
    private final SynchronousTestNode node = new SynchronousTestNode(machine);

    @Test
    void restoredStateMachineHasTheKeysOfTheSnapshot() throws IOException {
        byte[] allBytes = new byte[256];
        for (int i = 0; i < 256; i++) {
            allBytes[i] = (byte) i;
        }
        node.send("SET", allBytes, new byte[0]);
        node.send("SET", "", allBytes);
        node.send("SET", "n", 5);

        SynchronousTestNode restored = SynchronousTestNode.restored(node.snapshot());

        assertEquals(new Result.Int(3), restored.send("DBSIZE"));
        assertEquals(new Result.Bulk(new byte[0]), restored.send("GET", allBytes));
        assertEquals(new Result.Bulk(allBytes), restored.send("GET", ""));
        assertEquals(new Result.Int(6), restored.send("INCR", "n"));
    }

    @Test
    void snapshotOfEmptyStateMachineRestoresNoKeys() throws IOException {
        assertEquals(
                new Result.Int(0), SynchronousTestNode.restored(node.snapshot()).send("DBSIZE"));
    }

    @Test
    void snapshotWrittenDuringWritesContainsTheStateAtCaptureTime() throws Exception {
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(7);
        for (int i = 0; i < 50_000; i++) {
            node.send("SET", "key:" + random.nextInt(30_000), i);
        }
        for (int i = 0; i < 20_000; i++) {
            node.send("RPUSH", "list:" + i % 50, i);
        }
        byte[] expected = node.snapshot();
        Snapshot snapshot = machine.snapshot();
        ExecutorService background = Executors.newSingleThreadExecutor();
        try {
            Future<byte[]> written = background.submit(() -> {
                ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                snapshot.writeTo(new DataOutputStream(bytes));
                return bytes.toByteArray();
            });
            int changes = 0;
            do {
                String key = "key:" + random.nextInt(30_000);
                switch (changes++ % 6) {
                    case 0 -> node.send("DEL", key);
                    case 1 -> node.send("APPEND", key, "x");
                    case 2 -> node.send("LMOVE", "list:" + changes % 50, "list:" + changes % 49, "LEFT", "RIGHT");
                    case 3 -> node.send("EXPIRE", key, changes);
                    default -> node.send("SET", key, changes);
                }
            } while (!written.isDone() || changes < 20_000);
            assertArrayEquals(expected, written.get());
        } finally {
            background.shutdownNow();
        }
        assertFalse(java.util.Arrays.equals(expected, node.snapshot()), "nothing was changed meanwhile");
    }

    /**
     * Compares a leader, a follower and a node restored from snapshots. Replies inside transactions must be identical
     * too.
     */
    @Test
    @Tag("ci")
    void logReplayGivesIdenticalSnapshotsAndRepliesOnEveryNode() throws IOException {
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(8);
        RandomCommandGenerator commands = new RandomCommandGenerator(machine.commands(), random, List.of());
        SynchronousTestNode follower = new SynchronousTestNode(new CloneMachine());
        SynchronousTestNode restored = SynchronousTestNode.restored(node.snapshot());
        int applied = 0;
        for (int i = 0; i < 40_000; i++) {
            node.advanceClock(random.nextInt(3_000));
            node.send(commands.next());
            node.tick();
            for (; applied < node.log().size(); applied++) {
                List<String> reply = follower.apply(node.log().get(applied)).resp2Tokens();
                assertEquals(reply, restored.apply(node.log().get(applied)).resp2Tokens(), "entry " + applied);
            }
            if (random.nextInt(1_000) == 0) {
                restored = SynchronousTestNode.restored(restored.snapshot());
            }
        }
        assertArrayEquals(node.snapshot(), follower.snapshot());
        assertArrayEquals(node.snapshot(), restored.snapshot());
        assertTrue(node.log().size() > 8_000, "too few writes");
    }

    @Test
    void snapshotPlusRemainingLogGivesTheSameStateAsTheWholeLog() throws IOException {
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(9);
        for (int i = 0; i < 5_000; i++) {
            node.send(randomWrite(random));
        }
        SynchronousTestNode follower = SynchronousTestNode.restored(node.snapshot());
        int captured = node.log().size();
        for (int i = 0; i < 5_000; i++) {
            node.send(randomWrite(random));
        }
        node.log().subList(captured, node.log().size()).forEach(follower::apply);

        assertArrayEquals(node.snapshot(), follower.snapshot());
    }

    @Test
    void snapshotOfTheFirstFormatIsRestored() throws IOException {
        byte[] old = ByteBuffer.allocate(22)
                .putInt(1)
                .putLong(1)
                .putInt(1)
                .put((byte) 'k')
                .putInt(1)
                .put((byte) 'v')
                .array();

        SynchronousTestNode restored = SynchronousTestNode.restored(old);
        assertEquals("v", restored.send("GET", "k").asString());
        assertEquals(new Result.Int(1), restored.send("RPUSH", "list", 1));
        assertEquals(
                new Result.Int(1),
                SynchronousTestNode.restored(restored.snapshot()).send("LLEN", "list"));
    }

    @Test
    void snapshotOfNewerFormatIsRefusedWithItsVersionInTheError() {
        byte[] later = ByteBuffer.allocate(12).putInt(7).array();
        IOException refusal = assertThrows(IOException.class, () -> restore(later));
        assertEquals(
                "a snapshot of format 7; this version of the clone reads up to 4: install the one"
                        + " that wrote it, or a newer one",
                refusal.getMessage());
    }

    @Test
    void truncatedSnapshotIsRefused() throws IOException {
        node.send("SET", "key", "value");
        byte[] whole = node.snapshot();
        for (int length = 0; length < whole.length; length++) {
            byte[] cut = java.util.Arrays.copyOf(whole, length);
            assertThrows(EOFException.class, () -> restore(cut), length + " bytes");
        }
    }

    @Test
    void snapshotWithImpossibleLengthIsRefusedBeforeAllocating() {
        byte[] bad = ByteBuffer.allocate(16)
                .putInt(1)
                .putLong(1)
                .putInt(Integer.MAX_VALUE)
                .array();
        IOException refusal = assertThrows(IOException.class, () -> restore(bad));
        assertEquals("a string of 2147483647 bytes in the snapshot", refusal.getMessage());
    }

    @Test
    void snapshotWithUnsortedKeysIsRefused() {
        byte[] bad = ByteBuffer.allocate(64)
                .putInt(1)
                .putLong(2)
                .putInt(1)
                .put((byte) 'b')
                .putInt(0)
                .putInt(1)
                .put((byte) 'a')
                .putInt(0)
                .array();
        IOException refusal = assertThrows(IOException.class, () -> restore(bad));
        assertEquals("entry 1 of the snapshot is out of order", refusal.getMessage());
    }

    @Test
    void infoCountsKeysAsRedisDoes() {
        assertEquals(Map.of(), machine.info().get("Keyspace"));
        node.send("MSET", "a", 1, "b", 2);
        assertEquals(
                Map.of("db0", "keys=2,expires=0,avg_ttl=0,subexpiry=0"),
                machine.info().get("Keyspace"));
        assertEquals(
                Map.of("rdb_changes_since_last_save", "2", "async_loading", "0"),
                machine.info().get("Persistence"));
    }

    @Test
    void unknownCommandGetsTheSameErrorAsInRedis() {
        assertEquals(
                new Result.Error("ERR unknown command 'HNOTHING', with args beginning with: 'hash' 'x' "),
                node.send("HNOTHING", "hash", "x"));
    }

    private static void restore(byte[] bytes) throws IOException {
        new CloneMachine().restore(new DataInputStream(new ByteArrayInputStream(bytes)));
    }

    private static Command randomWrite(RandomGenerator random) {
        String key = "key:" + random.nextInt(500);
        return switch (random.nextInt(11)) {
            case 0 -> Command.of("DEL", key, "key:" + random.nextInt(500));
            case 1 -> Command.of("INCRBY", key, random.nextLong());
            case 2 -> Command.of("DECRBY", key, random.nextInt(-100, 100));
            case 3 -> Command.of("APPEND", key, random.nextInt(10));
            case 4 -> Command.of("SETNX", key, random.nextInt());
            case 5 -> Command.of("GETSET", key, random.nextInt(1000));
            case 6 -> Command.of("GETDEL", key);
            case 7 -> Command.of("MSET", key, 1, "key:" + random.nextInt(500), "text");
            case 8 -> random.nextInt(500) == 0 ? Command.of("FLUSHALL") : Command.of("INCR", key);
            case 9 -> Command.of("DECR", key);
            default -> Command.of("SET", key, random.nextInt(1_000_000));
        };
    }
}
