package dev.huck.raft.testkit.log;

import dev.huck.raft.api.spi.LogEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Damages a store's files, for tests. Return an implementation from {@link LogStoreContract#faults}. */
public interface LogStoreFaults {

    /**
     * Flips at least one bit in every copy of an entry's record on disk.
     *
     * @param directory the directory of the closed store
     * @param entry an entry of the log, with a long and unique payload
     * @throws IOException if the files can't be changed
     */
    void damage(Path directory, LogEntry entry) throws IOException;

    /**
     * Locates records on disk: at least one of each type that the store writes, including the first and the last. The
     * tests damage each of them in several ways, one at a time.
     *
     * @param directory the directory of the closed store, which contains entries and traces of truncations and
     *     compactions
     * @return the records; if empty, only entries are damaged
     * @throws IOException if the directory can't be read
     */
    default List<StoredRecord> records(Path directory) throws IOException {
        return List.of();
    }
}
