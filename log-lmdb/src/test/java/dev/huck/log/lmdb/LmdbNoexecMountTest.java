package dev.huck.log.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.testkit.log.KilledWriter;
import dev.huck.raft.testkit.log.disk.SmallDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests file systems that are mounted noexec. Needs root on Linux. Each test uses a child process, because a JVM loads
 * native libraries only once.
 */
@Tag("ci")
class LmdbNoexecMountTest {
    @TempDir
    private Path disk;

    @TempDir
    private Path other;

    private SmallDisk noexec;

    private LogStore open;

    @BeforeEach
    void mount() {
        noexec = SmallDisk.mount(disk, "64m,noexec");
    }

    @AfterEach
    void unmount() {
        if (noexec != null) {
            noexec.close();
        }
    }

    private LogStore open(Path directory) throws IOException {
        open = new LmdbLogStoreProvider().open(directory, Durability.HIGH);
        return open;
    }

    private void write(Path directory, Path temporary) throws IOException, InterruptedException {
        // If jffi can't use the temporary folder, it tries the working directory, so that is noexec too.
        List<String> jvm = List.of("-Djava.io.tmpdir=" + temporary, "-Duser.dir=" + disk);
        new KilledWriter(new LmdbLogStoreProvider(), directory, Durability.HIGH, jvm, 7)
                .run(level -> open(directory), () -> open.close(), 3, () -> {});
        open.close();
    }

    @Test
    void storeWorksWithANoexecTemporaryFolder() throws Exception {
        write(other.resolve("log"), disk);
    }

    @Test
    void storeWorksWithANoexecLogDirectory() throws Exception {
        write(disk.resolve("log"), other);
    }

    @Test
    void errorSaysWhatToDoIfBothDirectoriesAreNoexec() {
        AssertionError failure = assertThrows(AssertionError.class, () -> write(disk.resolve("log"), disk));
        List<String> messages = failure.getMessage()
                .lines()
                .filter(line -> line.contains("LMDB's native library"))
                .toList();
        assertEquals(1, messages.size(), failure.getMessage());
        assertTrue(messages.get(0).contains("-Djffi.extract.dir=DIR -Dlmdbjava.extract.dir=DIR"), messages.get(0));
    }
}
