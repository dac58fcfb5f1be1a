package dev.huck.bench.baseline;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** A temporary folder for a benchmark's files, which starts empty and is deleted on close. */
public final class ScratchFolder implements AutoCloseable {
    private final Path folder;

    /**
     * Creates the folder, and deletes any files that an earlier run has left in it.
     *
     * @param folder a path used for nothing else, because its contents are deleted
     */
    public ScratchFolder(Path folder) throws IOException {
        this.folder = folder;
        close();
        Files.createDirectories(folder);
    }

    /** The folder's path. */
    public Path folder() {
        return folder;
    }

    @Override
    public void close() throws IOException {
        if (Files.exists(folder)) {
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
