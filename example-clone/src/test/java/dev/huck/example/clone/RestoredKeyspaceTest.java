package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.StateChecksum;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares a replica that has loaded trees of many nodes from a snapshot with a replica that never restarted. */
class RestoredKeyspaceTest {
    private static final int WRITES = 6_000;
    private static final String UNPACKED = "x".repeat(70);

    private final CloneMachine liveMachine = new CloneMachine();
    private final SynchronousTestNode live = new SynchronousTestNode(liveMachine);
    private final CloneMachine restoredMachine = new CloneMachine();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void restoredReplicaExpiresEvictsAndDrawsLikeOneThatNeverRestarted(long seed) throws IOException {
        RandomGenerator random = new SplittableRandom(seed);
        live.version(CommandVersionGate.REDIS_8_VERSION);
        run(Command.of("config-set", "maxmemory-policy", seed % 2 == 0 ? "volatile-ttl" : "allkeys-lru"));
        write(random);
        SynchronousTestNode restored = SynchronousTestNode.restore(live.snapshot(), restoredMachine);
        assertSameState(restored);

        int applied = live.log().size();
        long limit = liveMachine.database().estimatedBytes();
        run(Command.of("config-set", "maxmemory", limit));
        write(random);
        live.log().subList(applied, live.log().size()).forEach(restored::apply);
        assertTrue(liveMachine.database().countExpired() > 0);
        assertTrue(Long.parseLong(liveMachine.info().get("Stats").get("evicted_keys")) > 0);
        assertSameState(restored);
        restored.clock(live.clock());
        for (int count : new int[] {1, 100, 1_000}) {
            assertEquals(live.send("SCAN", 0, "COUNT", count), restored.send("SCAN", 0, "COUNT", count));
        }
    }

    @Test
    void snapshotWithUnsortedElementsIsRefused() throws IOException {
        run(Command.of("SADD", "set", UNPACKED + "1", UNPACKED + "2"));
        assertRefused("collection element 1 of the snapshot is out of order", UNPACKED + "2", UNPACKED + "1");
    }

    @Test
    void snapshotWithUnsortedAccessRecordsIsRefused() throws IOException {
        run(Command.of("config-set", "maxmemory-policy", "allkeys-lru"));
        run(Command.of("MSET", "key1", 1, "key2", 2));
        assertRefused("access record 1 of the snapshot is out of order", "key2", "key0");
    }

    @Test
    void snapshotWithANegativeNumberOfKeysIsRefused() {
        byte[] snapshot = {0, 0, 0, 1, -1, -1, -1, -1, -1, -1, -1, -1};
        IOException refusal = assertThrows(IOException.class, () -> SynchronousTestNode.restored(snapshot));
        assertEquals("a count of -1 in the snapshot", refusal.getMessage());
    }

    /** Replaces the last occurrence of a text in the snapshot. */
    private void assertRefused(String message, String text, String replacement) throws IOException {
        StringBuilder snapshot = new StringBuilder(new String(live.snapshot(), StandardCharsets.ISO_8859_1));
        int at = snapshot.lastIndexOf(text);
        byte[] damaged =
                snapshot.replace(at, at + text.length(), replacement).toString().getBytes(StandardCharsets.ISO_8859_1);
        IOException refusal = assertThrows(IOException.class, () -> SynchronousTestNode.restored(damaged));
        assertEquals(message, refusal.getMessage());
    }

    private void run(Command command) {
        Result result = live.send(command);
        assertFalse(result.isError(), () -> command + ": " + result);
    }

    private void write(RandomGenerator random) {
        for (int i = 0; i < WRITES; i++) {
            live.advanceClock(1);
            live.tick();
            live.send(randomWrite(random)); // A write may be refused for lack of memory.
        }
    }

    private static Command randomWrite(RandomGenerator random) {
        String key = "key:" + random.nextInt(WRITES);
        int collection = random.nextInt(4);
        String element = UNPACKED + random.nextInt(WRITES);
        int millis = random.nextInt(1, 2 * WRITES);
        return switch (random.nextInt(14)) {
            case 0 -> Command.of("DEL", key);
            case 1, 2 -> Command.of("SET", key, element, "PX", millis);
            case 3 -> Command.of("HSET", "small:" + key, "field", millis);
            case 4 -> Command.of("HSETEX", "hash:" + collection, "PX", millis, "FIELDS", 1, element, 1);
            case 5 -> Command.of("SADD", "set:" + collection, element, element + "x");
            case 6 -> Command.of("SPOP", "set:" + collection);
            case 7 -> Command.of("ZADD", "zset:" + collection, millis, element);
            case 8 -> Command.of("RPUSH", "list:" + collection, element);
            case 9 -> Command.of("XADD", "stream:" + collection, "*", "field", element);
            case 10 -> Command.of("in-database", 1 + collection, "SET", key, millis);
            default -> Command.of("SET", key, "v".repeat(random.nextInt(100) == 0 ? 1_000 : 20));
        };
    }

    private void assertSameState(SynchronousTestNode restored) throws IOException {
        assertArrayEquals(live.snapshot(), restored.snapshot());
        assertEquals(
                StateChecksum.of(liveMachine.comparableState().orElseThrow()).values(),
                StateChecksum.of(restoredMachine.comparableState().orElseThrow())
                        .values());
        assertEquals(
                liveMachine.database().estimatedBytes(),
                restoredMachine.database().estimatedBytes());
        assertEquals(liveMachine.nextTick(), restoredMachine.nextTick());
    }
}
