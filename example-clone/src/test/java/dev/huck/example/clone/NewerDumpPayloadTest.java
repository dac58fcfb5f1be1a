package dev.huck.example.clone;

import static dev.huck.example.clone.DumpPayloadSamples.command;
import static dev.huck.example.clone.DumpPayloadSamples.words;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.rdb.DumpPayload;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Result;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests payloads of Redis 8.10 and Valkey 9.2. The bytes follow the description of the formats; no server has written them. */
class NewerDumpPayloadTest {
    private static final Result OK = new Result.Simple("OK");
    private static final Result BAD = new Result.Error("ERR Bad data format");
    private static final Result NOT_INTACT = new Result.Error("ERR DUMP payload version or checksum are wrong");
    private static final String TEMPLATE_HASH = "1f 01 02 01'a' 01'b' c001 01'x'";
    private static final long CRC64_POLYNOMIAL = 0x95ac9329ac4bc9b5L;

    private final SynchronousTestNode node = new SynchronousTestNode(new CloneMachine());

    @BeforeEach
    void upgrade() {
        node.version(CommandVersionGate.NODE_LIMITS_VERSION);
    }

    @ParameterizedTest
    @ValueSource(ints = {15, 81})
    void newFormatIsRestoredOnlyByEntriesOfTheNewCommandVersion(int format) {
        node.send("FUNCTION", "LOAD", "#!lua name=l\nredis.register_function('f', function() return 7 end)")
                .orThrow();
        byte[] library = inFormat(format, ((Result.Bulk) node.send("FUNCTION", "DUMP")).bytes());
        node.send("FUNCTION", "FLUSH").orThrow();

        node.version(CommandVersionGate.REDIS_7_4_VERSION);
        assertEquals(NOT_INTACT, restore(payload(format, "00 01'a'")));
        assertEquals(NOT_INTACT, node.send("FUNCTION", "RESTORE", library));

        upgrade();
        assertEquals(OK, restore(payload(format, "00 01'a'")));
        assertEquals(OK, node.send("FUNCTION", "RESTORE", library));
        assertEquals("a", words(node.ask(command("GET k"))));
        assertEquals("7", words(node.ask(command("FCALL f 0"))));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {TEMPLATE_HASH, "1d 00 0d 0d000000 0200 81'a'02 81'b'02 ff 0e 0e000000 0300 0301 0101 81'x'02 ff"
            })
    void hashWithATemplateIsRestoredOnlyInTheFormatThatHasTemplates(String content) {
        assertEquals(BAD, restore(payload(14, content)));
        assertEquals(BAD, restore(payload(81, content)));
        assertEquals(OK, restore(payload(15, content)));
        assertEquals("a 1 b x", words(node.ask(command("HGETALL k"))));
    }

    @Test
    void onlyAPayloadOfRedis810MayLackItsChecksum() {
        assertEquals(OK, restore(withChecksum(0, payload(15, TEMPLATE_HASH))));
        assertEquals(NOT_INTACT, restore(withChecksum(1, payload(15, TEMPLATE_HASH))));
        assertEquals(NOT_INTACT, restore(withChecksum(0, payload(14, "00 01'a'"))));
        node.version(CommandVersionGate.REDIS_7_4_VERSION);
        assertEquals(NOT_INTACT, restore(withChecksum(0, payload(15, TEMPLATE_HASH))));
    }

    @Test
    void restoreRefusesWhatItCannotKeep() {
        assertEquals(NOT_INTACT, restore(payload(16, "00 01'a'")));
        assertEquals(BAD, restore(payload(15, "20 00 01'a'")), "a template of a file");
        assertEquals(BAD, restore(payload(15, "1f 01 02 01'a' 01'a' 00 00")), "a field twice");
        assertEquals(BAD, restore(payload(15, "1f 01 81 7fffffffffffffff 01'a'")), "fewer names than declared");
        String pathHash = restore(payload(81, "17 00")).toString();
        assertTrue(pathHash.contains("can't keep a path hash"), pathHash);
    }

    private Result restore(byte[] payload) {
        return node.send("RESTORE", "k", 0, payload, "REPLACE");
    }

    private static byte[] payload(int format, String content) {
        return inFormat(format, DumpPayloadSamples.of(content));
    }

    private static byte[] inFormat(int format, byte[] payload) {
        payload[DumpPayload.length(payload)] = (byte) format;
        long checksum = 0;
        for (int at = 0; at < payload.length - Long.BYTES; at++) {
            checksum ^= payload[at] & 0xff;
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                checksum = (checksum >>> 1) ^ ((checksum & 1) * CRC64_POLYNOMIAL);
            }
        }
        return withChecksum(checksum, payload);
    }

    private static byte[] withChecksum(long checksum, byte[] payload) {
        ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN).putLong(payload.length - Long.BYTES, checksum);
        return payload;
    }
}
