package dev.huck.bench.parts;

import dev.huck.bench.baseline.ScratchFolder;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogStore;
import java.io.IOException;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Measures appending an entry to a log store, including the sync at durability HIGH. */
@State(Scope.Thread)
public class LogAppendBenchmark {
    /** The log is compacted to this many entries, as it would be after a snapshot. */
    private static final long RETAINED_ENTRIES = 5_000;

    /** The name of the log store provider. */
    @Param({"lmdb", "chronicle"})
    public String log = "";

    /** The durability level. At MEDIUM a real node would also sync once a second, which this benchmark omits. */
    @Param({"HIGH", "MEDIUM", "LOW"})
    public Durability durability = Durability.HIGH;

    private final byte[] payload = SetCommandWorkload.entry();
    private ScratchFolder scratch;
    private LogStore store;

    /** Opens an empty log store. */
    @Setup
    public void open() throws IOException {
        scratch = BenchmarkTempFolders.createEmpty();
        store = BenchmarkTempFolders.openLog(log, scratch, durability);
        store.sync();
    }

    /** Appends one log entry. */
    @Benchmark
    @OperationsPerInvocation(SetCommandWorkload.BATCH_SIZE)
    public long append() throws IOException {
        long next = store.last().index() + 1;
        store.append(List.of(new LogEntry(next, 1, payload)));
        if (durability == Durability.HIGH) {
            store.sync();
        }
        if (next - store.base().index() > 2 * RETAINED_ENTRIES) {
            store.truncatePrefix(next - RETAINED_ENTRIES);
        }
        return next;
    }

    /** Closes the log store and deletes its files. */
    @TearDown
    public void close() throws IOException {
        store.close();
        scratch.close();
    }
}
