package dev.huck.raft.core.offline;

import dev.huck.runtime.disk.FileSystemDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A temporary folder, readable by its owner only; deleted when closed and when the process is terminated. */
final class TemporaryFolder implements AutoCloseable {
    private final Path folder;
    private final Thread shutdownHook;

    TemporaryFolder() throws IOException {
        folder = Files.createTempDirectory("huck-log-").toRealPath();
        shutdownHook = new Thread(this::delete, "huck-log-scratch");
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    Path folder() {
        return folder;
    }

    /**
     * Copies the content of another folder into this temporary folder.
     *
     * @return the number of bytes copied
     * @throws IOException if it can't be read, or there is no space; the message says what to do
     */
    long copy(Path from) throws IOException {
        long bytes = 0;
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path target = folder.resolve(from.relativize(file).toString());
                if (Files.isDirectory(file)) {
                    Files.createDirectories(target);
                } else {
                    checkSpace(Files.size(file));
                    Files.copy(file, target);
                    bytes += Files.size(target);
                }
            }
        }
        return bytes;
    }

    private void checkSpace(long bytes) throws IOException {
        long free = Files.getFileStore(folder).getUsableSpace();
        if (free < bytes) {
            throw new IOException(
                    "reading the log needs a temporary copy, for which " + folder.getParent() + " has no space: "
                            + bytes + " bytes are needed, and " + free + " are free. Set TMPDIR to another folder");
        }
    }

    private void delete() {
        try {
            FileSystemDisk.deleteAll(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException e) {
            return; // The process is ending, and the shutdown hook deletes the folder.
        }
        delete();
    }
}
