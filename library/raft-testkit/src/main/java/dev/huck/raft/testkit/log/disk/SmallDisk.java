package dev.huck.raft.testkit.log.disk;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** A small file system for tests with a full disk. It is a tmpfs, so it needs Linux and root. */
public final class SmallDisk implements AutoCloseable {
    private final Path directory;

    private SmallDisk(Path directory) {
        this.directory = directory;
    }

    /**
     * Mounts the file system. If that is not possible, the test is skipped.
     *
     * @param directory the mount point
     * @param size the size for {@code mount}, such as {@code 16m}
     * @return the disk
     */
    public static SmallDisk mount(Path directory, String size) {
        assumeTrue(
                run("mount", "-t", "tmpfs", "-o", "size=" + size, "huck-test", directory.toString()),
                "a tmpfs can't be mounted here");
        return new SmallDisk(directory);
    }

    /**
     * Resizes the file system.
     *
     * @param size the size, as for {@link #mount}
     */
    public void resize(String size) {
        must("mount", "-o", "remount,size=" + size, directory.toString());
    }

    /** Unmounts the file system as soon as none of its files is open or mapped. */
    @Override
    public void close() {
        must("umount", "-l", directory.toString());
    }

    private static void must(String... command) {
        if (!run(command)) {
            throw new AssertionError(String.join(" ", command) + " failed");
        }
    }

    private static boolean run(String... command) {
        try {
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return process.waitFor(10, TimeUnit.SECONDS) && process.exitValue() == 0;
        } catch (IOException e) {
            return false; // no such command
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
