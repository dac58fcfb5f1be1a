package dev.huck.raft.testkit.log;

import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogDirectory;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.runtime.memorylog.MemoryLogStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A simple log store into which one typical bug can be planted, to test that the contract suite finds each bug.
 *
 * <p>The log is kept in memory and in one file: the base and the entries after it, each as a {@link FileLogRecord}.
 * Entries are appended; every other change writes a new file, which atomically replaces the old file. A
 * {@link SyncedLengthMarker} records how much of the file was synced, so that damage can be distinguished from a torn write at
 * the end.
 */
final class FileLogStore implements LogStore {
    static final String FILE = "records";
    static final String MARK = "synced";

    private final Path directory;
    private final LogDirectory lock;
    private final DiskSteps disk;
    private final @Nullable PlantedStoreBug bug;
    private final MemoryLogStore memory = new MemoryLogStore();

    private RandomAccessFile file;
    private long generation;
    private long end; // This is the offset at which the written records end.
    private long lastWritten;
    private boolean synced;
    private boolean
            isNameDurable; // whether the file's name is durable; a killed process may have renamed it without a sync
    private long highestTerm;
    private volatile @Nullable IOException failure;
    /** The lock that a store with the bug {@code READS_HOLD_A_LOCK} holds while it reads. */
    private final Semaphore reading = new Semaphore(1);

    /**
     * Opens or creates the store.
     *
     * @param bug the planted bug; null for none
     */
    FileLogStore(Path directory, DiskSteps disk, @Nullable PlantedStoreBug bug) throws IOException {
        this.directory = LogDirectory.make(directory);
        this.disk = disk;
        this.bug = bug;
        this.lock = LogDirectory.lock(this.directory);
        boolean opened = false;
        try {
            SyncedLengthMarker mark = SyncedLengthMarker.read(this.directory.resolve(MARK));
            if (!Files.exists(path()) && mark.length() == 0) {
                replace(LogPosition.START, List.of());
            }
            load(mark);
            opened = true;
        } finally {
            if (!opened) {
                close();
            }
        }
    }

    private boolean has(PlantedStoreBug planted) {
        return bug == planted;
    }

    private Path path() {
        return directory.resolve(FILE);
    }

    private void load(SyncedLengthMarker mark) throws IOException {
        byte[] bytes = Files.exists(path()) ? Files.readAllBytes(path()) : new byte[0];
        FileLogRecord first = FileLogRecord.read(bytes, 0, bug);
        if (first == null || first.kind() != FileLogRecord.BASE) {
            throw new CorruptLogException(path() + ", offset 0: the record of the base is damaged or missing", 0);
        }
        memory.reset(new LogPosition(first.index(), first.term()));
        generation = first.generation();
        long wasSynced = Math.max(first.firstLength(), mark.generation() == generation ? mark.length() : 0);
        end = first.bytes();
        FileLogRecord record = FileLogRecord.read(bytes, end, bug);
        while (record != null && record.kind() == FileLogRecord.ENTRY) {
            memory.append(List.of(new LogEntry(record.index(), record.term(), record.payload())));
            end += record.bytes();
            record = FileLogRecord.read(bytes, end, bug);
        }
        if (end < wasSynced && !has(PlantedStoreBug.DAMAGE_TAKEN_FOR_A_TORN_END)) {
            long index = last().index() + 1;
            throw new CorruptLogException(
                    path() + ", offset " + end + ": entry " + index + " is damaged or missing", index);
        }
        lastWritten = last().index();
        file = new RandomAccessFile(path().toFile(), "rw");
        if (has(PlantedStoreBug.TORN_END_STAYS)) {
            end = bytes.length;
        } else if (end < bytes.length) {
            disk.beforeChange();
            file.setLength(end);
            disk.afterChange();
            force();
        }
    }

    @Override
    public LogPosition base() {
        return memory.base();
    }

    @Override
    public LogPosition last() {
        highestTerm = Math.max(highestTerm, memory.last().term());
        return has(PlantedStoreBug.LAST_TERM_STAYS)
                ? new LogPosition(memory.last().index(), highestTerm)
                : memory.last();
    }

    /** The disk operations of one change to the log. */
    private interface DiskChange {
        void make() throws IOException;
    }

    private void change(DiskChange change) throws IOException {
        IOException first = failure;
        if (first != null && !has(PlantedStoreBug.FAILED_SYNC_IS_RETRIED)) {
            throw new IOException("the log has failed before: " + first.getMessage(), first);
        }
        reading.acquireUninterruptibly();
        try {
            change.make();
        } catch (IOException e) {
            failure = e;
            throw e;
        } finally {
            reading.release();
        }
    }

    @Override
    public void append(List<LogEntry> entries) throws IOException {
        last().checkFollowedBy(entries);
        change(() -> {
            synced = false;
            if (!has(PlantedStoreBug.WRITTEN_WITH_THE_NEXT_SYNC)) {
                write(encode(entries, end));
                lastWritten += entries.size();
            }
            memory.append(entries);
        });
    }

    private byte[] encode(List<LogEntry> entries, long offset) {
        ByteArrayOutputStream records = new ByteArrayOutputStream();
        for (LogEntry entry : entries) {
            long place = has(PlantedStoreBug.RECORD_OF_ANOTHER_PLACE_IS_TAKEN) ? 0 : offset + records.size();
            records.writeBytes(FileLogRecord.of(entry).encode(place));
        }
        return records.toByteArray();
    }

