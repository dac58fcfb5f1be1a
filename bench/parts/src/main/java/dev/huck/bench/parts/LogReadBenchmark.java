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

/** Measures reading a whole log sequentially, as at startup or for a lagging follower. */
@State(Scope.Thread)
public class LogReadBenchmark {
    /** The name of the log store provider. */
    @Param({"lmdb", "chronicle"})
    public String log = "";

    /** The durability level at which the log is written. */
    @Param({"HIGH", "MEDIUM", "LOW"})
    public Durability durability = Durability.HIGH;

    private ScratchFolder scratch;
    private LogStore store;

    /** Opens a log store and fills it with entries. */
    @Setup
    public void fill() throws IOException {
        scratch = BenchmarkTempFolders.createEmpty();
        store = BenchmarkTempFolders.openLog(log, scratch, durability);
        List<byte[]> payloads = SetCommandWorkload.entries();
        for (int i = 0; i < payloads.size(); i++) {
            store.append(List.of(new LogEntry(i + 1, 1, payloads.get(i))));
        }
        store.sync();
    }

    /** Reads all log entries. */
    @Benchmark
    @OperationsPerInvocation(SetCommandWorkload.KEYS)
    public long read() throws IOException {
        return store.read(1, entry -> true);
    }

    /** Closes the log store and deletes its files. */
    @TearDown
    public void close() throws IOException {
        store.close();
        scratch.close();
    }
}
