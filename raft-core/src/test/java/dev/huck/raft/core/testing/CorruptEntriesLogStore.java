package dev.huck.raft.core.testing;

import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.memorylog.MemoryLogStore;
import java.io.IOException;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;

/** A log store in which some entries read as corrupt, until they are truncated. */
public final class CorruptEntriesLogStore extends DelegatingLogStore {
    private final TreeSet<Long> damaged;

    public CorruptEntriesLogStore(MemoryLogStore store, Long... damaged) {
        super(store);
        this.damaged = new TreeSet<>(List.of(damaged));
    }

    @Override
    public long read(long from, Predicate<LogEntry> sink) throws IOException {
        Long first = damaged.ceiling(from);
        if (first == null || first > last().index()) {
            return super.read(from, sink);
        }
        boolean[] more = {true};
        long read = from == first
                ? 0
                : super.read(from, entry -> {
                    more[0] = sink.test(entry);
                    return more[0] && entry.index() + 1 < first;
                });
        if (more[0]) {
            throw new CorruptLogException("log: entry " + first + ": checksum", first);
        }
        return read;
    }

    @Override
    public void truncateSuffix(long from) throws IOException {
        super.truncateSuffix(from);
        damaged.tailSet(from).clear();
    }

    @Override
    public void reset(LogPosition base) throws IOException {
        super.reset(base);
        damaged.clear();
    }
}