    private void write(byte[] bytes) throws IOException {
        disk.beforeChange();
        file.seek(end);
        file.write(bytes);
        end += bytes.length;
        disk.afterChange();
    }

    @Override
    public void truncateSuffix(long from) throws IOException {
        if (from <= base().index()) {
            throw new IllegalArgumentException("entry " + from + " is not above the base " + base().index());
        }
        if (from <= last().index()) {
            change(() -> {
                List<LogEntry> all = entriesFrom(base().index() + 1);
                int kept = (int) (from - base().index() - 1) + (has(PlantedStoreBug.TRUNCATION_IS_OFF_BY_ONE) ? 1 : 0);
                memory.truncateSuffix(from);
                if (!has(PlantedStoreBug.TRUNCATED_COMES_BACK)) {
                    replace(base(), all.subList(0, kept));
                }
            });
        }
    }

    @Override
    public void truncatePrefix(long through) throws IOException {
        if (through > last().index()) {
            throw new IllegalArgumentException("entry " + through + " is beyond the end " + last().index());
        }
        if (through > base().index()) {
            change(() -> {
                memory.truncatePrefix(through);
                boolean lost = has(PlantedStoreBug.BASE_IS_LOST) && base().equals(last());
                replace(lost ? LogPosition.START : base(), entriesFrom(through + 1));
            });
        }
    }

    @Override
    public void reset(LogPosition base) throws IOException {
        change(() -> {
            memory.reset(base);
            replace(base, List.of());
        });
    }

    private List<LogEntry> entriesFrom(long from) {
        List<LogEntry> entries = new ArrayList<>();
        memory.read(from, entries::add);
        return entries;
    }

    /** Writes a new file, syncs it, and renames it over the old file. */
    private void replace(LogPosition base, List<LogEntry> entries) throws IOException {
        Path written = has(PlantedStoreBug.COMPACTION_IN_PLACE) ? path() : directory.resolve(FILE + ".new");
        if (file != null) {
            file.close();
        }
        file = new RandomAccessFile(written.toFile(), "rw");
        file.setLength(0);
        end = 0;
        generation++;
        byte[] records = encode(entries, FileLogRecord.BASE_BYTES);
        write(FileLogRecord.of(base, generation, FileLogRecord.BASE_BYTES + records.length)
                .encode(0));
        write(records);
        if (!has(PlantedStoreBug.RENAMED_BEFORE_IT_IS_SYNCED)) {
            disk.beforeSync(written);
            file.getFD().sync();
            disk.afterSync(written);
        }
        disk.beforeChange();
        Files.move(written, path(), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        disk.afterChange();
        lastWritten = last().index();
        syncName();
    }

    private void syncName() throws IOException {
        if (!has(PlantedStoreBug.NAME_IS_NOT_SYNCED)) {
            disk.beforeSync(directory);
            LogDirectory.sync(directory);
            disk.afterSync(directory);
        }
        isNameDurable = true;
    }

    @Override
    public void sync() throws IOException {
        change(() -> {
            if (synced) {
                return;
            }
            write(encode(entriesFrom(lastWritten + 1), end));
            lastWritten = last().index();
            if (has(PlantedStoreBug.MARKED_BEFORE_THE_SYNC)) {
                mark();
            }
            if (!has(PlantedStoreBug.SYNC_DOES_NOTHING)) {
                force();
            }
            if (!isNameDurable) {
                syncName();
            }
            mark();
            synced = true;
        });
    }

    private void mark() throws IOException {
        disk.beforeChange();
        new SyncedLengthMarker(generation, end).write(directory.resolve(MARK));
        disk.afterChange();
    }

    private void force() throws IOException {
        try {
            disk.beforeSync(path());
            file.getFD().sync();
            disk.afterSync(path());
        } catch (IOException e) {
            if (!has(PlantedStoreBug.SYNC_ERROR_IS_IGNORED)) {
                throw e;
            }
        }
    }

    @Override
    public long read(long from, Predicate<LogEntry> sink) throws IOException {
        if (has(PlantedStoreBug.READS_HOLD_A_LOCK)) {
            reading.acquireUninterruptibly();
            try {
                return memory.read(from, sink);
            } finally {
                reading.release();
            }
        }
        return has(PlantedStoreBug.READS_MIX_HISTORIES) ? readOneByOne(from, sink) : memory.read(from, sink);
    }

    /** Reads each entry separately, which is a bug: entries that were read earlier may have been replaced meanwhile. */
    private long readOneByOne(long from, Predicate<LogEntry> sink) {
        long next = from;
        boolean more = true;
        while (more) {
            List<LogEntry> one = new ArrayList<>();
            memory.read(next, entry -> {
                one.add(entry);
                return false;
            });
            next += one.size();
            more = !one.isEmpty() && sink.test(one.get(0));
        }
        return next - from;
    }

    @Override
    public long sizeInBytes() {
        return end;
    }

    @Override
    public boolean shrink() throws IOException {
        change(() -> {}); // there is no space to reclaim
        return false;
    }

    @Override
    public void close() throws IOException {
        memory.close();
        try {
            if (file != null) {
                file.close();
            }
        } finally {
            lock.close();
        }
    }
}
