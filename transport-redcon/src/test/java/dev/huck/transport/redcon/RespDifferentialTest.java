package dev.huck.transport.redcon;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.ProcessStarter;
import dev.huck.harness.RedisProcess;
import dev.huck.harness.RequiredPrograms;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that a real redis-server and this transport give the same replies to the same bytes. */
@Tag("ci")
class RespDifferentialTest {
    private static final Pattern UNKNOWN = Pattern.compile("-ERR unknown command [^\r\n]*");

    private static RedisProcess redis;
    private static TransportFixture served;

    @BeforeAll
    static void open(@TempDir Path directory) throws IOException {
        RequiredPrograms.require("redis-server");
        redis = new RedisProcess(ProcessStarter.DIRECT, "redis-server", directory, Ports.free(), List.of());
        // Use Redis's limits, so that input for which Redis keeps waiting is not an error here.
        served = new TransportFixture(
                TransportFixture.options().maxArguments(Integer.MAX_VALUE).maxCommandBytes(512 << 20), true);
    }

    @AfterAll
    static void close() throws IOException {
        if (served != null) {
            served.close();
            redis.close();
        }
    }

    static String[] conversations() {
        return new String[] {
            "HELLO x",
            "HELLO 4",
            "HELLO 1",
            "HELLO 2 FOO",
            "HELLO 2 SETNAME",
            "HELLO 2 SETNAME \"a b\"",
            "HELLO 2 AUTH a",
            "HELLO 2 AUTH bob x",
            "HELLO 3 FOO\r\nCLIENT GETNAME",
            "AUTH",
            "AUTH x",
            "AUTH default x",
            "AUTH bob x",
            "AUTH a b c",
            "SELECT",
            "SELECT 0",
            "SELECT x",
            "SELECT 99",
            "SELECT -1",
            "SELECT 99999999999",
            "QUIT\r\nPING",
            "QUIT 1\r\nPING",
            "RESET",
            "RESET x",
            "CLIENT",
            "BIG",
            "CLIENT FOO",
            "CLIENT " + "x".repeat(300),
            "NoSuch",
            "NoSuch a b",
            "N" + "o".repeat(300) + " a b",
            "NoSuch " + "word ".repeat(50),
            "NoSuch " + "x".repeat(124) + " yyyy zzz",
            "NoSuch " + "x".repeat(125) + " yyyy zzz",
            "NoSuch \"a\\x00b\" \"\" c",
            "NoSuch \"t\\x92\"",
            "NoSuch \"a\\r\\nb\" c",
            "CLIENT ID x",
            "CLIENT GETNAME",
            "CLIENT GETNAME x",
            "CLIENT SETNAME",
            "CLIENT SETNAME \"a b\"",
            "CLIENT SETNAME \"\"\r\nCLIENT GETNAME",
            "CLIENT SETNAME a\r\nCLIENT GETNAME\r\nRESET\r\nCLIENT GETNAME",
            "CLIENT LIST TYPE x",
            "CLIENT LIST TYPE pubsub",
            "CLIENT LIST TYPE",
            "CLIENT LIST ID 999999",
            "CLIENT LIST ID x",
            "CLIENT LIST ID",
            "CLIENT LIST FOO",
            "CLIENT KILL",
            "CLIENT KILL 1.2.3.4:5",
            "CLIENT KILL ID 999999",
            "CLIENT KILL ID x",
            "CLIENT KILL ID 0",
            "CLIENT KILL FOO x",
            "CLIENT KILL ADDR 1.2.3.4:5",
            "CLIENT KILL ID 1 ADDR",
            "CLIENT KILL SKIPME x",
            "CLIENT NO-EVICT x",
            "CLIENT NO-EVICT ON",
            "CLIENT PAUSE",
            "CLIENT PAUSE x",
            "CLIENT PAUSE -1",
            "CLIENT PAUSE 1 x",
            "CLIENT PAUSE 1 ALL x",
            "CLIENT PAUSE 1 WRITE\r\nPING\r\nCLIENT UNPAUSE",
            "CLIENT UNPAUSE x",
            "CLIENT KILL USER default ID 999999",
            "CLIENT REPLY",
            "CLIENT REPLY x",
            "CLIENT REPLY ON",
            "CLIENT REPLY SKIP\r\nPING\r\nECHO hi",
            "CLIENT REPLY SKIP\r\nCLIENT REPLY SKIP\r\nPING\r\nECHO hi",
            "CLIENT REPLY SKIP\r\nCLIENT REPLY ON\r\nECHO hi",
            "CLIENT REPLY SKIP\r\nCLIENT REPLY OFF\r\nECHO hi\r\nCLIENT REPLY ON\r\nPING",
            "CLIENT REPLY OFF\r\nPING\r\nCLIENT REPLY SKIP\r\nCLIENT REPLY ON\r\nECHO hi",
            "CLIENT REPLY OFF\r\nRESET\r\nECHO hi",
            "CLIENT TRACKING OFF",
            "CLIENT TRACKING x",
            "CLIENT HELP x",
            "\r\n\r\n   \r\nPING",
            "*0\r\n*-1\r\n*-9999\r\nPING",
            "POST / HTTP/1.1\r\nPING",
            "PING\r\nhost: x\r\nPING",
            "ECHO \"\\x41\\n\\\"\" 'a\\'b'",
            "ECHO \"\\x41\\n\\\"\"",
            "ECHO 'a\\'b\\n'",
            "ECHO ab\"c d\"",
            "ECHO \"a\"b",
        };
    }

