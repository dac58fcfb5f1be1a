package dev.huck.runtime.disk;

import dev.huck.runtime.env.Disk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** Read-only access to a node's directory: opens no file for writing, and refuses every change. */
public final class ReadOnlyDisk implements Disk {
    private final Path directory;

    public ReadOnlyDisk(Path directory) {
        this.directory = directory;
    }

    @Override
    public List<String> list(String folder) throws IOException {
        return FileSystemDisk.list(directory.resolve(folder), folder);
    }

    @Override
    public Disk.File open(String name) throws IOException {
        return openFile(directory.resolve(name));
    }

    /** Opens a file at any path for reading. */
    public static Disk.File openFile(Path path) throws IOException {
        return new FileSystemDisk.ChannelFile(path, FileChannel.open(path, StandardOpenOption.READ), () -> false);
    }

    @Override
    public void rename(String from, String to) {
        throw refused();
    }

    @Override
    public void delete(String name) {
        throw refused();
    }

    @Override
    public void forceFolder(String folder) {
        throw refused();
    }

    private static UnsupportedOperationException refused() {
        return new UnsupportedOperationException("this directory is opened read-only");
    }
}
