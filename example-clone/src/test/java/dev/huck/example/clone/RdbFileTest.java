package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.rdb.DumpPayload;
import dev.huck.example.clone.rdb.RdbException;
import dev.huck.example.clone.rdb.RdbFile;
import dev.huck.example.clone.rdb.RdbStream;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RdbFileTest {
    private static final String NO_CHECKSUM = " ff 0000000000000000";
    private static final String CONTENT = "fa 01'n' 01'v' f5 01'f' fe 03 fb 02 01 f4 01 02 03"
            + " fc e803000000000000 f8 05 00 01'a' 01'x' f9 07 00 01'b' 01'y' fd 02000000 01 01'c' 01 01'z'";

    private static byte[] bytes(String content) {
        byte[] payload = DumpPayloadSamples.of(content);
        return Arrays.copyOf(payload, DumpPayload.length(payload));
    }

    private static String refusal(String content) {
        return assertThrows(RdbException.class, () -> read(bytes(content))).getMessage();
    }

    @Test
    void readerAcceptsTheHeadersAndOpcodesOfAllRdbVersions() throws IOException {
        for (String dump : List.of(
                "'REDIS0004' " + CONTENT + " ff",
                "'REDIS0012' " + CONTENT + NO_CHECKSUM,
                "'VALKEY080' " + CONTENT + NO_CHECKSUM)) {
            assertEquals(List.of("n", "f", "3 a 1000", "x", "3 b -1", "y", "3 c 2000", "z"), read(bytes(dump)));
        }
    }

    @Test
    void errorForARefusedRdbFileNamesTheReason() {
        assertEquals("it is damaged: its checksum is wrong", refusal("'REDIS0010' ff 0100000000000000"));
        assertEquals("Huck can't keep database 16: it has 16", refusal("'REDIS0010' fe 10"));
        assertEquals(
                "it is damaged: a field with an invalid expiry time (key 'h' of database 2)",
                refusal("'VALKEY080' fe 02 16 01'h' 01 01'f' 01'v' feffffffffffffff"));
        assertTrue(refusal("'REDIS0014' 1c 01'a'").contains("can't keep an array"));
        assertTrue(refusal("'REDIS0014' 1b 01's' 00 00 0000 0000 0000 00 01 01'g' 0000 00 00 00 01")
                .contains("XNACK"));
        assertTrue(refusal("'REDIS0099'").contains("format 99"));
        assertTrue(refusal("'*2 $6 SELECT'").contains("does not begin as a dump"));
    }

    @Test
    void corruptRdbFileCausesOnlyRdbOrEofExceptions() throws IOException {
        byte[] whole = bytes("'REDIS0012' " + CONTENT + NO_CHECKSUM);
        Random random = new Random(1);
        int refused = 0;
        for (int round = 0; round < 10_000; round++) {
            try {
                read(RestoreCommandTest.damaged(whole, random));
            } catch (RdbException | EOFException e) {
                refused++;
            }
        }
        assertTrue(refused > 5_000, refused + " were refused");
    }

    private static List<String> read(byte[] dump) throws IOException {
        List<String> found = new ArrayList<>();
        RdbFile.read(new ByteArrayInputStream(dump), new RdbFile.RdbFileSink() {
            @Override
            public void auxField(String name, String value) {
                found.add(name);
            }

            @Override
            public void library(byte[] source) {
                string(source);
            }

            @Override
            public void begin(int database, byte[] key, long deadline) {
                found.add(database + " " + new String(key, StandardCharsets.UTF_8) + " " + deadline);
            }

            @Override
            public void string(byte[] string) {
                found.add(new String(string, StandardCharsets.UTF_8));
            }

            @Override
            public void element(byte[] element) {
                string(element);
            }

            @Override
            public void member(byte[] member) {}

            @Override
            public void field(byte[] field, byte[] value) {}

            @Override
            public void expiringField(byte[] field, byte[] value, long deadline) {
                field(field, value);
            }

            @Override
            public void scored(byte[] member, double score) {}

            @Override
            public void stream(RdbStream stream) {}

            @Override
            public void end() {}
        });
        return found;
    }
}
