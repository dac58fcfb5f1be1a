package dev.huck.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("ci")
class LogBenchCommandTest {
    @Test
    void shortLogBenchmarkCompletesAndDeletesItsFiles(@TempDir Path folder) {
        int exit = new CommandLine(new LogBenchCommand())
                .execute("--dir", folder.toString(), "--seconds", "0.01", "--entries", "3000");
        assertEquals(0, exit);
        assertFalse(Files.exists(folder.resolve("run")));
    }
}
