package dev.huck.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Options;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the output of {@code --print-config} and {@code --check-config}. */
class SettingsPrinterTest {
    private static final HuckServer SERVER = HuckServer.of("test", EmptyMachine::new)
            .directory("data")
            .version("1")
            .option("greeting", "text", "what it says", value -> {})
            .option("api-key", "secret", "lets it in elsewhere", value -> {});

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @TempDir
    Path folder;

    private int run(Map<String, String> environment, String... line) {
        out.reset();
        err.reset();
        return new ServerRunner(
                        SERVER,
                        environment,
                        new PrintStream(out, true, UTF_8),
                        new PrintStream(err, true, UTF_8),
                        (options, machine) -> {
                            throw new AssertionError("a node was opened");
                        })
                .run(line);
    }

    private String printed() {
        return out.toString(UTF_8);
    }

    private static Map<String, Object> values(Options options) throws ReflectiveOperationException {
        Map<String, Object> values = new TreeMap<>();
        for (Method getter : Options.class.getMethods()) {
            if (getter.getDeclaringClass() == Options.class
                    && getter.getParameterCount() == 0
                    && !List.of("toBuilder", "clock", "builder").contains(getter.getName())) {
                values.put(getter.getName(), getter.invoke(options));
            }
        }
        return values;
    }

    private Options options(Map<String, String> environment, String... line) {
        return new ServerSettings(SERVER, line, environment).options(() -> List.of("lmdb"));
    }

    @Test
    void printedSettingsAreAConfigFileThatGivesTheSameOptions() throws Exception {
        Path file = Files.writeString(
                folder.resolve("a.conf"), "durability medium\nsnapshot-rate 5mb\nport 7000\nfollower-reads\n");
        Path secret = Files.writeString(folder.resolve("secret"), "x");
        Map<String, String> environment =
                Map.of("HUCK_ID", "a#1", "HUCK_FORWARD", "true", "HUCK_DIR", "C:\\my \"data\"", "HUCK_HEARTBEAT", "50");
        String[] line = {
            "--config",
            file + "",
            "-a",
            "localhost",
            "-j",
            "1",
            "-j",
            "2",
            "--nosync",
            "--auth-file",
            secret + "",
            "--greeting",
            "o'k"
        };
        String[] print = new String[line.length + 1];
        System.arraycopy(line, 0, print, 0, line.length);
        print[line.length] = "--print-config";
        assertEquals(0, run(environment, print), err::toString);
        assertTrue(printed().contains("\nfollower-reads true  # " + file + ":4\n"), printed());
        assertTrue(printed().contains("\naddr localhost:7000  # --addr, " + file + ":3\n"), printed());
        assertTrue(printed().contains("\ndurability low  # --nosync\n"), printed());
        assertTrue(printed().contains("\nheartbeat 50  # HUCK_HEARTBEAT\n"), printed());
        assertTrue(printed().contains("\n#log-tail 16mb  # default\n"), printed());
        assertTrue(printed().contains("\n#request-timeout 10s  # default\n"), printed());
        assertTrue(printed().contains("\ngreeting o'k  # --greeting\n"), printed());
        Path again = Files.writeString(folder.resolve("b.conf"), printed());
        assertEquals(values(options(environment, line)), values(options(Map.of(), "--config", again + "")));
        // The options also stay the same if the commented defaults are activated.
        Path pinned =
                Files.writeString(folder.resolve("c.conf"), printed().replaceAll("(?m)^#(?=\\S+ .*# default$)", ""));
        assertEquals(values(options(environment, line)), values(options(Map.of(), "--config", pinned + "")));
    }

