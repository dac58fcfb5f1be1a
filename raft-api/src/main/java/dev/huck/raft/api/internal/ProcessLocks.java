package dev.huck.raft.api.internal;

import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks which files this process has locked. On most systems a file lock belongs to the process and is released as
 * soon as the process closes <em>any</em> channel on that file, even a channel that was only opened to test the lock,
 * or one closed by the garbage collector. So reserve a file in this class before you lock it, and do not open a file
 * that is already reserved.
 *
 * <p>Reservations apply to the whole process, even if several class loaders have loaded this class: the file names are
 * stored in the system properties, which all class loaders share.
 *
 * <p>Thread-safe.
 */
public final class ProcessLocks {
    private static final String PREFIX = "dev.huck.locked:";

    /** Channels that stay open until the process ends. */
    private static final Set<FileChannel> KEPT = ConcurrentHashMap.newKeySet();

    private ProcessLocks() {}

    /**
     * Reserves a file before it is locked.
     *
     * @param file the file's real path
     * @return false if the file is already reserved; then it must not be opened
     */
    public static boolean take(Path file) {
        return System.getProperties().putIfAbsent(PREFIX + file, "yes") == null;
    }

    /**
     * Releases a file after its channel was closed.
     *
     * @param file the path passed to {@link #take}
     */
    public static void release(Path file) {
        System.clearProperty(PREFIX + file);
    }

    /**
     * Keeps a channel open until the process ends, because closing it would release a lock that was taken without
     * {@link #take}.
     *
     * @param channel a channel on which locking failed with {@link java.nio.channels.OverlappingFileLockException}
     */
    public static void keepOpen(FileChannel channel) {
        KEPT.add(channel);
    }
}
