package dev.huck.runtime.disk;

import dev.huck.raft.api.HuckException.StartFailed;
import dev.huck.raft.api.internal.ProcessLocks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Locks a node's directory against other processes and other nodes of this process. */
public final class DirectoryLock implements AutoCloseable {
    static final String FILE = "LOCK";

    private final Path directory;
    private final @Nullable FileChannel channel;
    private boolean closed;

    private DirectoryLock(Path directory, @Nullable FileChannel channel) {
        this.directory = directory;
        this.channel = channel;
    }

    /**
     * Locks a directory for a node that will run in it.
     *
     * @param directory its real path
     * @throws StartFailed if the directory is in use
     */
    static DirectoryLock forNode(Path directory, Path givenPath) {
        return acquire(directory, givenPath, () -> {
            FileChannel opened = FileSystemDisk.openFile(directory.resolve(FILE));
            lock(directory, opened, false);
            try {
                byte[] holder = LockHolder.self().text().getBytes(StandardCharsets.UTF_8);
                opened.truncate(0).write(ByteBuffer.wrap(holder), 0);
                return opened;
            } catch (IOException e) {
                opened.close();
                throw e;
            }
        });
    }

    /**
     * Locks a directory for reading. Changes no file, so it works on read-only file systems.
     *
     * @param directory its real path
     * @throws StartFailed if the directory is in use
     */
    public static DirectoryLock forReading(Path directory) {
        return acquire(directory, directory, () -> {
            Path file = directory.resolve(FILE);
            if (!Files.exists(file)) {
                return null; // A running node would have created the lock file.
            }
            FileChannel opened = FileChannel.open(file, StandardOpenOption.READ);
            lock(directory, opened, true);
            return opened;
        });
    }

    /** Opens and locks the lock file. */
    private interface LockFileOpener {
        @Nullable
        FileChannel open() throws IOException;
    }

    private static DirectoryLock acquire(Path directory, Path givenPath, LockFileOpener opening) {
        if (!ProcessLocks.take(directory.resolve(FILE))) {
            throw new StartFailed(
                    "ERR the directory " + givenPath + " is in use by another node of this process", null);
        }
        boolean locked = false;
        try {
            DirectoryLock lock = new DirectoryLock(directory, opening.open());
            locked = true;
            return lock;
        } catch (IOException e) {
            throw new StartFailed("ERR the directory " + directory + " can't be locked: " + IoErrors.describe(e), e);
        } finally {
            if (!locked) {
                release(directory);
            }
        }
    }

    /** Locks the channel, or closes it if that fails. */
    private static void lock(Path directory, FileChannel channel, boolean shared) throws IOException {
        boolean locked = false;
        boolean another = false;
        try {
            FileLock lock = channel.tryLock(0, Long.MAX_VALUE, shared);
            if (lock == null) {
                throw new StartFailed(inUse(directory, readHolder(channel)), null);
            }
            locked = true;
        } catch (OverlappingFileLockException e) {
            // This process already holds the lock, for example through another path to the same directory.
            another = true;
            ProcessLocks.keepOpen(channel);
            throw new StartFailed(inUse(directory, "another node of this process"), e);
        } finally {
            if (!locked && !another) {
                channel.close();
            }
        }
    }

    private static String inUse(Path directory, String holder) {
        return "ERR the directory " + directory + " is in use by " + holder + "; every node needs its own directory";
    }

    /**
     * Describes the process that holds the lock, if known: read-only users do not write their name into the lock file.
     */
    private static String readHolder(FileChannel channel) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(LockHolder.MAX_BYTES);
        int length = channel.read(bytes, 0);
        return LockHolder.parse(length < 0 ? "" : new String(bytes.array(), 0, length, StandardCharsets.UTF_8))
                .describeFor(LockHolder.self());
    }

    /**
     * The process that holds the lock. A pid means nothing on another host or in another container, where most
     * processes have pid 1.
     *
     * @param pid empty if unknown
     * @param host name of the host or container; empty if unknown
     */
    record LockHolder(String pid, String host) {
        static final int MAX_BYTES = 300;

        private static final Path NAME = Path.of("/proc/sys/kernel/hostname");

        static LockHolder self() {
            String host;
            try {
                host = Files.readString(NAME).strip();
            } catch (IOException | RuntimeException e) {
                host = Optional.ofNullable(System.getenv("COMPUTERNAME")).orElse("");
            }
            return new LockHolder(Long.toString(ProcessHandle.current().pid()), host);
        }

        static LockHolder parse(String text) {
            String[] parts = text.split(" ", 2);
            return new LockHolder(parts[0].matches("\\d{1,18}") ? parts[0] : "", parts.length < 2 ? "" : parts[1]);
        }

        String text() {
            return host.isEmpty() ? pid : pid + " " + host;
        }

        /** Describes the lock holder for an error message of this process. */
        String describeFor(LockHolder self) {
            if (!host.isEmpty() && !host.equals(self.host)) {
                return "a process on another machine or in another container, '" + host + "'";
            }
            if (pid.equals(self.pid)) {
                // The holder has the same pid, but can't be this process, which is the one asking for the lock.
                return "a process in another container";
            }
            boolean runs =
                    !pid.isEmpty() && ProcessHandle.of(Long.parseLong(pid)).isPresent();
            return "another process" + (runs ? " (pid " + pid + ")" : "");
        }
    }

    private static void release(Path directory) {
        ProcessLocks.release(directory.resolve(FILE));
    }

    /** Unlocks the directory. Idempotent. */
    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            try {
                if (channel != null) {
                    channel.close();
                }
            } catch (IOException e) {
                // The operating system releases the lock anyway.
            }
            release(directory);
        }
    }
}
