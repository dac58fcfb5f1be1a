package dev.huck.raft.api.spi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the durable creation and the locking of log directories. */
class LogDirectoryTest {
    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

    @TempDir
    private Path folder;

    private final List<Path> synced = new ArrayList<>();

    @BeforeEach
    void makeFolderNonEmpty() throws IOException {
        Files.writeString(folder.resolve("note"), "");
    }

    /** Opening the missing directory would fail, as opening any directory does on Windows. */
    @Test
    void directoryIsNotOpenedOnWindows() throws IOException {
        Path missing = folder.resolve("missing");
        assertThrows(NoSuchFileException.class, () -> LogDirectory.sync(missing));
        String system = System.setProperty("os.name", "Windows 11");
        try {
            LogDirectory.sync(missing);
        } finally {
            System.setProperty("os.name", system);
        }
    }

    @Test
    void eachDirectoryIsSyncedBeforeItsChildIsCreated() throws IOException {
        LogDirectory.make(folder.resolve("a/b/c"), synced::add);
        assertEquals(List.of(folder, folder.resolve("a"), folder.resolve("a/b")), synced);
    }

    @Test
    void directoriesLeftUnsyncedByACrashAreSyncedOnRetry() throws IOException {
        for (int failing = 0; failing < 3; failing++) {
            Path top = folder.resolve("new" + failing);
            Set<Path> onDisk = new HashSet<>();
            int last = failing;
            assertThrows(
                    IOException.class,
                    () -> LogDirectory.make(top.resolve("b/c"), parent -> {
                        if (onDisk.size() == last) {
                            throw new IOException("it died");
                        }
                        onDisk.add(parent);
                    }));
            LogDirectory.make(top.resolve("b/c"), onDisk::add);
            assertEquals(Set.of(folder, top, top.resolve("b")), onDisk);
        }
    }

    @Test
    void nonEmptyDirectoryIsNotSyncedAgain() throws IOException {
        LogDirectory.make(folder, synced::add);
        assertEquals(List.of(), synced);
    }

    /** The operating system reports a sync error once to each descriptor that was open when the error occurred. */
    @Test
    void interruptDoesNotHideASyncError() throws IOException {
        assumeTrue(Files.isDirectory(DESCRIPTORS));
        List<Integer> open = new ArrayList<>();
        IOException failed = assertThrows(
                IOException.class,
                () -> LogDirectory.sync(folder, channel -> {
                    open.add(descriptors());
                    if (open.size() == 1) {
                        channel.close();
                        throw new ClosedByInterruptException();
                    }
                    throw new IOException("Input/output error");
                }));
        assertEquals("Input/output error", failed.getMessage());
        assertTrue(Thread.interrupted(), "the interrupt status must be preserved");
        assertEquals(List.of(2, 2), open, "a second channel must be open before each sync");
        assertEquals(0, descriptors());
    }

    @Test
    void lockFromAnotherClassLoaderFailsWithoutReleasingTheFirstLock() throws Exception {
        assumeTrue(Files.exists(FileLockProbe.PROC_LOCKS), "needs /proc/locks");
        Path directory = folder.toRealPath();
        Path file = directory.resolve(LogDirectory.LOCK);
        LogDirectory first = LogDirectory.lock(directory);
        assertEquals(1, FileLockProbe.countLocks(file));
        Method lock = FileLockProbe.loadInNewClassLoader(LogDirectory.class).getMethod("lock", Path.class);
        Throwable refused = assertThrows(InvocationTargetException.class, () -> lock.invoke(null, directory))
                .getCause();
        assertTrue(refused.getMessage().contains("this process has it open already"), refused.getMessage());
        FileLockProbe.forceGarbageCollection();
        assertEquals(1, FileLockProbe.countLocks(file));
        first.close();
        assertEquals(0, FileLockProbe.countLocks(file));
        LogDirectory.lock(directory).close();
    }

    /** One directory can have two real paths, for example if it is mounted twice. */
    @Test
    @SuppressWarnings("try") // the resource only needs to hold the lock
    void lockAttemptUnderAnotherPathDoesNotReleaseTheLock() throws Exception {
        assumeTrue(Files.exists(FileLockProbe.PROC_LOCKS), "needs /proc/locks");
        Path one = Files.createDirectory(folder.resolve("one")).toRealPath();
        Path two = Files.createDirectory(folder.resolve("two")).toRealPath();
        try (LogDirectory first = LogDirectory.lock(one)) {
            Files.createLink(two.resolve(LogDirectory.LOCK), one.resolve(LogDirectory.LOCK));
            assertThrows(IOException.class, () -> LogDirectory.lock(two));
            FileLockProbe.forceGarbageCollection();
            assertEquals(1, FileLockProbe.countLocks(one.resolve(LogDirectory.LOCK)));
        }
    }

    /** Counts the open file descriptors of the folder. */
    private int descriptors() throws IOException {
        int open = 0;
        try (Stream<Path> descriptors = Files.list(DESCRIPTORS)) {
            for (Path descriptor : descriptors.toList()) {
                try {
                    if (Files.readSymbolicLink(descriptor).equals(folder.toRealPath())) {
                        open++;
                    }
                } catch (NoSuchFileException e) {
                    // This descriptor was used for the listing itself and is closed by now.
                }
            }
        }
        return open;
    }
}
