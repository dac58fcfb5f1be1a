package dev.huck.raft.core.platform.jvm;

import dev.huck.raft.api.spi.LogDirectory;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Turns I/O errors into readable messages. The JDK's own messages often consist of the file name alone. */
public final class IoErrors {
    private IoErrors() {}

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
        return (cause instanceof OutOfMemoryError ? "out of memory: " : "") + cause.getMessage();
    }
}
