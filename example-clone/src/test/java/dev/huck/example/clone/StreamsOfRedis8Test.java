package dev.huck.example.clone;

import static dev.huck.example.clone.DumpPayloadSamples.command;
import static dev.huck.example.clone.DumpPayloadSamples.words;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.command.stream.IdmpOption;
import dev.huck.example.clone.command.stream.StreamPieceCommand;
import dev.huck.example.clone.rdb.DumpPayload;
import dev.huck.example.clone.store.ReplicatedSettings;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the time, the snapshots, the dumps and the imports of streams under the command version of Redis 8. */
class StreamsOfRedis8Test {
    private SynchronousTestNode node = new SynchronousTestNode(new CloneMachine());
    private int steps;

    @BeforeEach
    void useRedis8() {
        node.version(CommandVersionGate.REDIS_8_VERSION);
    }

    private String ask(String line) {
        return words(node.ask(command(line)));
    }

    private byte[] dump(String key) {
        return ((Result.Bulk) node.send("DUMP", key)).bytes();
    }

    private int dumpVersion(String key) {
        byte[] payload = dump(key);
        return payload[DumpPayload.length(payload)];
    }

    private String tracked(String key) {
        return ask("XINFO STREAM " + key).replaceAll(".* pids-tracked (\\d+) iids-tracked (\\d+) .*", "$1 $2");
    }

    private void restartFromASnapshot() throws IOException {
        long now = node.clock();
        node = SynchronousTestNode.restored(node.snapshot());
        node.clock(now);
        useRedis8();
    }

    private Result step(Command command) {
        byte[] bytes = LogReplayer.encode(command);
        return node.send("IMPORT", "STEP", "run", ++steps, "", 0, bytes.length, bytes);
    }

    @Test
    void idempotentIdsExpireInReplicatedTimeAlsoInCopiesAndAfterARestart() throws IOException {
        String first = ask("XADD s IDMP p i * f v");
        node.advanceClock(50_000);
        ask("XADD s IDMP q i * f v");
        ask("COPY s copy");
        ask("RENAME copy renamed");
        restartFromASnapshot();
        node.advanceClock(50_000);
        assertEquals(0, node.tick());
        assertEquals(first, ask("XADD s IDMP p i * f v"));
        node.advanceClock(1_000);
        assertEquals(1, node.tick());
        assertEquals(List.of("1 1", "1 1"), List.of(tracked("s"), tracked("renamed")));
        assertNotEquals(first, ask("XADD s IDMP p i * f v"));
        ask("SET s overwritten");
        ask("DEL renamed");
        node.advanceClock(1_000_000);
        assertEquals(0, node.tick());
    }

    @Test
    void manyIdempotentIdsExpireInBatchesAndFreeTheirMemory() {
        for (int producer = 0; producer < 1_200; producer++) {
            node.send("XADD", "s", "IDMPAUTO", producer, "MAXLEN", 0, "*", "f", "v");
        }
        assertTrue(node.send("MEMORY", "USAGE", "s").asLong() > 100_000);
        node.advanceClock(101_000);
        assertEquals(3, node.tick());
        assertEquals("0 0", tracked("s"));
        assertTrue(node.send("MEMORY", "USAGE", "s").asLong() < 300);
    }

    /** The bytes are from a dump of Redis 8.8. */
    @Test
    void automaticIdempotentIdIsThatOfRedis() {
        Command xadd = command("XADD s IDMPAUTO q * f v g w");
        assertEquals(
                "845d09935adce8c49c7b239550de2bcd",
                HexFormat.of()
                        .formatHex(
                                Objects.requireNonNull(IdmpOption.of(xadd, 1)).idempotentId(4)));
    }

    @Test
    void claimTakesReleasedEntriesFirstAndThenTheOthersInTheOrderOfDelivery() throws IOException {
        for (int id = 1; id <= 5; id++) {
            ask("XADD s " + id + " f v");
        }
        ask("XGROUP CREATE s g 0");
        ask("XCLAIM s g a 0 3 1 2 FORCE LASTID 4");
        ask("XNACK s g FAIL IDS 2 4 2 FORCE");
        node.advanceClock(10);
        restartFromASnapshot();
        long now = node.clock();
        assertEquals(
                "s 4-0 f v " + now + " 0 2-0 f v " + now + " 2 3-0 f v 10 2 1-0 f v 10 2 5-0 f v 0 0",
                ask("XREADGROUP GROUP g b CLAIM 10 STREAMS s >"));
    }

    @Test
    void dumpHasTheOldestVersionThatHoldsTheStream() {
        ask("XADD s 1 f v");
        ask("XGROUP CREATE s g 0");
        assertEquals(10, dumpVersion("s"));
        ask("XADD s IDMP p i * f v");
        assertEquals(13, dumpVersion("s"));
        ask("XNACK s g FAIL IDS 1 1 FORCE");
        assertEquals(14, dumpVersion("s"));
        ask("XACK s g 1");
        node.advanceClock(101_000);
        node.tick();
        assertEquals(10, dumpVersion("s"));
    }

