package dev.huck.log.lmdb;

import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.GetOp;
import org.lmdbjava.SeekOp;
import org.lmdbjava.Txn;

/**
 * A cursor over the entry records in a transaction, any of which may be damaged or missing. A damaged key misleads
 * LMDB's binary search within a page, so an entry that LMDB does not find is searched for linearly, starting at an
 * earlier record.
 */
final class LmdbEntryCursor implements AutoCloseable {
    /** An upper bound for the number of records in one page. */
    private static final int MAX_RECORDS_PER_PAGE = 2048;

    private final LmdbEntryCodec codec;
    private final TermHistory terms;
    private final Cursor<ByteBuffer> cursor;

    /**
     * Opens a cursor in a transaction.
     *
     * @param terms the log's term history; an entry with another term is stale and counts as damaged
     */
    LmdbEntryCursor(LmdbEnvironment environment, LmdbEntryCodec codec, TermHistory terms, Txn<ByteBuffer> transaction) {
        this.codec = codec;
        this.terms = terms;
        this.cursor = environment.entries().openCursor(transaction);
    }

    /**
     * Moves to an entry's record, or to an earlier record from which a scan will reach it. Returns false if there is no
     * such record.
     */
    boolean seek(long index) {
        return cursor.get(codec.key(index), GetOp.MDB_SET)
                || cursor.get(codec.key(Math.max(0, index - MAX_RECORDS_PER_PAGE)), GetOp.MDB_SET_RANGE);
    }

    /** Moves to the next record, and returns false if there is none. */
    boolean next() {
        return cursor.seek(SeekOp.MDB_NEXT);
    }

    /** Decodes the entry at the cursor. */
    LogEntry entry() throws CorruptLogException {
        LogEntry entry = codec.decode(index(), cursor.val());
        if (!terms.permits(entry.index(), entry.term())) {
            throw codec.damaged(
                    entry.index(), "an old entry of term " + entry.term() + " is in its place: a write was lost");
        }
        return entry;
    }

    private long index() {
        return codec.index(cursor.key());
    }

    /**
     * Returns the index and term at the cursor even if the payload is damaged, or null if the record's header is
     * damaged or stale.
     */
    private @Nullable LogPosition position() {
        try {
            long term = codec.term(index(), cursor.val());
            return terms.permits(index(), term) ? new LogPosition(index(), term) : null;
        } catch (CorruptLogException e) {
            return null;
        }
    }

    /**
     * Returns the index and term of an entry. A lost term is inferred if the entries on both sides have the same term.
     *
     * @throws CorruptLogException if the term is lost and can't be inferred
     */
    LogPosition position(LmdbLogState log, long index) throws CorruptLogException {
        LogPosition before = log.base();
        LogPosition after = log.last();
        for (boolean more = seek(index); more; more = next()) {
            LogPosition here = position();
            if (here != null && here.index() > before.index()) {
                if (here.index() > index) {
                    after = here;
                    break;
                }
                before = here;
                if (here.index() == index) {
                    return here;
                }
            }
        }
        if (before.index() == index || before.term() == after.term()) {
            return new LogPosition(index, before.term());
        }
        if (after.index() == index) {
            return after;
        }
        throw codec.damaged(index, "its term is lost, so the log can't begin or end with it");
    }

    /** Deletes all records from an index on. Damaged records just before that index may be deleted too. */
    void deleteFrom(long index) {
        for (boolean more = cursor.last(); more; more = cursor.last()) {
            if (index() < index && position() != null) {
                return;
            }
            cursor.delete();
        }
    }

    /**
     * Deletes records from the start of the database, up to and including an index.
     *
     * @param maxCount the maximum number of records to delete
     * @param last the index of the log's last entry; a record with a higher index has a damaged key
     * @return whether more records remain to be deleted
     */
    boolean deleteThrough(long index, long maxCount, long last) {
        long deleted = 0;
        for (boolean more = cursor.first(); more && (index() <= index || index() > last); more = next()) {
            if (deleted == maxCount) {
                return true;
            }
            cursor.delete();
            deleted++;
        }
        return false;
    }

    @Override
    public void close() {
        cursor.close();
    }
}
