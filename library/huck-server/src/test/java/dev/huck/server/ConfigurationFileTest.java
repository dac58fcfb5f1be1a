package dev.huck.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.Options;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigurationFileTest {
    private static final HuckServer SERVER = HuckServer.of("test", EmptyMachine::new);

    @TempDir
    Path folder;

    private Options options(String text, Charset charset, Map<String, String> environment, String... line)
            throws IOException {
        Path file = folder.resolve("my test.conf");
        Files.write(file, text.getBytes(charset));
        String[] all = new String[line.length + 2];
        all[0] = "--config";
        all[1] = file.toString();
        System.arraycopy(line, 0, all, 2, line.length);
        return new ServerSettings(SERVER, all, environment).options(() -> List.of("lmdb"));
    }

    private Options options(String text) throws IOException {
        return options(text, StandardCharsets.UTF_8, Map.of());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "durability medium\nheartbeat 50ms\nfollower-reads",
                "# comment\n\n  durability = medium\nheartbeat=50ms\nfollower-reads yes",
                "--durability medium\n--heartbeat=50ms\n--follower-reads",
                "Durability: \"medium\"\r\nheartbeat '50ms'\r\nfollower_reads true\r\n",
                "\uFEFFdurability\tmedium\nheartbeat\t50ms\nfollower-reads\n",
            })
    void fileAcceptsCommonSyntaxVariantsAndEncodings(String text) throws IOException {
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16)) {
            if (text.startsWith("\uFEFF") && !charset.equals(StandardCharsets.UTF_8)) {
                continue; // The file would have two byte order marks.
            }
            Options options = options(text, charset, Map.of());
            assertEquals(Durability.MEDIUM, options.durability());
            assertEquals(Duration.ofMillis(50), options.heartbeat());
            assertTrue(options.followerReads());
        }
    }

    /** Random settings must be read back unchanged, whatever the file's syntax variant, line ends and encoding. */
    @Test
    @Tag("ci")
    void randomlyFormattedFileGivesTheSameSettings() throws IOException {
        Random random = new Random(28);
        List<Setting> settings = List.of(
                Setting.ID,
                Setting.DIR,
                Setting.ADDR,
                Setting.RESTORE,
                Setting.DURABILITY,
                Setting.AUTH,
                Setting.TLS_CERT);
        for (int i = 0; i < 500; i++) {
            Map<Setting, String> wanted = new EnumMap<>(Setting.class);
            for (Setting setting : settings) {
                String value = RandomConfigFile.value(random);
                if (random.nextBoolean()
                        && !value.isBlank()
                        && ConfigurationFile.format(value).isPresent()) {
                    wanted.put(setting, value);
                }
            }
            RandomConfigFile file = new RandomConfigFile(random, wanted);
            Path saved = Files.write(folder.resolve("saved.conf"), file.bytes());
            ServerSettings read = new ServerSettings(SERVER, new String[] {"--config", saved.toString()}, Map.of());
            for (Setting setting : settings) {
                SettingValue given = read.given(setting);
                assertEquals(wanted.get(setting), given == null ? null : given.value(), () -> "in\n" + file.text());
            }
        }
    }

    /** For any file content, parsing either succeeds or fails with a usage message. Part of {@code bin/huck-fuzz}. */
    @Test
    @Tag("fuzz")
    @Tag("ci")
    void randomBytesAreParsedOrRejectedWithAMessage() throws IOException {
        long seed = Long.getLong("huck.seed", 29);
        Random random = new Random(seed);
        long end = System.nanoTime() + Long.getLong("huck.fuzz.seconds", 0) * 1_000_000_000L;
        Path saved = folder.resolve("any.conf");
        String[] pieces = {
            "port ", "auth ", "join=", "\"", "'", "#", "\n", "\r", " ", "7", "--", ":", "\ufeff", "\u00fc", "\0"
        };
        for (int i = 0; i < 500 || System.nanoTime() - end < 0; i++) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            for (int part = random.nextInt(20); part > 0; part--) {
                if (random.nextInt(4) == 0) {
                    bytes.write(random.nextInt(256));
                } else {
                    bytes.writeBytes(pieces[random.nextInt(pieces.length)].getBytes(StandardCharsets.UTF_8));
                }
            }
            Files.write(saved, bytes.toByteArray());
            try {
                new ServerSettings(SERVER, new String[] {"--config", saved.toString()}, Map.of())
                        .options(() -> List.of("lmdb"));
            } catch (UsageException e) {
                assertFalse(String.valueOf(e.getMessage()).isBlank());
            } catch (RuntimeException e) {
                fail("file " + i + " of -Dhuck.seed=" + seed + ": " + bytes.toString(StandardCharsets.ISO_8859_1), e);
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "addr ::1|::1",
                "addr :7000|:7000",
                "addr: ::1|::1",
                "addr=::1|::1",
                "addr : ::1|::1",
                "dir C:\\temp\\new\\|C:\\temp\\new\\",
                "dir a#b # c|a#b",
                "dir 'it''s' # isn't|it's",
                "auth = \"a #b\"|a #b",
                "ADDR\u00a0:1\u00a0|:1",
            })
    void valuesWithColonsQuotesAndCommentsAreParsedCorrectly(String line, String value) throws IOException {
        Path file = Files.writeString(folder.resolve("one.conf"), line.replace("''", "'"));
        ServerSettings read = new ServerSettings(SERVER, new String[] {"--config", file.toString()}, Map.of());
        assertEquals(
                List.of(value.replace("''", "'")),
                Stream.of(Setting.ADDR, Setting.DIR, Setting.AUTH)
                        .map(read::given)
                        .filter(Objects::nonNull)
                        .map(SettingValue::value)
                        .toList());
    }

    @Test
    void allErrorsInTheFileAreReportedAtOnce() {
        UsageException refused =
                assertThrows(UsageException.class, () -> options("prot 1\nport x\n\nid a\nid b\nheartbeat fast"));
        assertEquals(
                List.of("1", "5", "2", "6"),
                String.valueOf(refused.getMessage())
                        .lines()
                        .map(line -> line.replaceFirst(".*my test.conf:(\\d+): .*", "$1"))
                        .toList());
    }

    @Test
    void commandLineOverridesEnvironmentAndEnvironmentOverridesFile() throws IOException {
        String text = "port 1\ndurability low\nid file\n";
        Options options = options(
                text,
                StandardCharsets.UTF_8,
                Map.of("HUCK_DURABILITY", "medium", "HUCK_ID", "environment"),
                "--id",
                "line");
        assertEquals("127.0.0.1:1", options.address());
        assertEquals(Durability.MEDIUM, options.durability());
        assertEquals(Optional.of("line"), options.id());
        assertEquals(
                "host:2",
                options(text, StandardCharsets.UTF_8, Map.of(), "-a", "host:2").address());
    }

    @Test
    void customOptionNamedStandaloneReplacesHucksOption() {
        String[] line = {"--standalone"};
        assertTrue(new ServerSettings(SERVER, line, Map.of()).options(List::of).standalone());
        StringBuilder received = new StringBuilder();
        HuckServer older = HuckServer.of("test", EmptyMachine::new).option("standalone", "", "own", received::append);
        ServerSettings settings = new ServerSettings(older, line, Map.of());
        settings.applyCustomOptions();
        assertEquals("true", received.toString());
        assertEquals(false, settings.options(List::of).standalone());
    }

    @Test
    void joinMayAppearOnSeveralLines() throws IOException {
        assertEquals(Optional.of("a:1,b:2"), options("join a:1\njoin b:2\n").join());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "durability medium|durabilty high| my test.conf:2: unknown setting 'durabilty': did you mean"
                        + " durability?",
                "heartbeat 1s|config other.conf| my test.conf:2: a configuration file can't include another one",
                "nosync|durability high| my test.conf:1: nosync contradicts ",
                "durability|heartbeat 1s| my test.conf:1: durability has no value",
                "heartbeat 1s|heartbeat 2s| my test.conf:2: heartbeat is set twice",
                "durability x|heartbeat 1s| my test.conf:1: durability 'x': allowed are low, medium, high",
                "port 1|[huck]| my test.conf:2: not a setting; write a name, a space and a value",
                "port 1|dir \"a b| my test.conf:2: dir: put the whole value between two straight quotes",
                "port 1|dir \u201ca b\u201d| my test.conf:2: dir: put the whole value between two straight quotes",
                "port 1|auth a #b| my test.conf:2: auth: put the value in quotes",
                "standalone|redirect moved| my test.conf:1: standalone must be off unless redirect is forward",
                "port x|heartbeat y| my test.conf:2: heartbeat 'y': a time such as",
                "election-timeout-min 2s|election-timeout-max 1s| my test.conf:2: election-timeout-max must be longer"
                        + " than",
            })
    void errorsAreReportedWithTheirLineNumber(String first, String second, String message) {
        UsageException refused = assertThrows(UsageException.class, () -> options(first + "\n" + second));
        assertTrue(String.valueOf(refused.getMessage()).contains(message), refused.getMessage());
    }

    @Test
    void missingFileOrInvalidEncodingIsReported() throws IOException {
        UsageException missing = assertThrows(
                UsageException.class,
                () -> new ServerSettings(SERVER, new String[] {"--config", "/no/such"}, Map.of()));
        assertEquals("--config '/no/such': there is no such file", missing.getMessage());
        UsageException latin = assertThrows(
                UsageException.class, () -> options("port 1\nid M\u00fcller", StandardCharsets.ISO_8859_1, Map.of()));
        assertTrue(String.valueOf(latin.getMessage()).contains("my test.conf:2: "), latin.getMessage());
    }
}
