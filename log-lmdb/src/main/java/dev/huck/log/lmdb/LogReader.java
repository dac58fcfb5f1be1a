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
final class LogReader {
    private static final int MAX_ENTRIES = 256;
    private static final int MAX_BYTES = 1 << 20;
    private static final int GROWTH = 16;

    private final LmdbEnvironment environment;
    private final Truncations.Mark began;
    private final EntryCodec entryCodec;
    private final EndsCodec endsCodec;
    private final List<LogEntry> batch = new ArrayList<>();

    LogReader(LmdbEnvironment environment, Truncations truncations) {
        this.environment = environment;
        this.began = truncations.now();
        this.entryCodec = new EntryCodec(environment.file());
        this.endsCodec = new EndsCodec(environment.file());
    }

    /**
     * Implements {@link dev.huck.raft.api.spi.LogStore#read}. The read ends early if entries that it has delivered are
     * truncated meanwhile.
     */
    long read(long from, Predicate<LogEntry> sink) throws IOException {
        long next = from;
        int most = 1;
        boolean more = true;
        while (more) {
            more = copyBatch(from, next, most);
            for (LogEntry entry : batch) {
                next++;
                if (!sink.test(entry)) {
                    return next - from;
                }
            }
            most = Math.min(MAX_ENTRIES, most * GROWTH);
        }
        return next - from;
    }

    /** Copies the next batch of entries, and returns whether more entries may follow. */
    private boolean copyBatch(long from, long next, int most) throws IOException {
        batch.clear();
        return environment.read(transaction -> {
            boolean continuing = next > from;
            if (continuing && began.dropped(next - 1)) {
                return false;
            }
            StoredLog log = endsCodec.get(environment.meta(), transaction);
            return next > log.base().index() && next <= log.last().index() && copyEntries(transaction, log, next, most);
        });
    }

    /**
     * Copies entries up to the first damaged or missing entry. The damage is reported only after all earlier entries
     * have been delivered.
     */
    private boolean copyEntries(Txn<ByteBuffer> transaction, StoredLog log, long first, int most) throws IOException {
        long last = log.last().index();
        long wanted = first;
        long bytes = 0;
        CorruptLogException damage = entryCodec.damaged(first, "the record is missing");
        try (Records records = new Records(environment, entryCodec, log.terms(), transaction)) {
            for (boolean more = records.find(first); more && wanted <= last; more = records.next()) {
                if (batch.size() == most || bytes >= MAX_BYTES) {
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
                    throw through(damage, entry.index() - 1);
                }
            }
        }
        if (wanted > last || !batch.isEmpty()) {
            return wanted <= last;
        }
        throw through(damage, last);
    }

    private static CorruptLogException through(CorruptLogException first, long through) {
        if (through == first.index()) {
            return first;
        }
        return new CorruptLogException(
                first.getMessage() + "; those up to " + through + " are damaged or missing too",
                first.index(),
                through);
    }
}
