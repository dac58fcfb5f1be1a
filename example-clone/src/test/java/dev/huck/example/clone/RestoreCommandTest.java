package dev.huck.example.clone;

import static dev.huck.example.clone.DumpPayloadSamples.command;
import static dev.huck.example.clone.DumpPayloadSamples.words;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.DumpPayloadSamples.PayloadSample;
import dev.huck.example.clone.rdb.DumpPayload;
import dev.huck.harness.ClusterProcesses;
import dev.huck.raft.api.Result;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RestoreCommandTest {
    private static final Result OK = new Result.Simple("OK");
    private static final Result BAD = new Result.Error("ERR Bad data format");

    private final CloneMachine machine = new CloneMachine();
    private final SynchronousTestNode node = new SynchronousTestNode(machine);

    private String ask(String line) {
        return words(node.ask(command(line)));
    }

    private Result restore(String content) {
        return node.send("RESTORE", "k", 0, DumpPayloadSamples.of(content), "REPLACE");
    }

    private byte[] dump() {
        return ((Result.Bulk) node.send("DUMP", "k")).bytes();
    }

    @Test
    void restoreReadsEveryRdbEncoding() {
        for (PayloadSample sample : DumpPayloadSamples.ALL) {
            assertEquals(OK, restore(sample.content()), sample.name());
            assertEquals(sample.shown(), ask(sample.read()), sample.name());
        }
    }

    @Test
    void restoreErrorNamesTheUnsupportedDataType() {
        node.version(3);
        assertEquals(
                new Result.Error(
                        "ERR Huck can't keep a hash whose fields expire: send HPERSIST for them to the source"),
                restore("19 00"));
        assertEquals(
                new Result.Error("ERR Huck can't keep data of the module type ReJSON-RL"),
                restore("07 81 45e25238df912c03"));
    }

    @Test
    void restoreRefusesMalformedPayloads() {
        assertEquals(BAD, restore("02 00"), "an empty set");
        assertEquals(BAD, restore("0f 00 03 0101 00"), "a stream with a wrong length");
        assertEquals(BAD, restore("02 02 01'a' 01'a'"), "a member twice");
        assertEquals(BAD, restore("05 01 01'a' 000000000000f87f"), "no number");
        assertEquals(BAD, restore("10 0a 0a000000 0100 81'q'02 ff"), "a field without a value");
        byte[] payload = DumpPayloadSamples.of("00 01'a'");
        payload[2]++;
        assertEquals(
                new Result.Error("ERR DUMP payload version or checksum are wrong"),
                node.send("RESTORE", "k", 0, payload));
    }

    @Test
    void restoreDoesNotAllocateMemoryForADeclaredLength() {
        // Each payload declares half a gigabyte or more, which could not be allocated a thousand times within this time
        // limit.
        long end = System.nanoTime() + ClusterProcesses.TIMEOUT.toNanos() / 2;
        for (int i = 0; i < 1_000; i++) {
            assertTrue(System.nanoTime() < end, "round " + i);
            assertEquals(BAD, restore("00 80 1fffffff 'a'"));
            assertEquals(BAD, restore("00 c3 02 80 1fffffff 00'a'"));
            assertEquals(BAD, restore("01 81 7fffffffffffffff 01'a'"));
            assertEquals(BAD, restore("0b 0a 02000000 ffffff7f 0100"));
        }
    }

    @Test
    void restoreWithAPastExpiryTimeDeletesTheKeyAndLeaksNoMemory() {
        ask("SET k old");
        byte[] list = DumpPayloadSamples.of("01 01 01'a'");
        assertEquals(OK, node.send("RESTORE", "k", node.clock(), list, "ABSTTL", "REPLACE"));
        assertEquals("0", ask("EXISTS k"));
        assertEquals(0, machine.database().estimatedBytes());
        assertEquals(OK, node.send("RESTORE", "k", 5_000, list));
        assertEquals("5000", ask("PTTL k"));
    }

    @Test
    void restoreSetsTheIdleTimeAndAccessFrequency() {
        byte[] string = DumpPayloadSamples.of("00 01'a'");
        ask("config-set maxmemory-policy allkeys-lru");
        node.send("RESTORE", "k", 0, string, "IDLETIME", 1_000);
        assertEquals("1000", ask("OBJECT IDLETIME k"));
        ask("config-set maxmemory-policy allkeys-lfu");
        node.send("RESTORE", "k", 0, string, "REPLACE", "FREQ", 100);
        assertEquals("100", ask("OBJECT FREQ k"));
    }

    /** The checksums are valid, so that the corrupt bytes reach the decoders. */
    @Test
    @Tag("ci")
    void corruptPayloadIsEitherRefusedWithoutEffectOrRestoredAsAValidValue() {
        List<byte[]> seeds = seeds();
        Random random = new Random(Long.getLong("huck.seed", 1));
        int rounds = Integer.getInteger("huck.fuzz.rounds", 20_000);
        int refused = 0;
        for (int round = 0; round < rounds; round++) {
            ask("SET k before");
            long dataBytes = machine.database().estimatedBytes();
            byte[] payload = DumpPayloadSamples.withFooter(damaged(seeds.get(random.nextInt(seeds.size())), random));
            Result result = node.send("RESTORE", "k", 0, payload, "REPLACE");
            if (result instanceof Result.Error error) {
                refused++;
                assertTrue(result.equals(BAD) || error.message().startsWith("ERR Huck can't keep"), error.message());
                assertEquals("before", ask("GET k"));
                assertEquals(dataBytes, machine.database().estimatedBytes(), "round " + round);
            } else if (ask("EXISTS k").equals("0")) {
                assertTrue(payload[0] >= 22 && payload[0] <= 25, "only a hash with expired fields leaves no key");
            } else {
                byte[] dump = dump();
                assertEquals(OK, node.send("RESTORE", "k", 0, dump, "REPLACE"), "round " + round);
                assertArrayEquals(dump, dump(), "round " + round);
            }
            node.log().clear();
        }
        assertTrue(refused > rounds / 4 && refused < rounds * 19 / 20, refused + " were refused");
    }

    private List<byte[]> seeds() {
        List<byte[]> payloads = new ArrayList<>();
        for (PayloadSample sample : DumpPayloadSamples.ALL) {
            payloads.add(sample.payload());
            assertEquals(OK, restore(sample.content()));
            payloads.add(dump());
        }
        for (String adding : List.of("RPUSH k", "SADD k", "ZADD k 1", "HSET k f")) {
            ask("DEL k");
            ask(adding + " " + "x".repeat(70)); // The element is too long to be packed.
            ask(adding.replace('f', 'g') + " y");
            payloads.add(dump());
        }
        return payloads.stream()
                .map(payload -> Arrays.copyOf(payload, DumpPayload.length(payload)))
                .toList();
    }

    static byte[] damaged(byte[] whole, Random random) {
        byte[] bytes = whole.clone();
        int[] telling = {0, 1, 0x3f, 0x40, 0x7f, 0x80, 0x81, 0xc3, 0xf0, 0xf4, 0xfe, 0xff};
        for (int left = 1 + random.nextInt(3); left > 0; left--) {
            int at = random.nextInt(bytes.length);
            switch (random.nextInt(5)) {
                case 0 -> bytes[at] = (byte) random.nextInt();
                case 1 -> bytes[at] = (byte) telling[random.nextInt(telling.length)];
                case 2 -> bytes[at] += (byte) (random.nextBoolean() ? 1 : -1);
                case 3 -> System.arraycopy(whole, 0, bytes, at, Math.min(bytes.length - at, random.nextInt(4)));
                default -> bytes = Arrays.copyOf(bytes, at + 1);
            }
        }
        return bytes;
    }
}
