package dev.huck.example.clone;

import dev.huck.example.clone.rdb.DumpPayload;
import dev.huck.harness.RecordedReply;
import dev.huck.raft.api.Command;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/** Hand-written {@code DUMP} payloads in encodings that Redis 7.0 does not write. */
final class DumpPayloadSamples {
    /**
     * One sample payload with its expected content.
     *
     * @param content the payload as hexadecimal bytes and 'quoted text'
     * @param read a command that reads the value from the key {@code k}
     * @param shown the expected words of that command's reply
     * @param isOld whether Redis 7.0 can read the payload
     */
    record PayloadSample(String name, String content, String read, String shown, boolean isOld) {
        byte[] payload() {
            return of(content);
        }

        @Override
        public String toString() {
            return name;
        }
    }

    /** A ziplist with the elements a and 5. */
    private static final String ZIPLIST = "10 10000000 0d000000 0200 00 01 'a' 03 f6 ff";
    /** A stream node with the entries 1-1 (f v), 1-2 (deleted) and 2-0 (g w). */
    private static final String ENTRIES = "01 10 0000000000000001 0000000000000001 39 39000000 1600"
            + " 0201 0101 0101 81'f'02 0001"
            + " 0201 0001 0001 81'v'02 0401"
            + " 0301 0001 0101 81'x'02 0401"
            + " 0001 0101 dfff02 0101 81'g'02 81'w'02 0601 ff";

    private static final String PENDING = "01 0000000000000001 0000000000000001 e803000000000000 03";
    private static final String OWNED = "01 0000000000000001 0000000000000001";

    static final List<PayloadSample> ALL = List.of(
            new PayloadSample("number", "00 c1 feff", "GET k", "-2", true),
            new PayloadSample("compressed", "00 c3 06 0c 01'ab' e0 01 01", "GET k", "abababababab", true),
            new PayloadSample("ziplist", "0a " + ZIPLIST, "LRANGE k 0 -1", "a 5", true),
            new PayloadSample(
                    "numbers in a ziplist",
                    "0a 27 27000000 1c000000 0500 00 fe 80 03 c0 0080 04 f0 000080 05 d0 00000080 06 e0 0000000000000080 ff",
                    "LRANGE k 0 -1",
                    "-128 -32768 -8388608 -2147483648 -9223372036854775808",
                    true),
            new PayloadSample("list of ziplists", "0e 02 " + ZIPLIST + " " + ZIPLIST, "LRANGE k 0 -1", "a 5 a 5", true),
            new PayloadSample(
                    "list with a plain node",
                    "12 02 01 01'p' 02 0a 0a000000 0100 81'q'02 ff",
                    "LRANGE k 0 -1",
                    "p q",
                    true),
            new PayloadSample("hash in a ziplist", "0d " + ZIPLIST, "HGETALL k", "a 5", true),
            new PayloadSample("zipmap", "09 0d 02 01'a' 01 02 'b' 0000 01'c' 00 00 ff", "HGETALL k", "a b c ", true),
            new PayloadSample("sorted set in a ziplist", "0c " + ZIPLIST, "ZRANGE k 0 -1 WITHSCORES", "a 5", true),
            new PayloadSample(
                    "scores as text",
                    "03 03 01'a' 03'1.5' 01'b' fe 01'c' ff",
                    "ZRANGE k 0 -1 WITHSCORES",
                    "c -inf a 1.5 b inf",
                    true),
            new PayloadSample(
                    "element of 16,383 bytes, from Valkey 9",
                    "14 80 0000400b 0b400000 0200 f0 fa3f0000 '" + "x".repeat(16_378) + "' 7fff 81'a'02 ff",
                    "SCARD k",
                    "2",
                    false),
            new PayloadSample("intset", "0b 0c 02000000 02000000 ffff 0700", "SMEMBERS k", "-1 7", true),
            new PayloadSample("set in a listpack", "14 0c 0c000000 0200 0701 81'a'02 ff", "SMEMBERS k", "7 a", false),
            new PayloadSample(
                    "stream of 5.0",
                    "0f " + ENTRIES + " 02 0200 01 01'g' 0101 " + PENDING + " 01 01'c' e803000000000000 " + OWNED,
                    "XRANGE k - +",
                    "1-1 f v 2-0 g w",
                    true),
            new PayloadSample(
                    "stream of 7.2",
                    "15 " + ENTRIES + " 02 0200 0101 0102 03 01 01'g' 0101 01 " + PENDING
                            + " 01 01'c' e803000000000000 e803000000000000 " + OWNED,
                    "XPENDING k g",
                    "1 1-1 1-1 c 1",
                    false));

    private DumpPayloadSamples() {}

    static byte[] of(String content) {
        StringBuilder hex = new StringBuilder();
        String[] parts = content.split("'", -1);
        for (int i = 0; i < parts.length; i++) {
            hex.append(
                    i % 2 == 0
                            ? parts[i].replace(" ", "")
                            : HexFormat.of().formatHex(parts[i].getBytes(StandardCharsets.US_ASCII)));
        }
        return withFooter(HexFormat.of().parseHex(hex));
    }

    /** Appends the RDB version and a correct checksum to the content. */
    static byte[] withFooter(byte[] content) {
        return DumpPayload.of(out -> {
            for (byte one : content) {
                out.writeByte(one);
            }
        });
    }

    /** Returns the strings and numbers of a reply, separated by spaces. */
    static String words(RecordedReply reply) {
        return String.join(
                " ",
                reply.resp2Tokens().stream()
                        .filter(part -> !part.startsWith("*"))
                        .map(part -> part.substring(1))
                        .toList());
    }

    static Command command(String line) {
        String[] words = line.split(" ", -1);
        return Command.of(words[0], (Object[]) Arrays.copyOfRange(words, 1, words.length));
    }
}
