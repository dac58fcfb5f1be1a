package dev.huck.raft.api.spi;

import dev.huck.raft.api.internal.ProcessLocks;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Helps log stores to create, sync and lock their directories, so that a directory survives a power failure and is used
 * by only one store at a time.
 *
 * <p><b>Threading.</b> Thread-safe. Interrupts cause no failure and hide no error; the thread's interrupt status is
 * kept.
 */
public final class LogDirectory implements AutoCloseable {
    /** The name of the lock file. */
    public static final String LOCK = "LOCK";

    private final Path directory;
    private final FileChannel channel;

    private LogDirectory(Path directory, FileChannel channel) {
        this.directory = directory;
        this.channel = channel;
    }

    /**
     * Creates a directory and its missing parents, which only their owner can open. Each directory is made durable before its
     * child is created.
     *
     * @param directory the directory, which may already exist
     * @return the directory's real path
     * @throws IOException if it can't be created or synced
     */
    public static Path make(Path directory) throws IOException {
        FileAttribute<?>[] ownerOnly =
                directory.getFileSystem().supportedFileAttributeViews().contains("posix")
                        ? new FileAttribute<?>[] {
                            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"))
                        }
                        : new FileAttribute<?>[0];
        return make(directory, LogDirectory::sync, ownerOnly);
    }

    /**
     * Like {@link #make(Path)}, for a directory whose parents do not belong to the node: they may be unreadable for
     * this user or belong to another file system.
     *
     * @param directory the directory, which may already exist
     * @param attributes the attributes of created directories
     * @return the directory's real path
     * @throws IOException if it can't be created or synced
     */
    public static Path make(Path directory, FileAttribute<?>... attributes) throws IOException {
        return make(
                directory,
                parent -> {
                    if (Files.isReadable(parent)) {
                        sync(parent);
                    }
                },
                attributes);
    }

    /** Creates a directory and its missing parents with the given sync operation, which tests replace. */
    static Path make(Path directory, DirectorySyncer sync, FileAttribute<?>... attributes) throws IOException {
        createRecursively(directory.toAbsolutePath(), sync, attributes);
        return directory.toRealPath();
    }

    /** Syncs a directory, so that its entries are durable. */
    interface DirectorySyncer {
        void sync(Path directory) throws IOException;
    }

