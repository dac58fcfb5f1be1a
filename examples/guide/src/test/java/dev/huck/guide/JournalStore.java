package dev.huck.guide;

import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogDirectory;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/**
 * A sample log store that keeps the log in memory, and appends each change as a record to one file: length, checksum,
 * kind, index, term, payload. The file is never compacted, so the store does not suit a busy node.
 */
final class JournalStore implements LogStore {
    static final String FILE = "records";
    private static final byte ENTRY = 0;
    private static final byte KEEP_UP_TO = 1;
    private static final byte BASE = 2;
    private static final byte RESET = 3;
    private static final int HEADER = 4 + 4 + 1 + 8 + 8;

    private final LogDirectory lock;
    private final RandomAccessFile changes;
    /** Records how many bytes of the journal were synced, to distinguish a torn write from corruption. */
    private final RandomAccessFile synced;

    private final List<LogEntry> entries = new ArrayList<>();
    private LogPosition base = LogPosition.START;
    private IOException failure;

    JournalStore(Path directory) throws IOException {
        Path real = LogDirectory.make(directory);
        lock = LogDirectory.lock(real);
        changes = new RandomAccessFile(real.resolve(FILE).toFile(), "rw");
        synced = new RandomAccessFile(real.resolve(FILE + ".synced").toFile(), "rw");
        try {
            LogDirectory.sync(real); // Otherwise a power failure could lose the directory entries of the new files.
            load(real);
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private void load(Path directory) throws IOException {
        long whole = 0;
        for (ByteBuffer record = next(whole); record != null; record = next(whole)) {
            whole += record.capacity();
            byte[] payload = new byte[record.capacity() - HEADER];
            record.get(HEADER, payload);
            replay(record.get(8), new LogEntry(record.getLong(9), record.getLong(17), payload));
        }
        if (whole < (synced.length() == 8 ? synced.readLong() : 0)) {
            throw new CorruptLogException(directory.resolve(FILE) + " is damaged at offset " + whole, 0);
        }
        changes.setLength(whole); // A crash tore the rest, which was never reported as synced.
        changes.seek(whole);
    }

    /** Reads the record at an offset; returns null if it is incomplete or its checksum is wrong. */
    private ByteBuffer next(long offset) throws IOException {
        long left = changes.length() - offset;
        changes.seek(offset);
        int length = left < HEADER ? 0 : changes.readInt();
        if (length < HEADER || length > left) {
            return null;
        }
        ByteBuffer record = ByteBuffer.allocate(length);
        changes.seek(offset);
        changes.readFully(record.array());
        return record.getInt(4) == checksum(record) ? record : null;
    }

    private static int checksum(ByteBuffer record) {
        CRC32C checksum = new CRC32C();
        checksum.update(record.duplicate().clear().position(8));
        return (int) checksum.getValue();
    }

    private void replay(byte kind, LogEntry entry) {
        switch (kind) {
            case ENTRY -> entries.add(entry);
            case KEEP_UP_TO ->
                entries.subList((int) (entry.index() - base.index()), entries.size())
                        .clear();
            case BASE -> {
                entries.subList(0, (int) (entry.index() - base.index())).clear();
                base = new LogPosition(entry.index(), entry.term());
            }
            default -> {
                entries.clear();
                base = new LogPosition(entry.index(), entry.term());
            }
        }
    }

    private void write(byte kind, long index, long term, byte[] payload) throws IOException {
        if (failure != null) {
            throw failure;
        }
        ByteBuffer record = ByteBuffer.allocate(HEADER + payload.length);
        record.putInt(record.capacity())
                .putInt(0)
                .put(kind)
                .putLong(index)
                .putLong(term)
                .put(payload);
        record.putInt(4, checksum(record));
        try {
            changes.write(record.array());
        } catch (IOException e) {
            failure = e; // Records appended after a partial record would be unreadable.
            throw e;
        }
        replay(kind, new LogEntry(index, term, payload));
    }

    @Override
    public synchronized LogPosition base() {
        return base;
    }

    @Override
    public synchronized LogPosition last() {
        if (entries.isEmpty()) {
            return base;
        }
        LogEntry last = entries.get(entries.size() - 1);
        return new LogPosition(last.index(), last.term());
    }

    @Override
    public synchronized void append(List<LogEntry> more) throws IOException {
        last().checkFollowedBy(more);
        for (LogEntry entry : more) {
            write(ENTRY, entry.index(), entry.term(), entry.payload());
        }
    }

    @Override
    public synchronized void truncateSuffix(long from) throws IOException {
        if (from <= base.index()) {
            throw new IllegalArgumentException("entry " + from + " is not above the base " + base.index());
        }
        if (from <= last().index()) {
            write(KEEP_UP_TO, from - 1, 0, new byte[0]);
        }
    }

    @Override
    public synchronized void truncatePrefix(long through) throws IOException {
        if (through > last().index()) {
            throw new IllegalArgumentException("entry " + through + " is beyond the end " + last().index());
        }
        if (through > base.index()) {
            long term = entries.get((int) (through - base.index() - 1)).term();
            write(BASE, through, term, new byte[0]);
        }
    }

    @Override
    public synchronized void reset(LogPosition to) throws IOException {
        write(RESET, to.index(), to.term(), new byte[0]);
    }

    @Override
    public synchronized void sync() throws IOException {
        if (failure != null) {
            throw failure;
        }
        try {
            changes.getFD().sync();
        } catch (IOException e) {
            failure = e; // A retried sync could succeed although the data is lost.
            throw e;
        }
        synced.seek(0);
        synced.writeLong(changes.getFilePointer()); // This offset may lag, so it needs no sync itself.
    }

    @Override
    public long read(long from, Predicate<LogEntry> sink) {
        List<LogEntry> found;
        synchronized (this) {
            if (from <= base.index() || from > last().index()) {
                return 0;
            }
            found = List.copyOf(entries.subList((int) (from - base.index() - 1), entries.size()));
        }
        long passed = 0;
        for (LogEntry entry : found) { // without the lock, as the sink may be slow
            passed++;
            if (!sink.test(entry)) {
                break;
            }
        }
        return passed;
    }

    @Override
    public long sizeInBytes() {
        try {
            return changes.length();
        } catch (IOException e) {
            return 0;
        }
    }

    @Override
    public boolean shrink() {
        return false;
    }

    @Override
    public void close() throws IOException {
        changes.close();
        synced.close();
        lock.close();
    }
}
