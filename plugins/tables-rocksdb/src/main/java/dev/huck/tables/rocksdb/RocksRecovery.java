package dev.huck.tables.rocksdb;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Opens a database, once a look that changes nothing has shown that it is whole. */
final class RocksRecovery {
    private RocksRecovery() {}

    static RocksDB open(Path folder, Options options) throws IOException {
        if (folder.toString().codePoints().anyMatch(Character::isSupplementaryCodePoint)) {
            // JNI would encode the name differently, and RocksDB would use another folder.
            throw new IOException(
                    "RocksDB can't use a path with a character above U+FFFF, such as an emoji: " + folder);
        }
        try {
            SyncMarker.Position synced = SyncMarker.read(folder);
            if (!synced.equals(SyncMarker.Position.NONE) || hasDataFiles(folder)) {
                check(folder, options, synced);
            } else {
                options.setCreateIfMissing(true);
            }
            return RocksDB.open(options, folder.toString());
        } catch (RocksDBException e) {
            throw RocksErrors.translate(folder, e);
        }
    }

    /** RocksDB creates these files after CURRENT, so a crash while it creates a database leaves none of them. */
    private static boolean hasDataFiles(Path folder) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*.{sst,log}")) {
            return files.iterator().hasNext();
        }
    }

    /** Recovers in memory only. A real recovery deletes the rest of a damaged log, and the files that a damaged manifest lacks. */
    private static void check(Path folder, Options options, SyncMarker.Position synced)
            throws IOException, RocksDBException {
        if (Files.notExists(folder.resolve("CURRENT"))) {
            throw RocksErrors.damaged(folder, "the file CURRENT is missing", null);
        }
        try (RocksDB db = RocksDB.openReadOnly(options, folder.toString())) {
            SyncMarker.Position recovered = SyncMarker.Position.of(db);
            if (recovered.oldestLog() < synced.oldestLog()) {
                throw RocksErrors.damaged(folder, "the end of its MANIFEST file is missing", null);
            }
            if (recovered.batches() < synced.batches()) {
                throw RocksErrors.damaged(
                        folder,
                        "its .log files end with synced batch " + recovered.batches() + " of " + synced.batches(),
                        null);
            }
            for (LiveFileMetaData live : db.getLiveFilesMetaData()) {
                Path file = Path.of(folder + live.fileName());
                if (Files.notExists(file) || Files.size(file) != live.size()) {
                    throw RocksErrors.damaged(folder, file.getFileName() + " is missing or has a wrong size", null);
                }
            }
        }
    }
}
