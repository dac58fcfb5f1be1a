package dev.huck.raft.api.spi;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Keeps backups as objects, which are written whole, and are never appended to or renamed. A key consists of names with slashes between
 * them. A folder exists as long as a key begins with it.
 *
 * <p><b>Durability:</b> a write is durable on return. <b>Ordering:</b> reads and listings show every completed write.
 * <b>Threading:</b> thread-safe; a call may block, but must time out. <b>On failure:</b> an {@link IOException} whose message has no
 * secret. A store that can't be asked must never report an object as absent.
 */
public interface BackupStore {

    /**
     * Returns a path for the options and methods that name backups. For a URL, the path is only a name, which {@link #locate}
     * understands. Makes no request.
     *
     * @param location a local path, or a URL such as {@code s3://bucket/prefix}
     * @throws IllegalArgumentException if the URL is malformed, or no {@link BackupStoreProvider} has its scheme
     */
    static Path path(String location) {
        return BackupUrls.toPath(location);
    }

    /**
     * Returns the place in a store that a {@link #path} names. Makes no request.
     *
     * @return empty for a local path
     * @throws IllegalArgumentException if the URL is malformed
     */
    static Optional<Location> locate(Path path) {
        return BackupUrls.locate(path);
    }

    /**
     * An object or a folder in a store.
     *
     * @param bucketUrl the store's URL, such as {@code s3://bucket}
     * @param key empty for the top
     */
    record Location(String bucketUrl, BackupStore store, String key) {
        @Override
        public String toString() {
            return bucketUrl + "/" + key;
        }
    }

    /**
     * An object or a folder.
     *
     * @param name the last name of its key
     * @param modified only compared for equality
     */
    record Item(String name, boolean isFolder, long size, Instant modified) {
        /** Describes a folder. */
        public static Item folder(String name) {
            return new Item(name, true, 0, Instant.EPOCH);
        }
    }

    /** Some bytes of an object, and the size of the whole object. */
    record Range(byte[] bytes, long objectSize) {}

    /** The bytes to write. They may exceed the heap, and can be read repeatedly. */
    @FunctionalInterface
    interface Content {
        /** Returns exactly {@code length} bytes; ask for at most 1 MiB. */
        byte[] read(long offset, int length) throws IOException;
    }

    /**
     * Lists the objects and folders directly within a folder, in any order; none if there is no such folder.
     *
     * @param folder a key without a final slash; empty for the top
     */
    List<Item> list(String folder) throws IOException;

    /**
     * Passes the objects directly within a folder on, in the order of their names. A folder may have a million objects, so a store that
     * lists in pages should fetch only those that are needed.
     *
     * @param after only objects with a greater name are listed; empty for all
     * @param visitor returns whether further objects are wanted
     */
    default void list(String folder, String after, Predicate<Item> visitor) throws IOException {
        List<Item> sorted = list(folder).stream()
                .filter(item -> !item.isFolder() && item.name().compareTo(after) > 0)
                .sorted(Comparator.comparing(Item::name))
                .toList();
        for (Item item : sorted) {
            if (!visitor.test(item)) {
                return;
            }
        }
    }

    /** Describes the object or the folder with a key, which is not empty. */
    Optional<Item> find(String key) throws IOException;

    /**
     * Reads {@code length} bytes, or fewer at the object's end.
     *
     * @throws java.nio.file.NoSuchFileException if there is no such object
     */
    Range read(String key, long offset, int length) throws IOException;

    /**
     * Creates or replaces an object atomically: no reader ever sees a part of it, even after a failure.
     *
     * @return whether the object can safely be replaced; false after a retry, as the first attempt may yet arrive and undo that
     */
    boolean write(String key, long size, Content content) throws IOException;

    /** Deletes an object, if it exists. */
    void delete(String key) throws IOException;
}