    @Test
    void restoreOfVersion5DropsIdempotentIdsAndRefusesReleasedEntries() {
        ask("XADD s IDMP p i * f v");
        byte[] withIds = dump("s");
        ask("XGROUP CREATE s g 0");
        ask("XNACK s g FAIL IDS 1 " + node.clock() + " FORCE");
        byte[] withReleased = dump("s");
        node = new SynchronousTestNode(new CloneMachine());
        node.version(CommandVersionGate.NODE_LIMITS_VERSION);
        node.send("RESTORE", "s", 0, withIds).orThrow();
        assertEquals("0 0", tracked("s"));
        assertTrue(node.send("RESTORE", "other", 0, withReleased).toString().contains("XNACK has released"));
    }

    @Test
    void largeStreamIsImportedInBoundedPiecesAndLosesNothing() throws IOException {
        int entries = 6_000;
        ask("XGROUP CREATE s busy 0 MKSTREAM");
        ask("XGROUP CREATE s other 0");
        ask("XCFGSET s IDMP-MAXSIZE 10000");
        for (int i = 0; i < entries; i++) {
            node.send("XADD", "s", "IDMP", "p" + i % 2, "x".repeat(40) + i, "*", "f", i);
        }
        ask("XREADGROUP GROUP busy a COUNT 5000 STREAMS s >");
        node.advanceClock(3);
        ask("XREADGROUP GROUP busy b STREAMS s >");
        ask("XGROUP CREATECONSUMER s other idle");
        String millis = node.clock() - 3 + "-";
        ask("XNACK s busy FATAL IDS 2 " + millis + "9 " + millis + "2");
        ask("XDEL s " + millis + "2 " + millis + "3");
        byte[] whole = dump("s");
        List<byte[]> pieces = new ArrayList<>();
        DumpPayload.readStream(whole, Long.MAX_VALUE, piece -> pieces.add(DumpPayload.of(piece)));
        assertTrue(pieces.stream().allMatch(piece -> piece.length < whole.length / 4 && piece.length < 200_000));

        ask("IMPORT BEGIN run ANYWAY");
        step(Command.of("RESTORE", "copy", 0, pieces.get(0))).orThrow();
        pieces.stream()
                .skip(1)
                .forEach(piece ->
                        step(Command.of(StreamPieceCommand.NAME, "copy", piece)).orThrow());
        assertArrayEquals(whole, dump("copy"));
        assertTrue(step(Command.of(StreamPieceCommand.NAME, "copy", pieces.get(1)))
                .toString()
                .contains("does not continue"));
        assertArrayEquals(whole, dump("copy"));
    }

    @Test
    void pendingEntriesAndTheirLongNamesCountForTheHeapGuard() {
        ask("XGROUP CREATE s g 0 MKSTREAM");
        for (int id = 1; id <= 4_000; id++) {
            node.send("XADD", "s", id, "f", "v");
        }
        ask("XREADGROUP GROUP g c STREAMS s >");
        ask("XGROUP CREATE s unread 0");
        String name = "n".repeat(1_000);
        ask("XGROUP CREATE t g 0 MKSTREAM");
        for (int id = 1; id <= 1_000; id++) {
            node.send("XADD", "t", id, "f", "v");
        }
        ask("XREADGROUP GROUP g " + name + " STREAMS t >");
        byte[] payload = dump("t");
        ask("DEL t");
        node.send("config-set", ReplicatedSettings.HEAP_SIZE, 1_400_000).orThrow();
        for (String line : List.of(
                "XREADGROUP GROUP unread " + name + " STREAMS s >",
                "XAUTOCLAIM s g " + name + " 0 0 COUNT 4000",
                "XREADGROUP GROUP g c CLAIM 0 COUNT 1 STREAMS s >",
                "XPENDING s g - + 4000")) {
            assertTrue(ask(line).startsWith("OOM"), line);
        }
        assertTrue(node.send("RESTORE", "t", 0, payload).toString().contains("in one piece"));
        assertEquals("s 1-0 f v", ask("XREADGROUP GROUP unread c COUNT 1 STREAMS s >"));
    }

    @Test
    void importRecordsAnIdempotentIdWhateverTheStreamHas() {
        ask("XADD s IDMP p i * f v");
        ask("IMPORT BEGIN run ANYWAY");
        step(command("XIDMPRECORD s p i 9000000000000-7")).orThrow();
        ask("IMPORT END");
        assertEquals("9000000000000-7", ask("XADD s IDMP p i * f v"));
        assertEquals("1 1", tracked("s"));
    }
}
