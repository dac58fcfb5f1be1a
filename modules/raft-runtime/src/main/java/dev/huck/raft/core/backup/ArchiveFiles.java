package dev.huck.raft.core.backup;

import dev.huck.raft.api.internal.StorePath;
import dev.huck.raft.core.platform.jvm.FileSystemDisk;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/** Creates the files and folders of an archive, accessible to their owner only where the file system supports that. */
final class ArchiveFiles {
    private ArchiveFiles() {}

    /** Whether a path is in a backup store, which can't append or rename, and may charge for each request. */
    static boolean isInStore(Path path) {
        return path instanceof StorePath;
    }

    /** Creates a folder and its parents. */
    static void createFolders(Path folder) throws IOException {
        if (!isInStore(folder) && !Files.isDirectory(folder)) {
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
        if (isInStore(file)) {
            Files.write(file, bytes);
            return;
        }
        boolean isNew = Files.notExists(file);
        try (FileChannel channel = create(file)) {
            Channels.newOutputStream(channel).write(bytes);
            channel.force(false);
        }
        if (isNew) {
            syncParent(file);
        }
    }

    static void writeText(Path file, String text) throws IOException {
        write(file, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the content of a small file; empty if there is no such file. */
    static String readText(Path file) throws IOException {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (NoSuchFileException e) {
            return "";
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
