package dev.huck.log.lmdb;

import dev.huck.raft.api.spi.CorruptLogException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.lmdbjava.Env;
import org.lmdbjava.LmdbException;
import org.lmdbjava.LmdbNativeException;

/** Converts LMDB's exceptions to the exceptions that {@link dev.huck.raft.api.spi.LogStore} specifies. */
final class LmdbExceptionMapper {
    // These errno values are the same on every system for which LMDB's native library is shipped.
    private static final int EIO = 5;
    private static final int ENOSPC = 28;
    /** With fewer free bytes than this, the disk counts as full. */
    private static final long LOW_SPACE_BYTES = 1 << 20;

    private LmdbExceptionMapper() {}

    /**
     * Converts an LMDB exception to a corruption, full-disk or general I/O error.
     *
     * @param file the data file, for the error message
     * @param action the action that failed, such as "writing"
     */
    static IOException of(Path file, String action, LmdbException e) {
        if (e instanceof Env.FileInvalidException
                || e instanceof LmdbNativeException.PageCorruptedException
                || e instanceof LmdbNativeException.PageNotFoundException) {
            CorruptLogException corrupt =
                    new CorruptLogException(file + " is damaged, or not an LMDB file: " + e.getMessage(), 0);
            corrupt.initCause(e);
            return corrupt;
        }
        if (e instanceof LmdbNativeException known && (isDiskFull(known) || isShortWriteOnFullDisk(file, known))) {
            return new IOException("disk full: " + action + " " + file + " failed: " + e.getMessage(), e);
        }
        return new IOException(action + " " + file + " failed: " + e.getMessage(), e);
    }

    /**
     * LMDB reports a write that a full disk cut short as a general I/O error, so the free space is checked to tell the
     * two cases apart.
     */
    private static boolean isShortWriteOnFullDisk(Path file, LmdbNativeException e) {
        try {
            return e.resultCode() == EIO && Files.getFileStore(file).getUsableSpace() < LOW_SPACE_BYTES;
        } catch (IOException unknown) {
            return false;
        }
    }

    private static boolean isDiskFull(LmdbNativeException e) {
        String message = String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT);
        return e.resultCode() == ENOSPC || message.contains("edquot");
    }
}
