package dev.huck.runtime.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(OS.WINDOWS)
class LargeFileDeleterTest {
    @TempDir
    Path folder;

    private Path sparseLargeFile() throws IOException {
        Path path = folder.resolve("large");
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.setLength(LargeFileDeleter.LARGE_BYTES);
        }
        return path;
    }

    private static void deleteAndWait(Path path) throws Exception {
        LargeFileDeleter.deleteIfExists(path);
        assertFalse(Files.exists(path));
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().equals("huck-delete")) {
                thread.join();
            }
        }
    }

    @Test
    void largeFileLosesItsNameAtOnceAndIsThenTruncated() throws Exception {
        Path path = sparseLargeFile();
        try (FileChannel observer = FileChannel.open(path)) {
            deleteAndWait(path);
            assertTrue(observer.size() < LargeFileDeleter.LARGE_BYTES / 4);
        }
    }

    @Test
    void hardLinkKeepsTheContent() throws Exception {
        Path path = sparseLargeFile();
        Path backup = Files.createLink(folder.resolve("backup"), path);
        deleteAndWait(path);
        assertEquals(LargeFileDeleter.LARGE_BYTES, Files.size(backup));
    }
}
