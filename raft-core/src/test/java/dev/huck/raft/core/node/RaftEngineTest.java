package dev.huck.raft.core.node;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftEngineTest {
    @TempDir
    Path folder;

    @Test
    void engineRecognizesItsDirectoryEvenIfFilesAreMissing() throws IOException {
        RaftEngine engine = new RaftEngine();
        assertFalse(engine.existsIn(folder.resolve("missing")));
        assertFalse(engine.existsIn(folder));
        Files.createDirectory(folder.resolve("lost+found"));
        assertFalse(engine.existsIn(folder));
        Files.createDirectory(folder.resolve("log"));
        assertTrue(engine.existsIn(folder));
    }
}
