package dev.huck.log.lmdb;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A folder within a log's directory in which a file is prepared before it is moved into place. Leftovers of a crashed
 * process are deleted.
 */
final class StagingDirectory {
    private StagingDirectory() {}

    /** Creates an empty folder, deleting any previous folder of that name. */
    static void createEmpty(Path folder) throws IOException {
        delete(folder);
        Files.createDirectory(folder);
    }

    /** Deletes the folder and its contents if it exists. */
    static void delete(Path folder) throws IOException {
        if (Files.isDirectory(folder)) {
            try (DirectoryStream<Path> paths = Files.newDirectoryStream(folder)) {
                for (Path path : paths) {
                    delete(path);
                }
            }
        }
        Files.deleteIfExists(folder);
    }
}
