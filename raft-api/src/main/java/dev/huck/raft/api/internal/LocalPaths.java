package dev.huck.raft.api.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Tells a local path from a text that only looks like one. */
public final class LocalPaths {
    private LocalPaths() {}

    /**
     * Whether a path names a file, or a folder that is not empty.
     *
     * @param path as the user wrote it
     * @return false also for a text that is no path
     */
    public static boolean hasData(String path) {
        try (Stream<Path> files = Files.list(Path.of(path))) {
            return files.findAny().isPresent();
        } catch (InvalidPathException e) {
            return false;
        } catch (IOException e) {
            return Files.exists(Path.of(path));
        }
    }
}
