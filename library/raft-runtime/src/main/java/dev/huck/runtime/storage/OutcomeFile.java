package dev.huck.runtime.storage;

import dev.huck.runtime.entry.OutcomeRecord;
import dev.huck.runtime.entry.RecordedOutcomes;
import dev.huck.runtime.env.Disk;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The files {@code node.outcomes} and {@code node.outcomes.old}, which are sequences of {@link OutcomeRecord}s. They are
 * never synced: a lost record only means that a replay of its entries is not checked. For one thread at a time.
 */
public final class OutcomeFile {
    public static final String NAME = "node.outcomes";
    private static final String OLD_NAME = NAME + ".old";

    private final Disk disk;
    private Disk.@Nullable File file;
    private long length;
    private boolean hasDamagedEnd;
    /** The record at the end of the file, if this process has written it. */
    private @Nullable OutcomeRecord last;

    public OutcomeFile(Disk disk) {
        this.disk = disk;
    }

    /** Reads both files. Call before {@link #append}. */
    public RecordedOutcomes read() throws IOException {
        RecordedOutcomes outcomes = new RecordedOutcomes();
        outcomes.addAll(FileReads.readIfPresent(disk, OLD_NAME));
        byte[] bytes = FileReads.readIfPresent(disk, NAME);
        length = outcomes.addAll(bytes);
        hasDamagedEnd = length < bytes.length;
        return outcomes;
    }

    /** Appends a record, or extends the last one, so that the file grows only by refusals and results. */
    public void append(OutcomeRecord record) throws IOException {
        OutcomeRecord joined = last == null ? null : last.replacingStateWith(record);
        long offset = last == null || joined == null ? length : length - last.encodedLength();
        OutcomeRecord written = joined == null ? record : joined;
        byte[] bytes = written.encode();
        if (file == null) {
            file = disk.open(NAME);
        }
        if (hasDamagedEnd) {
            file.truncate(length);
        }
        hasDamagedEnd = true;
        file.write(offset, bytes, 0, bytes.length);
        hasDamagedEnd = false;
        length = offset + bytes.length;
        last = written;
    }

    /** Closes the file until the next {@link #append}. */
    public void close() throws IOException {
        Disk.File open = file;
        file = null;
        if (open != null) {
            open.close();
        }
    }

    /** Deletes the records from before the previous call. Call when a snapshot has been saved. */
    public void rotate() throws IOException {
        close();
        if (length > 0) {
            length = 0;
            last = null;
            hasDamagedEnd = true;
            disk.rename(NAME, OLD_NAME);
        }
    }
}
