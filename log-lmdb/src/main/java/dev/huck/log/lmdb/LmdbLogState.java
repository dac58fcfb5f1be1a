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
 * @param hasCompactedRecords whether compacted records may remain to be deleted
 */
record LmdbLogState(LogPosition base, LogPosition last, TermHistory terms, boolean hasCompactedRecords) {

    /** Returns the state of a log without entries. */
    static LmdbLogState empty(LogPosition base) {
        return new LmdbLogState(base, base, TermHistory.NONE, false);
    }

    /**
     * Whether an entry with this index and term can be part of the log, according to the bounds and the term history.
     */
    boolean mayContain(long index, long term) {
        return index > base.index() && index <= last.index() && terms.permits(index, term);
    }

    /**
     * Reads the log's bounds, which are stored separately from the entries, or initialises a new environment as an
     * empty log. Missing entries are detected only when they are read.
     */
    static LmdbLogState loadOrCreate(LmdbEnvironment environment) throws IOException {
        LmdbLogBoundsCodec codec = new LmdbLogBoundsCodec(environment.file());
        Optional<LmdbLogState> stored = environment.read(transaction -> {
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
            LmdbLogState made = empty(LogPosition.START);
            codec.put(environment.meta(), transaction, made);
            return made;
        });
    }
}