    /** A secret must not be printed, whichever source it comes from and whatever other error is reported. */
    @Test
    void secretsAreNeverPrinted() throws IOException {
        Path file = Files.writeString(folder.resolve("a.conf"), "auth hunter2\npeer-secret \"hunter2 #2\"\n");
        Map<String, String> environment =
                Map.of("HUCK_AUTH", "hunter2", "HUCK_PEER_SECRET", "hunter2", "HUCK_API_KEY", "hunter2");
        Map<String, String> handedOn =
                Map.of("HUCK_ARGUMENT_AUTH", "hunter2", "HUCK_ARGUMENT_PEER_SECRET", "hunter2\uFFFD");
        for (Map<String, String> variables : List.of(environment, handedOn, Map.<String, String>of())) {
            for (String[] line : new String[][] {
                {"--config", file + ""},
                {"--auth", "hunter2", "--api-key=hunter2"},
                {"-auth=hunter2", "--port", "x"},
                {"--peer-secret", "hunter2\uFFFD"},
                {"--peer-secret", "a", "hunter2"},
                {"--auth", "a", "-hunter2"},
                {"--auht=hunter2"},
                {"--auth", "hunter2", "--auth", "hunter2"},
                {"hunter2"},
            }) {
                if (line.length == 1 && line[0].equals("hunter2") && !variables.equals(handedOn)) {
                    continue; // Nothing marks the lone argument "hunter2" as a secret.
                }
                String[] print = new String[line.length + 1];
                System.arraycopy(line, 0, print, 1, line.length);
                for (String action : List.of("--print-config", "--check-config", "--help")) {
                    print[0] = action;
                    run(variables, print);
                    assertFalse((printed() + err).contains("hunter2"), () -> List.of(print) + ": " + printed() + err);
                    assertFalse((printed() + err).isEmpty());
                }
            }
        }
    }

    @Test
    void secretPassedByTheLauncherCountsAsACommandLineArgument() throws IOException {
        Map<String, String> handedOn =
                Map.of("HUCK_ARGUMENT_AUTH", "a b ", "HUCK_AUTH_FILE", "/no/such", "HUCK_AUTH", "c");
        assertEquals(Optional.of("a b "), options(handedOn).password());
        assertEquals(0, run(handedOn, "--print-config"));
        assertTrue(printed().contains("\n# auth is set, and not shown  # --auth\n"), printed());
        assertFalse(printed().contains("auth-file"), printed());
    }

    @ParameterizedTest
    @ValueSource(strings = {"auth", "peer-secret"})
    void secretThatOtherUsersCanReadCausesAWarning(String name) throws IOException {
        PrintStream before = System.err;
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        System.setErr(new PrintStream(log, true, UTF_8));
        try {
            assertEquals(0, run(Map.of(), "--check-config", "--" + name, "x"), err::toString);
            String variable = "HUCK_" + name.toUpperCase(java.util.Locale.ROOT).replace('-', '_');
            assertTrue(
                    log.toString(UTF_8)
                            .contains("use the environment variable " + variable + " or --" + name + "-file instead"),
                    log.toString(UTF_8));
            log.reset();
            assertEquals(0, run(Map.of(variable, "x"), "--check-config"), err::toString);
            assertEquals("", log.toString(UTF_8));
            Path file = Files.writeString(folder.resolve("settings"), name + " x");
            for (String mode : List.of("rw-r-----", "rw-r--r--")) {
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
                for (String option : List.of("--config", "--" + name + "-file")) {
                    log.reset();
                    assertEquals(0, run(Map.of(), "--check-config", option, file + ""), err::toString);
                    assertEquals(mode.endsWith("r--"), log.toString(UTF_8).contains("can read " + file + ", "));
                }
            }
        } finally {
            System.setErr(before);
            Logging.configure(LogLevel.NOTICE);
        }
    }

    @Test
    void checkConfigReportsEveryErrorAndStartsNoNode() throws IOException {
        assertEquals(0, run(Map.of(), "--check-config", "-d", folder + "/new/data"), err::toString);
        assertFalse(Files.exists(folder.resolve("new")));
        Path file = Files.writeString(
                folder.resolve("a.conf"), "porrt 1\nheartbeat x\ngreeting a\nport 70000\ndurability high\n");
        assertEquals(2, run(Map.of("HUCK_BACKEND", "no"), "--check-config", "--config", file + ""));
        List<String> lines = err.toString(UTF_8).lines().toList();
        assertEquals(4, lines.size(), lines::toString);
        assertTrue(
                lines.get(0).startsWith("test: " + file + ":1: unknown setting 'porrt': did you mean port?"),
                lines::toString);
        assertTrue(
                lines.stream().anyMatch(line -> line.startsWith("test: " + file + ":4: port '70000'")),
                lines::toString);
        assertTrue(lines.stream().anyMatch(line -> line.startsWith("test: HUCK_BACKEND 'no'")), lines::toString);
    }

