package dev.huck.bench.parts;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/** A log store that counts its syncs, and tells other threads how far it is synced. */
final class CountingLogStore implements LogStore {
    private final LogStore real;
    private final AtomicLong syncs = new AtomicLong();
    private volatile long appendedIndex;
    private volatile long syncedIndex;

    CountingLogStore(LogStore real) {
        this.real = real;
    }

    long syncs() {
        return syncs.get();
    }

    long appendedIndex() {
        return appendedIndex;
    }

    long syncedIndex() {
        return syncedIndex;
    }

    @Override
    public void append(List<LogEntry> entries) throws IOException {
        real.append(entries);
        if (!entries.isEmpty()) {
            appendedIndex = entries.get(entries.size() - 1).index();
        }
    }

    @Override
    public void sync() throws IOException {
        long index = appendedIndex;
        real.sync();
        syncs.incrementAndGet();
        syncedIndex = index;
    }

    @Override
    public LogPosition base() {
        return real.base();
    }

    @Override
    public LogPosition last() {
        return real.last();
    }

    @Override
    public void truncateSuffix(long from) throws IOException {
        real.truncateSuffix(from);
    }

    @Override
    public void truncatePrefix(long through) throws IOException {
        real.truncatePrefix(through);
    }

    @Override
    public void reset(LogPosition base) throws IOException {
        real.reset(base);
    }

    @Override
    public long read(long from, Predicate<LogEntry> sink) throws IOException {
        return real.read(from, sink);
    }

    @Override
    public long sizeInBytes() {
        return real.sizeInBytes();
    }

    @Override
    public boolean shrink() throws IOException {
        return real.shrink();
    }

    @Override
    public void close() throws IOException {
        real.close();
    }
}