    @ParameterizedTest
    @MethodSource("conversations")
    void connectionCommandsGetTheSameRepliesAsFromRedis(String lines) throws IOException {
        assertSame(lines + "\r\n", lines);
    }

    @Test
    @Tag("fuzz")
    void randomAndCorruptedStreamsGetTheSameRepliesAsFromRedis() throws IOException {
        long seed = Long.getLong("huck.seed", 1);
        System.out.println("RespDifferentialTest: -Dhuck.seed=" + seed);
        Random random = new Random(seed);
        long end = System.nanoTime() + Long.getLong("huck.fuzz.seconds", 0) * 1_000_000_000L;
        for (int i = 0; i < 1500 || System.nanoTime() - end < 0; i++) {
            String stream = random.nextInt(4) == 0 ? noise(random) : broken(random, commands(random));
            assertSame(stream, "stream " + i + " of -Dhuck.seed=" + seed + ": " + stream);
        }
    }

    private static void assertSame(String stream, String message) throws IOException {
        String expected;
        try (RawSocketClient wire = new RawSocketClient(redis.address())) {
            expected = wire.exchange(stream);
        }
        assertEquals(errorsAsText(expected), errorsAsText(served.exchange(stream)), message);
    }

    /**
     * Normalizes errors: Redis quotes an unknown command's raw bytes, while Huck replaces the bytes that are not UTF-8.
     * And Redis 8 does not announce an empty list of arguments.
     */
    private static String errorsAsText(String replies) {
        return UNKNOWN.matcher(replies.replace(", with args beginning with: \r\n", "\r\n"))
                .replaceAll(
                        line -> Matcher.quoteReplacement(new String(line.group().getBytes(ISO_8859_1), UTF_8)));
    }

    /** Generates PING and ECHO commands, both inline and as arrays. */
    private static String commands(Random random) {
        StringBuilder stream = new StringBuilder();
        int count = 1 + random.nextInt(6);
        for (int i = 0; i < count; i++) {
            String word = random.ints(random.nextInt(12), ' ', 127)
                    .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                    .toString();
            switch (random.nextInt(5)) {
                case 0 -> stream.append("PING\r\n");
                case 1 -> stream.append("*1\r\n$4\r\nPING\r\n");
                case 2 -> stream.append("ECHO '" + word.replace("'", "\\'") + "'\r\n");
                case 3 -> stream.append("ECHO \"" + word.replace("\\", "\\\\").replace("\"", "\\x22") + "\"\n");
                default -> stream.append("*2\r\n$4\r\nECHO\r\n$" + word.length() + "\r\n" + word + "\r\n");
            }
        }
        return stream.toString();
    }

    /** Corrupts a stream by changing, deleting or inserting bytes, or by truncating it. */
    private static String broken(Random random, String stream) {
        StringBuilder changed = new StringBuilder(stream);
        String likely = "*$\r\n\"'\\ 0123456789-x:+PE";
        for (int i = random.nextInt(4); i > 0 && changed.length() > 1; i--) {
            int at = random.nextInt(changed.length());
            switch (random.nextInt(4)) {
                case 0 -> changed.setCharAt(at, likely.charAt(random.nextInt(likely.length())));
                case 1 -> changed.deleteCharAt(at);
                case 2 -> changed.insert(at, likely.charAt(random.nextInt(likely.length())));
                default -> changed.setLength(at);
            }
        }
        return changed.toString();
    }

    /**
     * Generates random protocol characters. Zero bytes are excluded, because Redis stops searching for a line's end at
     * a zero byte.
     */
    private static String noise(Random random) {
        String alphabet = "*$12-\r\n\"'\\xab PING";
        StringBuilder stream = new StringBuilder();
        for (int i = random.nextInt(60); i > 0; i--) {
            stream.append(alphabet.charAt(random.nextInt(alphabet.length())));
            if (random.nextInt(5) == 0) {
                stream.append("\r\n");
            }
        }
        return stream.toString();
    }
}
