package dev.huck.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens a log in child JVMs, on the module path and on the class path, with and without the flags that Chronicle needs.
 */
@Tag("ci")
class JvmFlagsTest {
    private static final ProcessOutput OPENED = new ProcessOutput("opened", "");

    @TempDir
    private Path folder;

    private Path log;

    @BeforeEach
    void chooseLogDirectory() {
        log = folder.resolve("log");
    }

    @Test
    void errorOnTheModulePathListsExactlyTheShippedFlags() throws Exception {
        List<String> flags = Files.readAllLines(Path.of("src/main/resources/META-INF/chronicle-jvm.args")).stream()
                .filter(line -> !line.startsWith("#"))
                .toList();
        ProcessOutput output = run(ChildJvmCommandLines.onTheModulePath(List.of(), log));
        assertEquals(
                "the log store 'chronicle' needs JVM flags that are missing; start the JVM with: "
                        + String.join(" ", flags),
                output.out);
        assertEquals("", output.err);
        assertFalse(Files.exists(log), "no log may be created");
    }

    @Test
    void errorOnTheClassPathListsFlagsThatAreSufficient() throws Exception {
        ProcessOutput output = run(ChildJvmCommandLines.onTheClassPath(List.of(), log));
        assertTrue(output.out.contains("java.base/java.lang.reflect=ALL-UNNAMED"), output.out);
        List<String> flags = new ArrayList<>(ChildJvmCommandLines.flagsOfNewerJvms());
        flags.addAll(List.of(output.out.substring(output.out.indexOf("--")).split(" ")));
        assertEquals(OPENED, run(ChildJvmCommandLines.onTheClassPath(flags, log)));
    }

    @Test
    void shippedFlagsLeaveStandardErrorEmpty() throws Exception {
        assertEquals(OPENED, run(ChildJvmCommandLines.onTheModulePath(ChildJvmCommandLines.shippedFlags(), log)));
    }

    @Test
    void errorListsTheRemainingFlagsIfOnlyOneIsGiven() throws Exception {
        List<String> flags = List.of("--add-opens", "java.base/java.lang.reflect=chronicle.core");
        ProcessOutput output = run(ChildJvmCommandLines.onTheModulePath(flags, log));
        assertTrue(output.out.contains(": --add-exports java.base/sun.nio.ch=chronicle.core"), output.out);
    }

    private record ProcessOutput(String out, String err) {}

    private ProcessOutput run(List<String> command) throws IOException, InterruptedException {
        Path out = folder.resolve("out");
        Path err = folder.resolve("err");
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            assertTrue(process.waitFor(60, TimeUnit.SECONDS));
        } finally {
            process.destroyForcibly();
        }
        List<String> errors = Files.readAllLines(err).stream()
                .filter(line -> !line.startsWith("SLF4J")) // SLF4J warns that it has no logging backend.
                .toList();
        return new ProcessOutput(Files.readString(out).strip(), String.join("\n", errors));
    }
}
