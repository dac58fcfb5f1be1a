package dev.huck.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.GroupRestore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a path or a duration that can't mean what it says is refused, with advice. */
class MisleadingSettingsTest {
    @TempDir
    Path folder;

    private static Options options(Map<String, String> environment, String... line) {
        return new ServerSettings(HuckServer.of("test", EmptyMachine::new), line, environment).options(List::of);
    }

    private static Options options(String... line) {
        return options(Map.of(), line);
    }

    private Options optionsInFile(String text) throws IOException {
        return options(
                "--config", Files.writeString(folder.resolve("huck.conf"), text).toString());
    }

    private static String assertRefused(String advice, Executable action) {
        String message =
                String.valueOf(assertThrows(RuntimeException.class, action).getMessage());
        assertTrue(message.contains(advice), message);
        return message;
    }

    @ParameterizedTest
    @CsvSource({
        "s3://bucket/huck, mount the storage",
        "nfs:/backups, mount the storage",
        "me@nas:/export, mount the storage",
        "~, ~ is not expanded",
        "~/backups, ~ is not expanded",
        "~huck/backups, ~ is not expanded",
        "$HOME/backups, variables are not",
        "/data/node-$id, variables are not",
        "/data/a${X}, variables are not",
        "/data/$(POD_NAME), variables are not",
        "%DATA%/huck, variables are not"
    })
    void misleadingPathIsRefusedInEverySettingAndSource(String path, String advice) {
        for (Setting setting : Setting.values()) {
            if (Setting.isPath(setting.longName())) {
                assertRefused(advice, () -> options(setting.option(), path));
                assertRefused(advice, () -> options(Map.of(setting.variable(), path)));
            }
        }
        assertRefused(advice, () -> optionsInFile("backup-dir " + path));
        assertRefused(advice, () -> optionsInFile("dir /data\ninclude " + path));
        assertRefused(advice, () -> NodeDirectory.open(Path.of(path)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "my data",
                "12:30",
                "/a/b:/c",
                "a$b",
                "C:\\data",
                "C://data",
                "PROGRA~1",
                "./~",
                "100%",
                "d-%C3%BC",
                "a;b",
                "n#2"
            })
    void ordinaryOddNameIsAccepted(String path) throws IOException {
        assertEquals(Path.of(path), options("--dir", path).directory());
        assertEquals(Path.of(path), optionsInFile("dir " + path).directory());
    }

    @Test
    void errorHidesThePasswordOfAUrl() {
        String message = assertRefused("@bucket", () -> options("--backup-dir", "s3://id:hunter2@bucket?sig=hunter2"));
        assertFalse(message.contains("hunter2"), message);
    }

    @Test
    void commentThatWouldBecomeAPartOfAPathIsRefused() throws IOException {
        assertRefused("in quotes", () -> optionsInFile("backup-dir backups ; on NFS"));
        assertRefused("in quotes", () -> optionsInFile("backup-dir backups# on NFS"));
        assertRefused("line of its own", () -> options(Map.of("HUCK_DIR", "data # on SSD")));
        assertEquals(Path.of("a"), optionsInFile("dir a # on SSD").directory());
        assertEquals(
                Path.of("a ; b"),
                optionsInFile("dir " + ConfigurationFile.format("a ; b").orElseThrow())
                        .directory());
    }

    @ParameterizedTest
    @ValueSource(strings = {"$HOME", "data ; on SSD"})
    void folderOfSuchANameOpensWithAWarningIfItHasData(String name) throws IOException {
        Path directory = Files.createDirectory(folder.resolve(name));
        assertThrows(UsageException.class, () -> optionsInFile("dir " + directory));
        Path plain = folder.resolve("plain");
        Node.open(plain, "127.0.0.1:0", EmptyMachine::new).close();
        Files.delete(directory);
        Files.move(plain, directory);

        ByteArrayOutputStream log = new ByteArrayOutputStream();
        PrintStream before = System.err;
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
        try {
            Logging.configure(LogLevel.WARNING);
            Node.open(optionsInFile("port 0\ndir " + directory), EmptyMachine::new)
                    .close();
        } finally {
            System.setErr(before);
        }
        assertTrue(log.toString(StandardCharsets.UTF_8).contains("because it has data"));
    }

    @Test
    void embeddedNodeRefusesSuchPathsToo() {
        Path odd = folder.resolve("${X}");
        assertThrows(HuckException.StartFailed.class, () -> Node.open(odd, "127.0.0.1:0", EmptyMachine::new));
        assertFalse(Files.exists(odd));
        try (Node node = Node.open(folder.resolve("node"), "127.0.0.1:0", EmptyMachine::new)) {
            assertRefused(
                    "mount the storage",
                    () -> node.groups()
                            .restore("shop", GroupRestore.from(Path.of("s3://bucket")))
                            .toCompletableFuture()
                            .join());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "--backup-retention, 1M, 30d for a month",
        "--backup-retention, 1mo, 30d or 2w",
        "--backup-retention, 30, write 30d for days",
        "--backup-retention, 604800, 604800s for seconds"
    })
    void ambiguousDurationIsRefused(String option, String value, String advice) {
        assertRefused(advice, () -> options(option, value));
    }

    @ParameterizedTest
    @CsvSource({"2w, P14D", "30D, P30D", "1m, PT1M", "604800000, P7D"})
    void clearRetentionIsAccepted(String value, Duration meant) {
        assertEquals(meant, options("--backup-retention", value).backupRetention());
    }
}
