package dev.huck.tables.rocksdb;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads RocksDB's native library. RocksDB's own loader leaves a copy in the temporary folder whenever the process is killed. This one
 * deletes its copy as soon as it is loaded.
 */
final class RocksLibraryLoader {
    private static final Logger LOG = LoggerFactory.getLogger(RocksLibraryLoader.class);

    private RocksLibraryLoader() {}

    /** Loads the library from a store's folder or, if that is full or mounted {@code noexec}, from the temporary folder. */
    static synchronized void load(Path folder) throws IOException {
        if (RocksDB.rocksdbVersion() != null) {
            return;
        }
        try {
            loadFrom(Files.createDirectories(folder.resolve("native")));
        } catch (IOException | UnsatisfiedLinkError first) {
            try {
                loadFrom(Files.createTempDirectory("huck-rocksdb"));
            } catch (IOException | UnsatisfiedLinkError second) {
                throw new IOException(
                        "RocksDB's native library can't be loaded from " + folder + " (" + first.getMessage()
                                + ") or from the temporary folder (" + second.getMessage()
                                + "). If both are full or mounted noexec, name another folder with -Djava.io.tmpdir=DIR",
                        second);
            }
        }
    }

    private static void loadFrom(Path directory) throws IOException {
        // RocksDB looks for a file of this name, which differs from the name in its jar.
        Path file = directory.resolve(Environment.getJniLibraryFileName("rocksdbjni"));
        String resource = Environment.getJniLibraryFileName("rocksdb");
        try (InputStream in = RocksDB.class.getResourceAsStream("/" + resource)) {
            if (in == null) {
                throw new IOException("the jar rocksdbjni has no " + resource);
            }
            Files.copy(in, file, StandardCopyOption.REPLACE_EXISTING);
            RocksDB.loadLibrary(List.of(directory.toAbsolutePath().toString()));
        } finally {
            try {
                Files.deleteIfExists(file);
                Files.delete(directory);
            } catch (IOException e) {
                // Windows can't delete a loaded library. The next start replaces it.
                LOG.debug("Can't delete {}", file, e);
            }
        }
    }
}
