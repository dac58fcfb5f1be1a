package dev.huck.runtime.disk;

import dev.huck.runtime.logging.EngineLogger;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;

/**
 * Deletes files without stalling the log. A file system that frees a gigabyte at once delays every sync by hundreds of
 * milliseconds. So a large file loses its name at once, and is then truncated in steps on a thread of its own.
 */
final class LargeFileDeleter {
    private static final Logger LOG = EngineLogger.of(LargeFileDeleter.class);

    static final long LARGE_BYTES = 128L << 20;
    private static final long STEP_BYTES = 8L << 20;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private LargeFileDeleter() {}

    static void deleteIfExists(Path path) throws IOException {
        if (!isLargeAndHasOneName(path)) {
            Files.deleteIfExists(path);
            return;
        }
        FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE);
        try {
            Files.delete(path);
            Thread thread = new Thread(() -> truncateAndClose(file), "huck-delete");
            thread.setDaemon(true);
            thread.start();
        } catch (IOException | RuntimeException | Error e) {
            file.close();
            throw e;
        }
    }

    /** A file with another hard link, such as an operator's backup, must keep its content. */
    private static boolean isLargeAndHasOneName(Path path) throws IOException {
        return Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)
                && Files.isWritable(path)
                && Files.size(path) >= LARGE_BYTES
                && path.getFileSystem().supportedFileAttributeViews().contains("unix")
                && Files.getAttribute(path, "unix:nlink").equals(1);
    }

    private static void truncateAndClose(FileChannel file) {
        try (file) {
            for (long length = file.size() - STEP_BYTES; length > 0; length -= STEP_BYTES) {
                file.truncate(length).force(false);
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        } catch (IOException e) {
            LOG.debug("can't truncate a deleted file, whose space is freed at once instead", e);
        }
    }
}
