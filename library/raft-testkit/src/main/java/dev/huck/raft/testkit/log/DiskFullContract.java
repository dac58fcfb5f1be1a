package dev.huck.raft.testkit.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.testkit.log.disk.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Optional tests of a log store on a real file system of 16 MB that fills up. They need Linux and root, and are skipped
 * elsewhere. They are not part of {@link LogStoreContract}.
 */
public abstract class DiskFullContract {
    private @Nullable SmallDisk disk;
    private @Nullable Path mountPoint;

    /** For subclasses, which JUnit instantiates once for each test. */
    protected DiskFullContract() {}

    /**
     * Opens or creates the store under test.
     *
     * @param directory the log's directory
     * @return the open store
     * @throws IOException if the store can't be opened
     */
    protected abstract LogStore open(Path directory) throws IOException;

    /**
     * Returns an amount of free space with which the store must refuse to create a log.
     *
     * @return the number of bytes; 0 by default
     */
    protected int insufficientBytes() {
        return 0;
    }

    /**
     * Returns the log's directory on the small file system.
     *
     * @return a directory that does not exist when a test starts
     */
    protected final Path directory() {
        return Objects.requireNonNull(mountPoint).resolve("log");
    }

    /**
     * Writes a file that occupies the free space of the file system.
     *
     * @param bytesLeft how many bytes stay free
     * @return the file; deleting it frees the space
     * @throws IOException if the file can't be written
     */
    protected final Path fillDisk(int bytesLeft) throws IOException {
        long free = Files.getFileStore(Objects.requireNonNull(mountPoint)).getUsableSpace();
        return Files.write(directory().resolveSibling("filler"), new byte[(int) free - bytesLeft]);
    }

    /**
     * Appends entries until the store fails.
     *
     * @param store an open store on the small file system
     * @return the exception that the store threw
     */
    protected static IOException appendUntilFailure(LogStore store) {
        return assertThrows(IOException.class, () -> {
            while (true) {
                appendEntry(store);
            }
        });
    }

    private static void appendEntry(LogStore store) throws IOException {
        store.append(List.of(new LogEntry(store.last().index() + 1, 1, new byte[10_000])));
    }

    @BeforeEach
    final void mountDisk(@TempDir Path folder) {
        mountPoint = folder;
        disk = SmallDisk.mount(folder, "16m");
    }

    @AfterEach
    final void unmountDisk() {
        if (disk != null) {
            disk.close();
        }
    }

    @Test
    final void fullDiskFailsTheStorePermanentlyWithAClearErrorAndLosesNoEntry() throws IOException {
        long written;
        try (LogStore store = open(directory())) {
            String full = String.valueOf(appendUntilFailure(store).getMessage());
            assertTrue(full.startsWith("disk full: writing " + directory()), full);
            written = store.last().index();
            assertTrue(written > 1_000, written + " entries");

            Objects.requireNonNull(disk).resize("64m");
            String later = String.valueOf(appendUntilFailure(store).getMessage());
            assertTrue(later.contains(full), later);
            assertEquals(written, store.read(1, entry -> true));
        }
        try (LogStore store = open(directory())) {
            assertEquals(written, store.last().index());
            assertEquals(written, store.read(1, entry -> true));
            appendEntry(store);
            store.sync();
        }
    }

    @Test
    final void creatingALogFailsOnAFullDiskAndSucceedsOnceSpaceIsFreed() throws IOException {
        Path filler = fillDisk(insufficientBytes());
        assertThrows(IOException.class, () -> open(directory()));

        Files.delete(filler);
        try (LogStore store = open(directory())) {
            appendEntry(store);
        }
    }
}
