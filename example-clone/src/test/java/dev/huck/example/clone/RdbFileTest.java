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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RdbFileTest {
    private static final String NO_CHECKSUM = " ff 0000000000000000";
    private static final String CONTENT = "fa 01'n' 01'v' f5 01'f' fe 03 fb 02 01 f4 01 02 03"
            + " fc e803000000000000 f8 05 00 01'a' 01'x' f9 07 00 01'b' 01'y' fd 02000000 01 01'c' 01 01'z'";

    /**
     * Two hash templates, and a key of each template type. The bytes follow the description of the format; no Redis 8.10
     * has written them.
     */
    private static final String TEMPLATES = "f2 05 02 01'a' 02'bb' f2 00 01 c007 fe 00"
            + " 1e 01'p' 0e 0e000000 0300 0501 81'x'02 0901 ff"
            + " 20 01'q' 00 01'y' 20 01'r' 05 c001 00"
            + " 1d 01's' 00 0a 0a000000 0100 81'c'02 ff 0c 0c000000 0200 0501 81'z'02 ff"
            + " 1f 01't' 01 02 01'd' 01'e' 01'v' 01'w'";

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
                "'REDIS0015' " + CONTENT + NO_CHECKSUM,
                "'VALKEY080' " + CONTENT + NO_CHECKSUM,
                "'VALKEY081' " + CONTENT + NO_CHECKSUM)) {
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
        assertTrue(refusal("'REDIS0014' 1b 01's' 00 00 0000 0000 0000 00 00 00 01 00 00 00")
                .contains("inconsistent stream"));
        assertTrue(refusal("'REDIS0099'").contains("format 99"));
        assertTrue(refusal("'*2 $6 SELECT'").contains("does not begin as a dump"));
    }

    @Test
    void hashesWithTemplatesAreReadAsOrdinaryHashes() throws IOException {
        assertEquals(
                "0 p -1, a=x, bb=9, 0 q -1, 7=y, 0 r -1, a=1, bb=, 0 s -1, c=z, 0 t -1, d=v, e=w",
                String.join(", ", read(bytes("'REDIS0015' " + TEMPLATES + NO_CHECKSUM))));
    }

    @Test
    void hashWithFieldTtlsHasValkeysLayoutInBothOfItsFormats() throws IOException {
        String hash = " 16 01'h' 02 01'f' 01'v' e803000000000000 01'g' 01'w' ffffffffffffffff";
        for (String header : List.of("'VALKEY080'", "'VALKEY081'")) {
            assertEquals(List.of("0 h -1", "f=v", "until 1000", "g=w"), read(bytes(header + hash + NO_CHECKSUM)));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
                    'REDIS0016'                                                     | format 16
                    'VALKEY082'                                                     | format 82
                    'VCS' 01 01 00 01 04224d18                                      | rdbcompression yes
                    'VALKEY081' 17 01'k'                                            | a path hash: delete the key
                    'VALKEY081' 18 01'k'                                            | unknown type 24
                    'VALKEY081' f3                                                  | importing slots
                    'VALKEY081' f2                                                  | unknown opcode 242
                    'REDIS0015' f3                                                  | metadata that a module
                    'REDIS0015' f1                                                  | unknown opcode 241
                    'REDIS0015' 21 01'k'                                            | unknown type 33
                    'REDIS0014' 1d 01'k'                                            | unknown type 29
                    'REDIS0015' f2 00 00                                            | without fields
                    'REDIS0015' f2 00 01 01'a' f2 00 01 01'b'                       | the same ID
                    'REDIS0015' f2 00 01 01'a' 20 01'k' 01                          | undefined template 1
                    'REDIS0015' 1f 01'k' 02                                         | unknown form
                    'REDIS0015' f2 00 01 01'a' 1e 01'k' 09 09000000 0100 0001 ff    | inconsistent
                    'REDIS0015' f2 00 01 01'a' 1e 01'k' 0d 0d000000 0300 0001 0101 0201 ff | inconsistent
                    """)
    void unknownOrMalformedPartOfANewFormatIsRefusedByName(String content, String reason) {
        String message = refusal(content);
        assertTrue(message.contains(reason), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"'REDIS0012' " + CONTENT, "'REDIS0015' " + TEMPLATES})
    void corruptRdbFileCausesOnlyRdbOrEofExceptions(String content) throws IOException {
        byte[] whole = bytes(content + NO_CHECKSUM);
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
            public void field(byte[] field, byte[] value) {
                found.add(RdbFile.text(field) + "=" + RdbFile.text(value));
            }

            @Override
            public void expiringField(byte[] field, byte[] value, long deadline) {
                field(field, value);
                found.add("until " + deadline);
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
