package dev.huck.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Redirect;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServerSettingsTest {
    private static final HuckServer SERVER =
            HuckServer.of("test", EmptyMachine::new).directory("data");

    @Test
    void emptyCommandLineGivesTheDefaults() {
        Options options = options("");
        assertEquals("127.0.0.1:7481", options.address());
        assertEquals(Path.of("data"), options.directory());
        assertEquals(Durability.HIGH, options.durability());
        assertEquals(Consistency.HIGH, options.consistency());
        assertEquals(Optional.empty(), options.join());
        assertEquals(Optional.empty(), options.backend());
        assertFalse(options.insecure());
        assertEquals(LogLevel.NOTICE, new ServerSettings(SERVER, new String[0], Map.of()).logLevel());
    }

    /** Java substitutes U+FFFD for characters that its locale can't represent. */
    @ParameterizedTest
    @ValueSource(strings = {"-d d\uFFFD\uFFFDta", "-n \uFFFD"})
    void valuesWithUndecodableCharactersAreRejected(String line) {
        UsageException refused = assertThrows(UsageException.class, () -> options(line));
        assertTrue(String.valueOf(refused.getMessage()).contains("LANG=C.UTF-8"), refused.getMessage());
    }

    @Test
    void environmentVariablesAreDecodedWithTheNativeCharset() {
        Map<String, String> read = Map.of("HUCK_ID", new String("\u00fc".getBytes(UTF_8), ISO_8859_1), "A", "b");
        assertEquals(Map.of("HUCK_ID", "\u00fc", "A", "b"), ProcessEnvironment.redecode(read, ISO_8859_1, UTF_8));
        assertEquals(read, ProcessEnvironment.redecode(read, UTF_8, UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"-p 7482", "--port 7482", "--port=7482", "-port 7482", "-p=7482"})
    void portOptionAcceptsAllItsSpellings(String line) {
        assertEquals("127.0.0.1:7482", options(line).address());
    }

    @Test
    void transportIsChosenByOptionOrVariable() {
        assertEquals("", options("-d d").transport());
        assertEquals("redcon", options("--transport Redcon").transport());
        assertEquals(
                "redcon", options("-d d", Map.of("HUCK_TRANSPORT", "redcon")).transport());
    }

    @Test
    void longOptionsAlsoWorkWithASingleDash() {
        Options options =
                options("-dir d -join 7482 -backend memory -durability low -consistency medium -loglevel debug");
        assertEquals(Path.of("d"), options.directory());
        assertEquals(Optional.of("127.0.0.1:7482"), options.join());
        assertEquals(Optional.of("memory"), options.backend());
        assertEquals(Durability.LOW, options.durability());
        assertEquals(Consistency.MEDIUM, options.consistency());
    }

    @ParameterizedTest
    @CsvSource({
        "-a 0.0.0.0, 0.0.0.0:7481",
        "-a 0.0.0.0:9000, 0.0.0.0:9000",
        "-a host -p 9000, host:9000",
        "-a host:9000 -p 9000, host:9000",
        "-a [::1]:9000, [::1]:9000",
        "-a ::1, [::1]:7481",
        "-a :9000, 127.0.0.1:9000",
        "-a 9000, 127.0.0.1:9000",
        "-p 0, 127.0.0.1:0"
    })
    void addrAndPortOptionsCombineIntoOneAddress(String line, String address) {
        assertEquals(address, options(line).address());
    }

    @Test
    void portThatContradictsTheAddressIsRefused() {
        assertEquals(
                "--addr 'host:9000': contradicts --port 9001; give the port once", refusal("-a host:9000 -p 9001"));
    }

    @Test
    void commandLineWinsOverTheEnvironment() {
        Map<String, String> environment = Map.of(
                "HUCK_PORT", "9000", "HUCK_DURABILITY", "low", "HUCK_DIR", "from-environment", "HUCK_INSECURE", "true");
        Options options = options("--durability medium -p 9001", environment);
        assertEquals("127.0.0.1:9001", options.address());
        assertEquals(Durability.MEDIUM, options.durability());
        assertEquals(Path.of("from-environment"), options.directory());
        assertTrue(options.insecure());
    }

    @Test
    void portOfAnAddressOnTheCommandLineWinsOverThePortOfTheEnvironment() {
        assertEquals(
                "host:9000",
                options("-a host:9000", Map.of("HUCK_PORT", "9001")).address());
    }

    @Test
    void portOnTheCommandLineWinsOverTheAddressOfTheEnvironment() {
        assertEquals(
                "host:9001",
                options("-p 9001", Map.of("HUCK_ADDR", "host:9000")).address());
    }

    @Test
    void contradictionWithinTheEnvironmentIsRefused() {
        assertEquals(
                "HUCK_ADDR 'host:9000': contradicts HUCK_PORT 9001; give the port once",
                refusal("", Map.of("HUCK_ADDR", "host:9000", "HUCK_PORT", "9001")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a b", "a\nb", "\t"})
    void emptyIdOrIdWithWhiteSpaceIsRejected(String id) {
        ServerSettings arguments = new ServerSettings(SERVER, new String[] {"-n", id}, Map.of());
        assertEquals(
                "--id must have 1 to 255 characters, none of them white space",
                assertThrows(UsageException.class, () -> arguments.options(List::of))
                        .getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"-j 7482 -j host:7483", "-j 7482,host:7483", "-join 7482 --join host:7483"})
    void joinAcceptsSeveralMembers(String line) {
        assertEquals(Optional.of("127.0.0.1:7482,host:7483"), options(line).join());
        assertEquals(
                Optional.of("127.0.0.1:7482,host:7483"),
                options("", Map.of("HUCK_JOIN", "7482, host:7483")).join());
    }

    @ParameterizedTest
    @CsvSource({"huck, huck:7481", "10.0.0.4, 10.0.0.4:7481", "::1, [::1]:7481", "huck:7482, huck:7482"})
    void memberWithoutAPortHasTheDefaultPort(String member, String address) {
        assertEquals(
                Optional.of(address), options("--expect 3 --join " + member).join());
    }

    @Test
    void blankEnvironmentVariableCountsAsUnset() {
        assertEquals(Optional.empty(), options("", Map.of("HUCK_JOIN", " ")).join());
    }

    private static boolean isSecret(Setting setting) {
        return Set.of(
                        Setting.AUTH,
                        Setting.PEER_SECRET,
                        Setting.PEER_SECRET_BEFORE,
                        Setting.TLS_KEYSTORE_PASSWORD,
                        Setting.TLS_TRUSTSTORE_PASSWORD)
                .contains(setting);
    }

    @ParameterizedTest
    @EnumSource(value = Setting.class, names = "CONFIG", mode = EnumSource.Mode.EXCLUDE)
    void everySettingIsReadFromItsVariable(Setting setting) {
        ServerSettings arguments = new ServerSettings(SERVER, new String[0], Map.of(setting.variable(), "value"));
        assertEquals(
                new SettingValue(setting.variable(), "value", SettingSource.ENVIRONMENT, isSecret(setting)),
                arguments.given(setting));
    }

    @ParameterizedTest
    @EnumSource(value = Setting.class, names = "CONFIG", mode = EnumSource.Mode.EXCLUDE)
    void everySettingIsReadFromItsOption(Setting setting) {
        String[] line =
                setting.label().isEmpty() ? new String[] {setting.option()} : new String[] {setting.option(), "value"};
        String value = setting.label().isEmpty() ? "true" : "value";
        assertEquals(
                new SettingValue(setting.option(), value, SettingSource.COMMAND_LINE, isSecret(setting)),
                new ServerSettings(SERVER, line, Map.of()).given(setting));
    }

    @Test
    void tableStoreIsTheHeapOrOneOnThePath() {
        assertEquals(Optional.empty(), options("-n 1").tableStore());
        Options options = options("--table-store heap --table-store-memory 1gb");
        assertEquals(Optional.of("heap"), options.tableStore());
        assertEquals(1L << 30, options.tableStoreMemoryBytes());
        String refusal = assertThrows(RuntimeException.class, () -> options("--table-store rocksdb"))
                .getMessage();
        assertTrue(refusal.contains("allowed are heap") && refusal.contains("dev.huck:tables-rocksdb"), refusal);
    }

    @Test
    void everyOptionReachesTheNode() {
        Options options = options("--advertise me:1 -n id7 --heartbeat 50ms --election-timeout-min 1s"
                + " --election-timeout-max 2s --request-timeout 3s --join-timeout 1m --snapshot-every 1gb --snapshots-kept"
                + " 5 --log-tail 512kb --memory-budget 2mb --max-command 2048 --max-arguments 77 --max-connections 88"
                + " --max-output 3m --idle-timeout 1h --partial-command-timeout 1500 --insecure -j 7482 --learner"
                + " --readmit --protocol-max 6 --snapshots-from-members --snapshot-rate 6mb --disk-warning 9gb"
                + " --session-expiry 10m --max-sessions 99 --session-reply-bytes 16kb --session-total-bytes 8mb --discover"
                + " shop --leader-patience 4s --tls-cert c.pem --tls-key k.pem --tls-ca a.pem --hold-version");
        assertTrue(options.holdVersion());
        assertEquals(Duration.ofSeconds(4), options.leaderPatience());
        assertEquals(Optional.of("shop"), options.discover());
        assertEquals(Optional.of(Path.of("c.pem")), options.tlsCert());
        assertEquals(Optional.of(Path.of("k.pem")), options.tlsKey());
        assertEquals(Optional.of(Path.of("a.pem")), options.tlsCa());
        assertEquals(Optional.of("me:1"), options.advertise());
        assertEquals(Optional.of("id7"), options.id());
        assertEquals(Duration.ofMillis(50), options.heartbeat());
        assertEquals(Duration.ofSeconds(1), options.electionTimeoutMin());
        assertEquals(Duration.ofSeconds(2), options.electionTimeoutMax());
        assertEquals(Duration.ofSeconds(3), options.requestTimeout());
        assertEquals(Duration.ofMinutes(1), options.joinTimeout());
        assertEquals(1L << 30, options.snapshotEveryBytes());
        assertEquals(5, options.snapshotsKept());
        assertEquals(512L << 10, options.logTailBytes());
        assertTrue(options.snapshotsFromMembers());
        assertEquals(6L << 20, options.snapshotBytesPerSecond());
        assertEquals(9L << 30, options.diskWarningBytes());
        assertEquals(2L << 20, options.memoryBudgetBytes());
        assertEquals(2048, options.maxCommandBytes());
        assertEquals(Duration.ofMinutes(10), options.sessionExpiry());
        assertEquals(99, options.maxSessions());
        assertEquals(16 << 10, options.sessionReplyBytes());
        assertEquals(8L << 20, options.sessionTotalBytes());
        assertEquals(77, options.maxArguments());
        assertEquals(88, options.maxConnections());
        assertEquals(3L << 20, options.maxOutputBytes());
        assertEquals(Duration.ofHours(1), options.idleTimeout());
        assertEquals(Duration.ofMillis(1500), options.partialCommandTimeout());
        assertTrue(options.insecure());
        assertTrue(options.learner());
        assertTrue(options.readmit());
        assertEquals(6, options.protocolMax());
    }

    @ParameterizedTest
    @CsvSource({
        "'', '', '', FORWARD",
        "--redirect moved, '', '', MOVED",
        "--redirect Sentinel, '', '', SENTINEL",
        "--forward, '', '', FORWARD",
        "--forward=false, '', forward, TRY",
        "'', '', moved, MOVED",
        "--forward, '', moved, FORWARD",
        "--redirect try, true, '', TRY",
        "--redirect forward --forward, '', '', FORWARD"
    })
    void redirectAndForwardOptionsCombineBySourcePrecedence(
            String line, String forward, String redirect, Redirect mode) {
        assertEquals(
                mode,
                options(line, Map.of("HUCK_FORWARD", forward, "HUCK_REDIRECT", redirect))
                        .redirect());
    }

    @ParameterizedTest
    @CsvSource({
        "auth",
        "auth-file",
        "peer-secret",
        "peer-secret-file",
        "peer-secret-before",
        "peer-secret-before-file",
        "tls-cert",
        "tls-key",
        "tls-ca",
        "tls-keystore",
        "tls-keystore-password",
        "tls-truststore",
        "tls-truststore-password-file"
    })
    void emptySecretOrTlsFileIsRefusedFromEverySource(String name, @TempDir Path folder) throws IOException {
        String isEmpty = " is empty; give it a value, or leave it out";
        String variable = ResolvedSettings.variable(name);
        assertEquals(variable + isEmpty, refusal("", Map.of(variable, "")));
        assertEquals(variable + isEmpty, refusal("", Map.of(variable, " \n")));
        assertEquals("--" + name + isEmpty, refusal("--" + name + "="));
        Path file = Files.writeString(folder.resolve("huck.conf"), name + " ' '");
        assertEquals(file + ":1: " + name + isEmpty, refusal("--config " + file));
    }

    @Test
    void emptySecretIsRefusedFromTheLauncherAndFromRedisFiles(@TempDir Path folder) throws IOException {
        assertEquals(
                "--auth is empty; give it a value, or leave it out", refusal("", Map.of("HUCK_ARGUMENT_AUTH", "")));
        Path file = Files.writeString(folder.resolve("redis.conf"), "requirepass \"\"");
        assertEquals(file + ":1: requirepass is empty; give it a value, or leave it out", refusal("--config " + file));
        assertEquals("HUCK_CONFIG '': a path is needed", refusal("", Map.of("HUCK_CONFIG", "")));
    }

    @Test
    void secretsCanBeReadFromFiles(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("secret"), "\uFEFFdrei Wörter hier \r\n");
        assertEquals(
                Optional.of("drei Wörter hier "),
                options("--auth-file " + file, Map.of("HUCK_AUTH", "other")).password());
        assertEquals(
                Optional.of("other"),
                options("--peer-secret other", Map.of("HUCK_PEER_SECRET_FILE", file.toString()))
                        .peerSecret());
        assertEquals(
                Optional.of("none"),
                options("--peer-secret other --peer-secret-before none").peerSecretBefore());
        assertEquals(
                "--auth-file '" + file + "': contradicts --auth; give one of them",
                refusal("--auth a --auth-file " + file));
        Files.writeString(file, "\n");
        assertEquals("--auth-file '" + file + "': its first line is empty", refusal("--auth-file " + file));
        Files.writeString(file, "one\ntwo\n");
        assertEquals("--auth-file '" + file + "': it has more than one line", refusal("--auth-file " + file));
    }

    @ParameterizedTest
    @CsvSource({
        "quiet, QUIET",
        "silent, QUIET",
        "warning, WARNING",
        "warn, WARNING",
        "notice, NOTICE",
        "info, NOTICE",
        "verbose, VERBOSE",
        "verb, VERBOSE",
        "debug, DEBUG",
        "DEBUG, DEBUG"
    })
    void logLevelAcceptsRedisAndUhahaNames(String word, LogLevel level) {
        assertEquals(level, new ServerSettings(SERVER, new String[] {"-l", word}, Map.of()).logLevel());
    }

    @Test
    void unknownLogLevelIsRejectedWithTheAllowedLevels() {
        ServerSettings arguments = new ServerSettings(SERVER, new String[] {"-l", "loud"}, Map.of());
        assertEquals(
                "--loglevel 'loud': allowed are quiet, warning, notice, verbose, debug (or silent, warn, info, verb)",
                assertThrows(UsageException.class, arguments::logLevel).getMessage());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--durability x          | --durability 'x': allowed are low, medium, high",
                "--consistency strong    | --consistency 'strong': allowed are low, medium, high",
                "--backend bolt          | --backend 'bolt': allowed are lmdb, memory",
                "--transport quic        | --transport 'quic': allowed are redcon",
                "-p x                    | --port 'x': a number from 0 to 65535 is needed",
                "-p 65536                | --port '65536': a number from 0 to 65535 is needed",
                "-p -1                   | --port '-1': a number from 0 to 65535 is needed",
                "-a host:x               | --addr 'host:x': host, :port or host:port is needed, with a port up to"
                        + " 65535",
                "-j 0                    | --join '0': a number from 1 to 65535 is needed",
                "-j host:0               | --join 'host:0': host:port is needed",
                "-j 7482,                | --join '': host:port is needed",
                "--advertise host        | --advertise 'host': host:port is needed",
                "--advertise host:0      | --advertise 'host:0': host:port is needed",
                "--heartbeat fast        | --heartbeat 'fast': a time such as 100ms, 2s, 1m or 1h is needed",
                "--log-tail 1eb          | --log-tail '1eb': a size such as 512kb, 64mb or 1gb is needed",
                "--max-command 2gb       | --max-command '2gb': a size such as 512kb, 64mb or 1gb is needed, at most"
                        + " 2147483647 bytes",
                "-d ''                   | --dir '': a path is needed",
                "--nosync --durability high | --nosync contradicts --durability high",
                "--snapshots-kept 0      | --snapshots-kept '0': a number from 1 to 1000 is needed",
                "--insecure maybe        | --insecure 'maybe': allowed are true, false",
                "--redirect always        | --redirect 'always': allowed are forward, moved, try, sentinel",
                "--redirect try --forward | --redirect 'try': contradicts --forward; leave that out",
                "--tls-cert a.pem         | --tls-cert and --tls-key must be set together: a certificate and its"
                        + " private key",
                "--election-timeout-min 2s --election-timeout-max 1s | --election-timeout-max must be longer than"
                        + " --election-timeout-min",
                "-p 7481 -j 7481         | a node can't join itself"
            })
    void invalidValueIsRejectedWithTheAllowedValues(String line, String message) {
        assertEquals(message, refusal(line));
    }

    @Test
    void errorForAnInvalidEnvironmentValueNamesTheVariable() {
        assertEquals(
                "HUCK_PORT 'tcp://10.0.0.1:7481': a number from 0 to 65535 is needed",
                refusal("", Map.of("HUCK_PORT", "tcp://10.0.0.1:7481")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--durabilty high        | unknown argument '--durabilty': did you mean --durability?",
                "-dirr data              | unknown argument '-dirr': did you mean --dir?",
                "--adr=:1                | unknown argument '--adr': did you mean --addr?",
                "-x                      | unknown argument '-x'; --help lists the options",
                "-p 1 stray              | unknown argument 'stray'; --help lists the options"
            })
    void unknownArgumentIsRejectedWithASuggestion(String line, String message) {
        assertEquals(message, refusal(line));
    }

    @ParameterizedTest
    @ValueSource(strings = {"-p", "-p 1 -p 2", "--dir --port 1"})
    void optionWithoutItsValueOrGivenTwiceIsRefused(String line) {
        assertTrue(refusal(line).contains("option '--"), refusal(line));
    }

    @Test
    void helpNamesEveryOptionOnceAndFitsATerminal() {
        String usage = new CommandLineSyntax(SERVER).usage(List.of("lmdb", "memory"));
        for (Setting setting : Setting.values()) {
            assertTrue(usage.contains(setting.option()), usage);
        }
        assertTrue(usage.contains("log store: lmdb, memory (default:"), usage);
        assertFalse(usage.contains(" -dir"), "the single-dash spellings are not advertised");
        assertTrue(usage.lines().allMatch(line -> line.length() <= 120), usage);
    }

    private static Options options(String line) {
        return options(line, Map.of());
    }

    private static Options options(String line, Map<String, String> environment) {
        return read(line, environment, arguments -> arguments.options(() -> List.of("lmdb", "memory")));
    }

    private static String refusal(String line) {
        return refusal(line, Map.of());
    }

    private static String refusal(String line, Map<String, String> environment) {
        return assertThrows(UsageException.class, () -> options(line, environment))
                .getMessage();
    }

    private static String[] words(String line) {
        return line.isEmpty()
                ? new String[0]
                : Arrays.stream(line.split(" "))
                        .map(word -> word.equals("''") ? "" : word)
                        .toArray(String[]::new);
    }

    private static <T> T read(String line, Map<String, String> environment, Function<ServerSettings, T> read) {
        return read.apply(new ServerSettings(SERVER, words(line), environment));
    }
}
