package dev.huck.runtime.disk;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.spi.LogDirectory;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileLockInterruptionException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Turns I/O errors into readable messages. The JDK's own messages often consist of the file name alone. */
public final class IoErrors {
    private IoErrors() {}

    /** Returns the error for files that could not be opened or read, so that nothing was changed. */
    public static HuckException startFailed(IOException cause) {
        return new HuckException.StartFailed("ERR " + describe(cause), cause);
    }

    /** Returns the error for a node's own storage. */
    public static HuckException storageFailed(IOException cause) {
        return new HuckException.StorageFailed("ERR " + describe(cause), cause);
    }

    /** Tells the operator what to do about a replica whose storage has failed. */
    public static String adviceForReplica(Throwable failure) {
        return isDiskFull(failure)
                ? "The disk is full: start the node again and delete data, or free some space"
                : "If only that folder is damaged, move it away and start the node; the group's leader then replaces the"
                        + " replica";
    }

    /** Whether a failure or one of its causes says that the disk is full. Java has no exception class for that. */
    public static boolean isDiskFull(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = String.valueOf(cause.getMessage());
            if (message.contains("disk full") || message.contains("No space left on device")) {
                return true;
            }
        }
        return false;
    }

    /** Says what happened to which file and, if known, what to do about it. */
    public static String describe(Throwable cause) {
        if (cause instanceof FileSystemException e && e.getReason() == null) {
            if (e instanceof AccessDeniedException) {
                return LogDirectory.unusable(Path.of(String.valueOf(e.getFile())));
            }
            if (e instanceof NoSuchFileException) {
                return e.getFile() + " is missing";
            }
            return e.getFile() + ": " + e.getClass().getSimpleName();
        }
        if (cause instanceof ClosedByInterruptException || cause instanceof FileLockInterruptionException) {
            return "the thread was interrupted";
        }
        return (cause instanceof OutOfMemoryError ? "out of memory: " : "") + cause.getMessage();
    }
}