    // Also syncs the parent of an existing empty directory, because the process that created the directory may have
    // died before that sync.
    private static void createRecursively(Path directory, DirectorySyncer sync, FileAttribute<?>... attributes)
            throws IOException {
        Path parent = directory.getParent();
        if (parent == null
                || (Files.isDirectory(directory) && (!isEmpty(directory) || isMountPoint(directory, parent)))) {
            return;
        }
        createRecursively(parent, sync, attributes);
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory, attributes);
        }
        sync.sync(parent);
    }

    private static boolean isMountPoint(Path directory, Path parent) {
        try {
            return !Files.getFileStore(directory).equals(Files.getFileStore(parent));
        } catch (IOException e) {
            return true; // Unknown, for example if the process sees only part of the file system.
        }
    }

    private static boolean isEmpty(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.findAny().isEmpty();
        } catch (AccessDeniedException e) {
            return false; // The directory is unreadable, so the node did not create it.
        }
    }

    /**
     * Checks the permissions of files before they are opened. Libraries report a missing permission late and without
     * the file's name.
     *
     * @param directory the directory that contains the files
     * @param names the files' names; missing files are skipped
     * @throws IOException if a file can't be read and written; the message names it and says what to change
     */
    public static void checkUsable(Path directory, String... names) throws IOException {
        for (String name : names) {
            Path file = directory.resolve(name);
            if (Files.exists(file) && !(Files.isReadable(file) && Files.isWritable(file))) {
                throw new IOException(unusable(file));
            }
        }
    }

    /**
     * Explains why a file can't be read and written, and what to do about it.
     *
     * @param file the file
     * @return a sentence without a full stop that names the file
     */
    public static String unusable(Path file) {
        return isReadOnly(file)
                ? file
                        + " is on a read-only file system: mount it writable. If it was writable before, the operating"
                        + " system has found it damaged: see the system log"
                : file + " can't be read and written by the user '" + System.getProperty("user.name")
                        + "': change its owner or its mode";
    }

    private static boolean isReadOnly(Path file) {
        try {
            Path there = file.toAbsolutePath();
            while (!Files.exists(there) && there.getParent() != null) {
                there = there.getParent();
            }
            return Files.getFileStore(there).isReadOnly();
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Locks a directory. The operating system releases the lock when the process ends, even if it is killed.
     *
     * @param directory the directory's {@linkplain #make real path}
     * @return the lock; the store must close it
     * @throws IOException if this or another process has locked the directory; the message says which
     */
    public static LogDirectory lock(Path directory) throws IOException {
        Path file = directory.resolve(LOCK);
        if (!ProcessLocks.take(file)) {
            throw new IOException(directory + " is locked: this process has it open already");
        }
        FileChannel channel = null;
        boolean locked = false;
        try {
            channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (channel.tryLock() == null) {
                throw new IOException(directory + " is locked by another process");
            }
            locked = true;
            return new LogDirectory(directory, channel);
        } catch (OverlappingFileLockException e) {
            // For example because the directory was opened under another path.
            ProcessLocks.keepOpen(Objects.requireNonNull(channel));
            channel = null;
            throw new IOException(directory + " is locked: this process has it open already", e);
        } finally {
            if (!locked) {
                if (channel != null) {
                    channel.close();
                }
                ProcessLocks.release(file);
            }
        }
    }

    /**
     * Syncs a directory, so that its entries survive a power failure. Does nothing on Windows, where Java can't open a
     * directory, and the file system's journal records the entries.
     *
     * @param directory the directory
     * @throws IOException if syncing fails; never retry
     */
    public static void sync(Path directory) throws IOException {
        if (!runsOn("Windows")) {
            sync(directory, channel -> channel.force(true));
        }
    }

    /**
     * Completes a sync that did not use {@link FileChannel#force}. On macOS, {@link java.io.FileDescriptor#sync},
     * synchronous writes, {@link java.nio.MappedByteBuffer#force} and a native library's {@code fsync} leave the data
     * in the drive's volatile cache; only {@code FileChannel.force} empties that cache, with {@code F_FULLFSYNC}. Does
     * nothing on other systems, whose syncs include the drive's cache.
     *
     * @param file the file that was synced. It is opened and closed, so this process must hold no lock on it
     * @throws IOException if flushing fails; never retry
     */
    public static void flushDriveCache(Path file) throws IOException {
        if (runsOn("Mac")) {
            sync(file, channel -> channel.force(true));
        }
    }

    private static boolean runsOn(String system) {
        return System.getProperty("os.name", "").startsWith(system);
    }

    /** Syncs a directory or a file with the given operation, which tests replace. */
    static void sync(Path directory, ChannelSyncer force) throws IOException {
        boolean interrupted = Thread.interrupted();
        FileChannel channel = open(directory);
        try {
            while (true) {
                // An interrupt closes the channel and may hide an I/O error. The operating system reports an error once
                // to each channel that was open at the time, so a second channel is opened beforehand and synced after
                // an interrupt.
                FileChannel next = open(directory);
                try {
                    force.force(channel);
                    next.close();
                    return;
                } catch (ClosedByInterruptException e) {
                    interrupted = true;
                    Thread.interrupted();
                    channel = next;
                } catch (IOException | RuntimeException | Error e) {
                    next.close();
                    throw e;
                }
            }
        } finally {
            channel.close();
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Syncs an open directory. */
    interface ChannelSyncer {
        void force(FileChannel directory) throws IOException;
    }

    private static FileChannel open(Path directory) throws IOException {
        return FileChannel.open(directory, StandardOpenOption.READ);
    }

    /**
     * Unlocks the directory. Idempotent.
     *
     * @throws IOException if the lock file can't be closed
     */
    @Override
    public void close() throws IOException {
        if (channel.isOpen()) {
            try {
                channel.close();
            } finally {
                ProcessLocks.release(directory.resolve(LOCK));
            }
        }
    }
}
