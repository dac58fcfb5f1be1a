package dev.huck.runtime.disk;

import dev.huck.runtime.logging.EngineLogger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;

/** Makes a node's directory private to its owner, even if the directory or its files already existed with wider permissions. */
final class PrivateDirectory {
    private static final Logger LOG = EngineLogger.of(PrivateDirectory.class);
    private static final Set<PosixFilePermission> OF_OWNER = PosixFilePermissions.fromString("rwx------");

    private PrivateDirectory() {}

    /**
     * Restricts the directory, and also the node's files and folders in it, because the directory may belong to another user, as a
     * mounted volume does. A restricted folder hides everything below it.
     *
     * @param isNodeFile tells by its name whether a file or folder is the node's
     */
    static void restrict(Path directory, Predicate<String> isNodeFile) throws IOException {
        if (!directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            return;
        }
        try {
            // Other programs depend on a directory in which everybody may write, such as /tmp.
            if (!Files.getPosixFilePermissions(directory).contains(PosixFilePermission.OTHERS_WRITE)) {
                keepOwnersRights(directory);
            }
        } catch (IOException e) {
            LOG.debug("the mode of {} stays as it is", directory, e);
        }
        try (Stream<Path> entries = Files.list(directory)) {
            entries.filter(entry -> isNodeFile.test(entry.getFileName().toString()))
                    .forEach(PrivateDirectory::restrictEntry);
        }
    }

    private static void restrictEntry(Path entry) {
        try {
            keepOwnersRights(entry);
        } catch (IOException e) {
            LOG.warn("other users of this host may be able to read {}: change its owner or its mode", entry);
            LOG.debug("cause:", e);
        }
    }

    private static void keepOwnersRights(Path path) throws IOException {
        Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(path);
        if (permissions.retainAll(OF_OWNER)) {
            Files.setPosixFilePermissions(path, permissions);
        }
    }
}
