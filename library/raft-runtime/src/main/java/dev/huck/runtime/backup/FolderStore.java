package dev.huck.runtime.backup;

import dev.huck.raft.api.spi.BackupStore;
import dev.huck.raft.api.spi.BackupStoreProvider;
import dev.huck.runtime.disk.ContentFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/** The local file system as a {@link BackupStore}, for URLs such as {@code file:///backups}. */
public final class FolderStore implements BackupStore, BackupStoreProvider {
    private static final int CHUNK_BYTES = 1 << 20;
    private static final long SYNC_INTERVAL_BYTES = 8 << 20;

    /** For {@link java.util.ServiceLoader}. */
    public FolderStore() {}

    @Override
    public String scheme() {
        return "file";
    }

    @Override
    public BackupStore open(String bucket) {
        if (!bucket.isEmpty()) {
            throw new IllegalArgumentException("a file URL has three slashes, as in file:///backups");
        }
        return this;
    }

    private static Path fileOf(String key) {
        return Path.of("/", key);
    }

    @Override
    public List<Item> list(String folder) throws IOException {
        List<Item> items = new ArrayList<>();
        for (Path file : Files.notExists(fileOf(folder)) ? List.<Path>of() : ArchiveFiles.sorted(fileOf(folder))) {
            find(file.toString()).ifPresent(items::add);
        }
        return items;
    }

    @Override
    public Optional<Item> find(String key) throws IOException {
        try {
            BasicFileAttributes file = Files.readAttributes(fileOf(key), BasicFileAttributes.class);
            return Optional.of(new Item(
                    String.valueOf(fileOf(key).getFileName()),
                    file.isDirectory(),
                    file.size(),
                    file.lastModifiedTime().toInstant()));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    @Override
    public Range read(String key, long offset, int length) throws IOException {
        try (SeekableByteChannel channel = Files.newByteChannel(fileOf(key))) {
            return new Range(Channels.newInputStream(channel.position(offset)).readNBytes(length), channel.size());
        }
    }

    @Override
    public boolean write(String key, long size, Content content) throws IOException {
        Path folder = Objects.requireNonNull(fileOf(key).getParent());
        ArchiveFiles.createFolders(folder);
        Path temporary = BackupRetention.temporaryFile(
                        BackupPath.of(folder), ThreadLocalRandom.current().nextLong())
                .local();
        try {
            copy(new ContentFile(size, content), temporary);
            rename(temporary, fileOf(key));
            return true;
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    /** Writes a file's content durably. */
    static void copy(ContentFile source, Path target) throws IOException {
        try (FileChannel channel = ArchiveFiles.create(target)) {
            OutputStream out = Channels.newOutputStream(channel);
            for (long at = 0; at < source.length(); at += CHUNK_BYTES) {
                out.write(source.content().read(at, (int) Math.min(CHUNK_BYTES, source.length() - at)));
                if (isSyncDue(at, CHUNK_BYTES)) {
                    channel.force(false);
                }
            }
            channel.force(true);
        }
    }

    /** Whether to sync after a chunk of a large file. A sync of the log would wait for all that was written to its disk before. */
    static boolean isSyncDue(long offset, long chunkBytes) {
        return (offset + chunkBytes) / SYNC_INTERVAL_BYTES > offset / SYNC_INTERVAL_BYTES;
    }

    /** Renames a file atomically and durably. */
    static void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        ArchiveFiles.syncParent(to);
    }

    @Override
    public void delete(String key) throws IOException {
        Files.deleteIfExists(fileOf(key));
    }
}
