package dev.huck.runtime.backup;

import dev.huck.raft.api.internal.StorePath;
import dev.huck.runtime.disk.FileSystemDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** Creates the files and folders of an archive, accessible to their owner only where the file system supports that. */
final class ArchiveFiles {
    private ArchiveFiles() {}

    /** Whether a path is in a backup store, which can't append or rename, and may charge for each request. */
    static boolean isInStore(Path path) {
        return path instanceof StorePath;
    }

    /**
     * Passes the files of a folder on, in the order of their names, while the visitor returns true. A store is asked for no more than that.
     *
     * @param after only files with a greater name are listed; empty for all
     */
    static void visit(Path folder, String after, BiPredicate<String, Path> visitor) throws IOException {
        if (folder instanceof StorePath objects) {
            objects.store().list(objects.key(), after, item -> visitor.test(item.name(), objects.child(item)));
            return;
        }
        for (Path file : sorted(folder)) {
            String name = String.valueOf(file.getFileName());
            if (name.compareTo(after) > 0 && !visitor.test(name, file)) {
                return;
            }
        }
    }

    /** Returns the files whose names begin with a prefix and are longer. */
    static List<Path> withPrefix(Path folder, String prefix) throws IOException {
        List<Path> files = new ArrayList<>();
        visit(folder, prefix, (name, file) -> name.startsWith(prefix) && files.add(file));
        return files;
    }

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
