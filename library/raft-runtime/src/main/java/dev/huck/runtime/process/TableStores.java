package dev.huck.runtime.process;

import dev.huck.raft.api.HuckException.StartFailed;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.Providers;
import dev.huck.raft.api.spi.TableStore;
import dev.huck.raft.api.spi.TableStoreProvider;
import dev.huck.runtime.disk.FileSystemDisk;
import dev.huck.runtime.env.TableStoreFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The table stores of one node, which share their memory. A replica's store is the folder {@code state.tables-NAME} in its directory, so the
 * directory tells where its tables are, whichever jars are on the path. Thread-safe.
 */
public final class TableStores implements AutoCloseable {
    private static final String HEAP = "heap";
    private static final String PREFIX = FileSystemDisk.STATE_FOLDER + ".tables-";
    private static final String DELETED = FileSystemDisk.STATE_FOLDER + ".tables.deleted";
    private static final String DAMAGED_MARKER = "HUCK-DAMAGED";

    /** Commands wait while a commit writes the changes, and this many take about a tenth of a second. */
    private static final long MAX_CHANGED_BYTES = 8 << 20;

    private static final long MIN_CHANGED_BYTES = 64 << 10;
    private static final int CHANGES_HEAP_DIVISOR = 16;

    private final Options options;
    private final AtomicInteger openStores = new AtomicInteger();
    private TableStore.@Nullable Factory factory;
    private @Nullable String factoryName;
    private long reservedHeapBytes;

    TableStores(Options options) {
        this.options = options;
    }

    /** Returns the store on disk that a node's options name, or else the one that its directory has; empty for the heap. */
    public static Optional<String> chosenBy(Options options) throws IOException {
        Optional<String> named = options.tableStore();
        return named.isPresent() ? named.filter(name -> !name.equals(HEAP)) : storeIn(options.directory());
    }

    private static Optional<String> storeIn(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return Optional.empty();
        }
        List<String> names;
        try (Stream<Path> list = Files.list(directory)) {
            names = list.map(path -> path.getFileName().toString())
                    .filter(name -> name.matches(Pattern.quote(PREFIX) + "[a-z0-9]+"))
                    .map(name -> name.substring(PREFIX.length()))
                    .sorted()
                    .toList();
        }
        if (names.size() > 1) {
            throw new StartFailed(
                    "ERR " + directory + " has the folders of several table stores, " + names
                            + "; move all but the right one elsewhere",
                    null);
        }
        return names.stream().findFirst();
    }

    /** Returns the folder of a replica; null if its tables neither are nor belong on disk. */
    @Nullable
    TableStoreFolder folderIn(FileSystemDisk disk, Path directory) throws IOException {
        disk.deleteFolder(DELETED);
        Optional<String> existing = storeIn(directory);
        Optional<String> chosen = options.tableStore().isEmpty() && existing.isPresent() ? existing : chosenBy(options);
        String name = existing.or(() -> chosen).orElse(null);
        if (name == null) {
            return null;
        }
        existing.ifPresent(store -> provider(store, ", which has this node's tables"));
        chosen.ifPresent(store -> provider(store, ""));
        if (chosen.isPresent() && !chosen.get().equals(name)) {
            throw new StartFailed(
                    "ERR the tables in " + directory + " are in the store '" + name + "', and not in '" + chosen.get()
                            + "': move them to the heap first, or let this node join again with an empty directory and --readmit",
                    null);
        }
        return new Folder(disk, directory, name, chosen.isPresent());
    }

    /** @param role follows the name in the error */
    private static TableStoreProvider provider(String name, String role) {
        List<TableStoreProvider> all = Providers.all(TableStoreProvider.class);
        return all.stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new StartFailed(
                        "ERR no table store '" + name + "'" + role
                                + ": available are "
                                + Stream.concat(Stream.of(HEAP), all.stream().map(TableStoreProvider::name))
                                        .toList()
                                + Providers.missingArtifactHint(TableStoreProvider.class, name),
                        null));
    }

    private synchronized TableStore.Factory factory(String name) throws IOException {
        if (factory == null) {
            try {
                factory = provider(name, "").newFactory(options.tableStoreMemoryBytes());
            } catch (LinkageError e) {
                throw new StartFailed(
                        "ERR the table store '" + name + "' can't be loaded (" + e
                                + "): put its dependencies on the path too",
                        e);
            }
            factoryName = name;
        } else if (!name.equals(factoryName)) {
            throw new IOException("the other groups of this node use the table store '" + factoryName + "'");
        }
        return factory;
    }

    /** The tables need a heap of twice their size. */
    private synchronized boolean reserve(long bytes) {
        boolean fits = reservedHeapBytes + bytes <= Runtime.getRuntime().maxMemory() / 2;
        reservedHeapBytes += fits ? bytes : 0;
        return fits;
    }

    @Override
    public synchronized void close() {
        if (factory != null) {
            factory.close();
            factory = null;
        }
    }

    private final class Folder implements TableStoreFolder {
        private final long nodeChangedBytes = Runtime.getRuntime().maxMemory() / CHANGES_HEAP_DIVISOR;
        private final FileSystemDisk disk;
        private final Path path;
        private final String store;
        private final boolean isChosen;

        Folder(FileSystemDisk disk, Path directory, String store, boolean isChosen) {
            this.disk = disk;
            this.store = store;
            this.isChosen = isChosen;
            path = directory.resolve(PREFIX + store);
        }

        @Override
        public Path path() {
            return path;
        }

        @Override
        public boolean exists() {
            return Files.exists(path);
        }

        @Override
        public boolean isChosen() {
            return isChosen;
        }

        @Override
        public TableStore open() throws IOException {
            TableStore opened = factory(store).open(disk.createFolder(PREFIX + store));
            openStores.incrementAndGet();
            return opened;
        }

        @Override
        public void onClosed() {
            openStores.decrementAndGet();
        }

        @Override
        public long maxChangedBytes() {
            long share = nodeChangedBytes / Math.max(1, openStores.get());
            return Math.max(MIN_CHANGED_BYTES, Math.min(share, MAX_CHANGED_BYTES));
        }

        @Override
        public boolean reserveHeap(long bytes) {
            return reserve(bytes);
        }

        /** If a crash loses the marker, the node finds the damage again. */
        @Override
        public void markDamaged() throws IOException {
            Files.write(path.resolve(DAMAGED_MARKER), new byte[0]);
        }

        @Override
        public boolean isMarkedDamaged() {
            return Files.exists(path.resolve(DAMAGED_MARKER));
        }

        @Override
        public Path setAside() throws IOException {
            Files.deleteIfExists(path.resolve(DAMAGED_MARKER));
            disk.renameFolder(PREFIX + store, PREFIX + store + ".bad");
            return path.resolveSibling(PREFIX + store + ".bad");
        }

        @Override
        public void delete() throws IOException {
            disk.renameFolder(PREFIX + store, DELETED);
            disk.deleteFolder(DELETED);
        }
    }
}