    @Test
    void checkConfigRefusesADirectoryThatTheStartRefuses() throws IOException {
        Files.writeString(Files.createDirectory(folder.resolve("home")).resolve("letter.txt"), "x");
        assertEquals(2, run(Map.of(), "--check-config", "-d", folder + "/home"));
        assertTrue(err.toString(UTF_8).contains("contains something else (letter.txt)"), err::toString);

        Files.writeString(Files.createDirectory(folder.resolve("other")).resolve("engine"), "ratis\n");
        assertEquals(2, run(Map.of(), "--check-config", "-d", folder + "/other"));
        assertTrue(err.toString(UTF_8).contains("belongs to the engine 'ratis'"), err::toString);

        Files.writeString(Files.createDirectories(folder.resolve("store/log")).resolve("unknown"), "x");
        assertEquals(2, run(Map.of(), "--check-config", "-d", folder + "/store"));
        assertTrue(err.toString(UTF_8).contains("none of the log stores"), err::toString);

        Files.writeString(
                Files.createDirectories(folder.resolve("lost/snapshots")).resolve("snapshot"), "x");
        assertEquals(2, run(Map.of(), "--check-config", "-d", folder + "/lost"));
        assertTrue(err.toString(UTF_8).contains("identity and vote, is missing"), err::toString);
    }

    @Test
    void checkConfigValidatesNamedFilesAndAddresses() throws IOException {
        Path text = Files.writeString(folder.resolve("text"), "x");
        Path file = Files.writeString(
                folder.resolve("a.conf"),
                "dir " + text + "/data\nrestore " + folder + "/none\ntls-cert " + text + "\ntls-key " + text + "\n");
        assertEquals(2, run(Map.of(), "--check-config", "--config", file + ""));
        List<String> lines = err.toString(UTF_8).lines().toList();
        assertEquals(3, lines.size(), lines::toString);
        for (int i = 0; i < 3; i++) {
            assertTrue(lines.get(i).startsWith("test: " + file + ":" + (i + 1) + ": "), lines::toString);
        }
        assertEquals(2, run(Map.of(), "--check-config", "-a", "0.0.0.0"));
        assertTrue(err.toString(UTF_8).contains("set a password for clients"), err::toString);
        assertEquals(2, run(Map.of("HUCK_AUTH", "x"), "--check-config", "-a", "0.0.0.0"));
        assertTrue(err.toString(UTF_8).contains("--peer-secret-file"), err::toString);
        Map<String, String> secrets = Map.of("HUCK_AUTH", "x", "HUCK_PEER_SECRET", "y");
        assertEquals(0, run(secrets, "--check-config", "-a", "0.0.0.0"), err::toString);
        assertEquals(2, run(Map.of(), "--check-config", "-a", "192.0.2.1", "--insecure"));
        assertTrue(err.toString(UTF_8).contains("no network interface"), err::toString);
    }

    /** A node reads its key and its certificate from one file, if both settings name that file. */
    @Test
    void checkConfigAcceptsTheSameCertificateFilesAsANode() throws Exception {
        Path key = folder.resolve("a.key");
        Path certificate = folder.resolve("a.crt");
        Process openssl;
        try {
            openssl = new ProcessBuilder(
                            ("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=a"
                                            + " -keyout " + key + " -out " + certificate)
                                    .split(" "))
                    .redirectErrorStream(true)
                    .redirectOutput(folder.resolve("out").toFile())
                    .start();
        } catch (IOException e) {
            openssl = Assumptions.abort("openssl is not installed");
        }
        assertEquals(0, openssl.waitFor());
        Path both =
                Files.writeString(folder.resolve("both.pem"), Files.readString(key) + Files.readString(certificate));
        for (Path one : List.of(certificate, both)) {
            for (Path other : List.of(key, both)) {
                String[] line = {"--check-config", "--tls-cert", one + "", "--tls-key", other + "", "--tls-ca", one + ""
                };
                assertEquals(0, run(Map.of(), line), err::toString);
            }
        }
        assertEquals(2, run(Map.of(), "--check-config", "--tls-cert", both + "", "--tls-key", certificate + ""));
        assertEquals(
                "test: --tls-key: " + certificate + " contains no private key in PEM (BEGIN PRIVATE KEY)\n",
                err.toString(UTF_8));
    }
}
