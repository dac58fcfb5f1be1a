package dev.huck.runtime.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Finds a node's log folder, also after a crash during its replacement. Two folders can't be swapped atomically, so a
 * new log is renamed to {@code log.next} once it is complete and on disk. If a start finds {@code log.next} but no
 * {@code log}, it completes the replacement.
 */
public final class LogFolder {
    /** The name of the log's folder in a node's directory. */
    public static final String NAME = "log";

    /** The folder name of a complete log that is to replace the current log. */
    static final String NEXT = "log.next";

    private LogFolder() {}

    /**
     * Returns the log's folder, for read-only use.
     *
     * @return the folder, which may not exist
     */
    public static Path in(Path directory) {
        Path log = directory.resolve(NAME);
        Path next = directory.resolve(NEXT);
        return Files.exists(log) || !Files.exists(next) ? log : next;
    }

    /**
     * Returns a file name that is not in use yet in the directory.
     *
     * @param name the preferred one
     * @return the name, with a number appended if it is taken
     */
    public static String freeName(Path directory, String name) {
        String free = name;
        for (int more = 2; Files.exists(directory.resolve(free)); more++) {
            free = name + "." + more;
        }
        return free;
    }

    /**
     * Replaces the log. After a crash, either the old or the new one is in place.
     *
     * @param newFolder folder of the new log, closed and synced
     * @param oldLogName new name of the old log
     * @throws IOException if it failed; the next start finds either the old or the new log
     */
    public static void replace(FileSystemDisk disk, String newFolder, String oldLogName) throws IOException {
        disk.renameFolder(newFolder, NEXT);
        disk.renameFolder(NAME, oldLogName);
        disk.renameFolder(NEXT, NAME);
    }

    /** Completes a replacement that a crash interrupted, or drops it if the old log is still in place. */
    public static void finishReplacement(FileSystemDisk disk, Path directory) throws IOException {
        if (Files.exists(directory.resolve(NEXT))) {
            if (Files.exists(directory.resolve(NAME))) {
                disk.deleteFolder(NEXT);
                disk.forceFolder("");
            } else {
                disk.renameFolder(NEXT, NAME);
            }
        }
    }
}
