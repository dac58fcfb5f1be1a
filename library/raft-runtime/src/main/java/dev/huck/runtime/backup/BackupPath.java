package dev.huck.runtime.backup;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.spi.BackupStore;
import dev.huck.raft.api.spi.BackupStore.Item;
import dev.huck.runtime.disk.ContentFile;
import dev.huck.runtime.disk.FileSystemDisk;
import dev.huck.runtime.disk.ReadOnlyDisk;
import dev.huck.runtime.env.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A file or folder of backups: a local path, or a key in a {@link BackupStore}. A store can't append or rename, and may charge for
 * each request. Immutable.
 */
public final class BackupPath implements Comparable<BackupPath> {
    private static final Path TOP = Path.of("/");

    /** Null for a local path. */
    private final @Nullable BackupStore store;

    private final String bucketUrl;

    /** In a store, the key after a slash. */
    private final Path path;

    /** What a listing has told about the object, which saves a request. */
    private final @Nullable Item listed;

    private BackupPath(@Nullable BackupStore store, String bucketUrl, Path path, @Nullable Item listed) {
        this.store = store;
        this.bucketUrl = bucketUrl;
        this.path = path;
        this.listed = listed;
    }

    /** @param path a local path, or a name from {@link BackupStore#path} */
    public static BackupPath of(Path path) {
        return BackupStore.locate(path)
                .map(at -> new BackupPath(at.store(), at.bucketUrl(), TOP.resolve(at.key()), null))
                .orElseGet(() -> new BackupPath(null, "", path, null));
    }

    /** The inverse of {@link #toString}. */
    public static BackupPath parse(String location) {
        return of(BackupStore.path(location));
    }

    public boolean isInStore() {
        return store != null;
    }

    /** Returns the path, which must not be in a store. */
    public Path local() {
        if (store != null) {
            throw new IllegalStateException(this + " is not a local path");
        }
        return path;
    }

    BackupStore store() {
        return Objects.requireNonNull(store);
    }

    String key() {
        return path.toString().substring(1);
    }

    private BackupPath with(Path other) {
        return new BackupPath(store, bucketUrl, other, null);
    }

    BackupPath resolve(String name) {
        return with(path.resolve(name));
    }

    public BackupPath resolveSibling(String name) {
        return with(path.resolveSibling(name));
    }

    /** Returns the absolute path, without {@code ..}. */
    BackupPath absolute() {
        return with(path.toAbsolutePath().normalize());
    }

    /** Returns the absolute path of the folder above; the top is its own parent. */
    public BackupPath parent() {
        return absolute().resolve("..").absolute();
    }

    public String name() {
        return String.valueOf(path.getFileName());
    }

    /** Returns the names below the top. */
    List<String> names() {
        List<String> names = new ArrayList<>();
        path.forEach(name -> names.add(name.toString()));
        return names;
    }

    // ---- reading

    /** Asks the store. Fails if it can't be asked, so that nobody takes the object for absent. */
    private Optional<Item> find() {
        try {
            return key().isEmpty() ? Optional.of(Item.folder("")) : store().find(key());
        } catch (IOException e) {
            throw new HuckException.StartFailed("ERR " + e.getMessage(), e);
        }
    }

    private Optional<Item> item() {
        return listed == null ? find() : Optional.of(listed);
    }

    private Item existingItem() throws NoSuchFileException {
        return item().orElseThrow(() -> new NoSuchFileException(toString()));
    }

    boolean exists() {
        return store == null ? Files.exists(path) : find().isPresent();
    }

    public boolean notExists() {
        return store == null ? Files.notExists(path) : find().isEmpty();
    }

    public boolean isDirectory() {
        return store == null
                ? Files.isDirectory(path)
                : item().filter(Item::isFolder).isPresent();
    }

    public boolean isRegularFile() {
        return store == null
                ? Files.isRegularFile(path)
                : item().filter(item -> !item.isFolder()).isPresent();
    }

    long size() throws IOException {
        return store == null ? Files.size(path) : existingItem().size();
    }

    Instant modified() throws IOException {
        return store == null
                ? Files.getLastModifiedTime(path).toInstant()
                : existingItem().modified();
    }

    /** Returns all files and folders within this folder, sorted. */
    public List<BackupPath> list() throws IOException {
        return store == null
                ? ArchiveFiles.sorted(path).stream().map(this::with).toList()
                : store.list(key()).stream().map(this::child).sorted().toList();
    }

    private BackupPath child(Item item) {
        return new BackupPath(store, bucketUrl, path.resolve(item.name()), item);
    }

    /**
     * Passes the files of this folder on, in the order of their names, while the visitor returns true. A store is asked for no more than that.
     *
     * @param after only files with a greater name are listed; empty for all
     */
    void visit(String after, BiPredicate<String, BackupPath> visitor) throws IOException {
        if (store != null) {
            store.list(key(), after, item -> visitor.test(item.name(), child(item)));
            return;
        }
        for (BackupPath file : list()) {
            if (file.name().compareTo(after) > 0 && !visitor.test(file.name(), file)) {
                return;
            }
        }
    }

    /** Returns the files whose names begin with a prefix and are longer. */
    List<BackupPath> withPrefix(String prefix) throws IOException {
        List<BackupPath> files = new ArrayList<>();
        visit(prefix, (name, file) -> name.startsWith(prefix) && files.add(file));
        return files;
    }

    /** Opens the file for reading. */
    Disk.File open() throws IOException {
        return store == null ? ReadOnlyDisk.openFile(path) : ContentFile.of(newByteChannel());
    }

    SeekableByteChannel newByteChannel() throws IOException {
        return store == null ? Files.newByteChannel(path) : new StoreChannel(this);
    }

    InputStream newInputStream() throws IOException {
        return Channels.newInputStream(newByteChannel());
    }

    public byte[] readAllBytes() throws IOException {
        try (InputStream in = newInputStream()) {
            return in.readAllBytes();
        }
    }

    /** Returns the content of a small file; empty if there is no such file. */
    String readText() throws IOException {
        try {
            return new String(readAllBytes(), StandardCharsets.UTF_8);
        } catch (NoSuchFileException e) {
            return "";
        }
    }

    // ---- changing

    /** Creates this folder and its parents. */
    void createFolders() throws IOException {
        if (store == null) {
            ArchiveFiles.createFolders(path);
        }
    }

    /** Replaces the content of a small file durably. A reader may see a part of it. */
    public void write(byte[] bytes) throws IOException {
        if (store == null) {
            ArchiveFiles.write(path, bytes);
        } else {
            store.write(key(), bytes.length, (at, length) -> Arrays.copyOfRange(bytes, (int) at, (int) at + length));
        }
    }

    void writeText(String text) throws IOException {
        write(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Deletes a file or an empty folder. */
    public void deleteIfExists() throws IOException {
        if (store == null) {
            Files.deleteIfExists(path);
        } else {
            store.delete(key());
        }
    }

    /** Deletes a folder with all its content. */
    void deleteAll() throws IOException {
        if (store == null) {
            FileSystemDisk.deleteAll(path);
            return;
        }
        if (isDirectory()) {
            for (BackupPath child : list()) {
                child.deleteAll();
            }
        }
        deleteIfExists();
    }

    @Override
    public int compareTo(BackupPath other) {
        return toString().compareTo(other.toString());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof BackupPath that && bucketUrl.equals(that.bucketUrl) && path.equals(that.path);
    }

    @Override
    public int hashCode() {
        return path.hashCode();
    }

    /** Returns the local path, or the URL. */
    @Override
    public String toString() {
        return bucketUrl + path;
    }
}
