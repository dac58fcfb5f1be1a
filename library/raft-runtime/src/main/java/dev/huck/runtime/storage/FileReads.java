package dev.huck.runtime.storage;

import dev.huck.runtime.env.Disk;
import dev.huck.runtime.logging.EngineLogger;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;

/** Helpers that read an exact number of bytes from a {@link Disk.File}. */
public final class FileReads {
    private static final Logger LOG = EngineLogger.of(FileReads.class);
    private static final int MAX_ATTEMPTS = 4;
    private static final long RETRY_DELAY_NANOS = 100_000_000;

    private FileReads() {}

    /** Reads a small file in the node's directory; returns no bytes if the file is missing or unreadable. */
    public static byte[] readIfPresent(Disk disk, String name) throws IOException {
        if (!disk.list("").contains(name)) {
            return new byte[0];
        }
        try (Disk.File file = disk.open(name)) {
            byte[] bytes = new byte[(int) Math.min(file.length(), Integer.MAX_VALUE / 2)];
            return tryReadFully(file, 0, bytes, 0, bytes.length) ? bytes : new byte[0];
        }
    }

    /**
     * Fills part of an array from a file, retrying after read errors. A sector that is still unreadable counts as
     * damage. If the whole disk fails, the damaged file can't be set aside either, so nothing is changed.
     *
     * @return false if the file ends too early, or can't be read there
     */
    public static boolean tryReadFully(Disk.File file, long position, byte[] bytes, int offset, int length)
            throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return readFully(file, position, bytes, offset, length);
            } catch (ClosedChannelException e) {
                throw e;
            } catch (IOException e) {
                if (attempt == MAX_ATTEMPTS) {
                    LOG.warn("can't read bytes {} to {} of a file: {}", position, position + length, e.toString());
                    return false;
                }
                LockSupport.parkNanos(RETRY_DELAY_NANOS);
            }
        }
    }

    /**
     * Fills part of an array from a file, without retrying.
     *
     * @return false if the file ends too early
     */
    public static boolean readFully(Disk.File file, long position, byte[] bytes, int offset, int length)
            throws IOException {
        int done = 0;
        while (done < length) {
            int read = file.read(position + done, bytes, offset + done, length - done);
            if (read < 0) {
                return false;
            }
            done += read;
        }
        return true;
    }
}
