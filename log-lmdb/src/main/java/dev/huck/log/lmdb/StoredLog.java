package dev.huck.log.lmdb;

import dev.huck.raft.api.spi.LogPosition;
import java.io.IOException;
import java.util.Optional;

/**
 * The bounds and term history of the log in an LMDB environment.
 *
 * @param base the position just before the log's first entry
 * @param last the position of the last entry, or the base if the log is empty
 * @param terms the term of each entry
 * @param pending whether compacted records may remain to be deleted
 */
record StoredLog(LogPosition base, LogPosition last, Terms terms, boolean pending) {

    /** Returns the state of a log without entries. */
    static StoredLog empty(LogPosition base) {
        return new StoredLog(base, base, Terms.NONE, false);
    }

    /**
     * Whether an entry with this index and term can be part of the log, according to the bounds and the term history.
     */
    boolean mayHave(long index, long term) {
        return index > base.index() && index <= last.index() && terms.allow(index, term);
    }

    /**
     * Reads the log's bounds, which are stored separately from the entries, or initialises a new environment as an
     * empty log. Missing entries are detected only when they are read.
     */
    static StoredLog loadOrCreate(LmdbEnvironment environment) throws IOException {
        EndsCodec codec = new EndsCodec(environment.file());
        Optional<StoredLog> stored = environment.read(transaction -> {
            boolean empty = environment.entries().stat(transaction).entries == 0;
            if (empty && codec.isNew(environment.meta(), transaction)) {
                return Optional.empty();
            }
            return Optional.of(codec.get(environment.meta(), transaction));
        });
        if (stored.isPresent()) {
            return stored.get();
        }
        return environment.write(transaction -> {
            StoredLog made = empty(LogPosition.START);
            codec.put(environment.meta(), transaction, made);
            return made;
        });
    }
}
