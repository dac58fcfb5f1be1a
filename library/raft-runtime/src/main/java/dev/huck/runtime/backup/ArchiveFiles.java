package dev.huck.runtime.backup;

import dev.huck.runtime.disk.FileSystemDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Creates the local files and folders of an archive, accessible to their owner only where the file system supports that. */
final class ArchiveFiles {
    private ArchiveFiles() {}

    /** Returns all files and folders within a folder. */
    static List<Path> sorted(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList();
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Creates a folder and its parents. */
    static void createFolders(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            Files.createDirectories(folder, FileSystemDisk.ownerOnly(folder, "rwx------"));
            syncParent(folder);
        }
    }

    /** Opens an empty file for writing, and replaces any earlier content. */
    static FileChannel create(Path file) throws IOException {
        return FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE),
                FileSystemDisk.ownerOnly(file, "rw-------"));
    }

    /** Replaces the content of a small file durably. A reader may see a part of it. */
    static void write(Path file, byte[] bytes) throws IOException {
        boolean isNew = Files.notExists(file);
        try (FileChannel channel = create(file)) {
            Channels.newOutputStream(channel).write(bytes);
            channel.force(false);
        }
        if (isNew) {
            syncParent(file);
        }
    }

    /** Makes the name of a file or folder durable. */
    static void syncParent(Path file) throws IOException {
        if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            try (FileChannel folder = FileChannel.open(file.resolveSibling("."), StandardOpenOption.READ)) {
                folder.force(true);
            }
        }
    }
}
