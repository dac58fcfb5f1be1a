package dev.huck.runtime.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.huck.raft.api.HuckException.StartFailed;
import dev.huck.runtime.disk.DirectoryLock.LockHolder;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests the lock on a node's directory, mainly as taken by tools that only read the directory. */
@SuppressWarnings("try") // some resources only need to be open, and are not used
@Tag("ci")
class DirectoryLockTest {
    @TempDir
    private Path folder;

    private Path directory() throws IOException {
        return folder.toRealPath();
    }

    @Test
    void anInterruptedThreadIsToldWhyAndLeavesTheDirectoryFree() throws IOException {
        Path real = directory();
        Thread.currentThread().interrupt();
        try {
            assertEquals(
                    "ERR the directory " + real + " can't be locked: the thread was interrupted",
                    assertThrows(StartFailed.class, () -> DirectoryLock.forNode(real, real))
                            .getMessage());
        } finally {
            assertTrue(Thread.interrupted());
        }
        DirectoryLock.forNode(real, real).close();
    }

    @Test
    void readLockKeepsNodesOutAndLeavesTheLockFileUnchanged() throws IOException {
        new FileSystemDisk(folder).close();
        Path file = folder.resolve(DirectoryLock.FILE);
        Files.setLastModifiedTime(file, FileTime.fromMillis(1_000_000));
        String before = Files.readString(file);
        try (DirectoryLock lock = DirectoryLock.forReading(directory())) {
            assertThrows(StartFailed.class, () -> new FileSystemDisk(folder));
            assertEquals(0, tryLock());
        }
        assertEquals(before, Files.readString(file));
        assertEquals(FileTime.fromMillis(1_000_000), Files.getLastModifiedTime(file));
        new FileSystemDisk(folder).close();
        assertEquals(1, tryLock());
    }

    @Test
    void readLockCreatesNoLockFile() throws IOException {
        DirectoryLock.forReading(directory()).close();
        assertTrue(Files.notExists(folder.resolve(DirectoryLock.FILE)));
    }

    @Test
    void readLockIsRefusedWhileANodeRuns() throws IOException {
        try (FileSystemDisk disk = new FileSystemDisk(folder)) {
            assertTrue(disk.list("").contains(DirectoryLock.FILE));
            assertThrows(StartFailed.class, () -> DirectoryLock.forReading(directory()));
            assertEquals(0, tryLock(), "the refusal has let go of the node's lock");
        }
    }

    @Test
    void aNodeOfAnotherClassLoaderIsRefusedAndTheFirstKeepsItsLock() throws Exception {
        assumeTrue(Files.exists(FileLockTestSupport.PROC_LOCKS), "needs /proc/locks");
        try (FileSystemDisk disk = new FileSystemDisk(folder)) {
            assertTrue(disk.list("").contains(DirectoryLock.FILE));
            assertEquals(1, FileLockTestSupport.countLocksOn(folder.resolve(DirectoryLock.FILE)));
            Method take = FileLockTestSupport.loadInNewClassLoader(
                            DirectoryLock.class, StartFailed.class, LoggerFactory.class)
                    .getDeclaredMethod("forNode", Path.class, Path.class);
            take.setAccessible(true);
            Throwable refused = assertThrows(
                            InvocationTargetException.class, () -> take.invoke(null, directory(), folder))
                    .getCause();
            assertTrue(refused.getMessage().contains("in use by another node of this process"), refused.getMessage());
            FileLockTestSupport.collectGarbage();
            assertEquals(1, FileLockTestSupport.countLocksOn(folder.resolve(DirectoryLock.FILE)));
        }
        assertEquals(0, FileLockTestSupport.countLocksOn(folder.resolve(DirectoryLock.FILE)));
    }

    @Test
    void lockHoldersPidIsShownOnlyIfItIsInTheSameContainer() {
        LockHolder self = new LockHolder("1", "pod-a");
        long here = ProcessHandle.current().pid();
        assertEquals(
                "a process on another machine or in another container, 'pod-b'",
                LockHolder.parse("1 pod-b").describeFor(self));
        assertEquals(
                "a process in another container", LockHolder.parse("1 pod-a").describeFor(self));
        assertEquals("a process in another container", LockHolder.parse("1").describeFor(self));
        assertEquals(
                "another process (pid " + here + ")",
                LockHolder.parse(here + " pod-a").describeFor(self));
        assertEquals("another process", LockHolder.parse("").describeFor(self));
        assertEquals(LockHolder.self(), LockHolder.parse(LockHolder.self().text()));
    }

    /** Lets another process try to take a node's exclusive lock; returns 1 if it succeeds, else 0. */
    private int tryLock() throws IOException {
        Path source = folder.resolveSibling(folder.getFileName() + "-Other.java");
        Files.writeString(source, """
                import java.nio.channels.FileChannel;
                import java.nio.file.Path;
                import java.nio.file.StandardOpenOption;

                class Other {
                    public static void main(String[] args) throws Exception {
                        System.out.println(FileChannel.open(Path.of(args[0]), StandardOpenOption.WRITE).tryLock() == null ? 0 : 1);
                    }
                }
                """);
        Process other = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        source.toString(),
                        folder.resolve(DirectoryLock.FILE).toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader out = other.inputReader(StandardCharsets.UTF_8)) {
            return Integer.parseInt(out.readLine());
        } finally {
            Files.delete(source);
        }
    }
}
