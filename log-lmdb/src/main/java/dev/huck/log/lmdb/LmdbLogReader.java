package dev.huck.log.lmdb;

import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.lmdbjava.Txn;

/**
 * Performs one read of the log. It copies entries in batches and delivers each batch after its transaction has ended. A
 * transaction left open while the caller's code runs would keep LMDB from reusing pages, and the file would grow.
 *
 * <p>The first batch is one entry, because many reads need no more.
 */
final class LmdbLogReader {
    private static final int MAX_BATCH_ENTRIES = 256;
    private static final int MAX_BATCH_BYTES = 1 << 20;
    private static final int BATCH_GROWTH_FACTOR = 16;

    private final LmdbEnvironment environment;
    private final ConcurrentLogTruncationTracker.TruncationNode truncationAtStart;
    private final LmdbEntryCodec entryCodec;
    private final LmdbLogBoundsCodec boundsCodec;
    private final List<LogEntry> batch = new ArrayList<>();

    LmdbLogReader(LmdbEnvironment environment, ConcurrentLogTruncationTracker truncations) {
        this.environment = environment;
        this.truncationAtStart = truncations.latest();
        this.entryCodec = new LmdbEntryCodec(environment.file());
        this.boundsCodec = new LmdbLogBoundsCodec(environment.file());
    }

    /**
     * Implements {@link dev.huck.raft.api.spi.LogStore#read}. The read ends early if entries that it has delivered are
     * truncated meanwhile.
     */
    long read(long from, Predicate<LogEntry> sink) throws IOException {
        long next = from;
        int maxEntries = 1;
        boolean more = true;
        while (more) {
            more = copyBatch(from, next, maxEntries);
            for (LogEntry entry : batch) {
                next++;
                if (!sink.test(entry)) {
                    return next - from;
                }
            }
            maxEntries = Math.min(MAX_BATCH_ENTRIES, maxEntries * BATCH_GROWTH_FACTOR);
        }
        return next - from;
    }

    /** Copies the next batch of entries, and returns whether more entries may follow. */
    private boolean copyBatch(long from, long next, int maxEntries) throws IOException {
        batch.clear();
        return environment.read(transaction -> {
            boolean continuing = next > from;
            if (continuing && truncationAtStart.wasTruncatedSince(next - 1)) {
                return false;
            }
            LmdbLogState log = boundsCodec.get(environment.meta(), transaction);
            return next > log.base().index()
                    && next <= log.last().index()
                    && copyEntries(transaction, log, next, maxEntries);
        });
    }

    /**
     * Copies entries up to the first damaged or missing entry. The damage is reported only after all earlier entries
     * have been delivered.
     */
    private boolean copyEntries(Txn<ByteBuffer> transaction, LmdbLogState log, long first, int maxEntries)
            throws IOException {
        long last = log.last().index();
        long wanted = first;
        long bytes = 0;
        CorruptLogException damage = entryCodec.damaged(first, "the record is missing");
        try (LmdbEntryCursor records = new LmdbEntryCursor(environment, entryCodec, log.terms(), transaction)) {
            for (boolean more = records.seek(first); more && wanted <= last; more = records.next()) {
                if (batch.size() == maxEntries || bytes >= MAX_BATCH_BYTES) {
                    return true;
                }
                LogEntry entry = null;
                try {
                    entry = records.entry();
                } catch (CorruptLogException e) {
                    damage = e.index() == first ? e : damage;
                }
                if (entry != null && entry.index() == wanted) {
                    batch.add(entry);
                    bytes += entry.payload().length;
                    wanted++;
                } else if (!batch.isEmpty()) {
                    return true;
                } else if (entry != null && entry.index() > wanted) {
                    throw extendThrough(damage, entry.index() - 1);
                }
            }
        }
        if (wanted > last || !batch.isEmpty()) {
            return wanted <= last;
        }
        throw extendThrough(damage, last);
    }

    private static CorruptLogException extendThrough(CorruptLogException first, long through) {
        if (through == first.index()) {
            return first;
        }
        return new CorruptLogException(
                first.getMessage() + "; those up to " + through + " are damaged or missing too",
                first.index(),
                through);
    }
}
