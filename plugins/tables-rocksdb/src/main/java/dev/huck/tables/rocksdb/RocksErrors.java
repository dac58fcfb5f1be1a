package dev.huck.tables.rocksdb;

import dev.huck.raft.api.spi.CorruptTableStoreException;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Translates RocksDB's exceptions into those of a table store. */
final class RocksErrors {
    private RocksErrors() {}

    static IOException translate(Path folder, RocksDBException e) {
        Status status = e.getStatus();
        String message = String.valueOf(e.getMessage());
        // The Java API has no code for a missing file, so only the text tells.
        boolean isDamage = (status != null && status.getCode() == Status.Code.Corruption)
                || message.contains("No such file or directory");
        return isDamage
                ? damaged(folder, message, e)
                : new IOException("the table store in " + folder + " has failed: " + message, e);
    }

    static CorruptTableStoreException damaged(Path folder, String damage, @Nullable Throwable cause) {
        return new CorruptTableStoreException("the table store in " + folder + " is damaged: " + damage, cause);
    }

    static IOException closed(Path folder) {
        return new IOException("the table store in " + folder + " is closed");
    }
}
