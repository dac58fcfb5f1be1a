package dev.huck.raft.core.testing;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;

/** A log store that delegates every call, so that a test can override single methods to inject faults. */
public abstract class DelegatingLogStore implements LogStore {
    private final LogStore delegate;

    public DelegatingLogStore(LogStore delegate) {
        this.delegate = delegate;
    }

    @Override
    public LogPosition base() {
        return delegate.base();
    }

    @Override
    public LogPosition last() {
        return delegate.last();
    }

    @Override
    public void append(List<LogEntry> entries) throws IOException {
        delegate.append(entries);
    }

    @Override
    public void truncateSuffix(long from) throws IOException {
        delegate.truncateSuffix(from);
    }

    @Override
    public void truncatePrefix(long through) throws IOException {
        delegate.truncatePrefix(through);
    }

    @Override
    public void reset(LogPosition base) throws IOException {
        delegate.reset(base);
    }

    @Override
    public void sync() throws IOException {
        delegate.sync();
    }

    @Override
    public long read(long from, Predicate<LogEntry> sink) throws IOException {
        return delegate.read(from, sink);
    }

    @Override
    public long sizeInBytes() {
        return delegate.sizeInBytes();
    }

    @Override
    public boolean shrink() throws IOException {
        return delegate.shrink();
    }

    @Override
    public void close() throws IOException {
        delegate.close();
    }
}
