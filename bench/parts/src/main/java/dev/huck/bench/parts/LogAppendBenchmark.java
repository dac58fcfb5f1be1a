package dev.huck.bench.parts;

import dev.huck.bench.baseline.Scratch;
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

/** A log store that is given an entry, and has to sync it at HIGH. */
@State(Scope.Thread)
public class LogAppendBenchmark {
    /** The front goes as it would after snapshots. */
    private static final long KEPT = 5_000;

    /** Name of the provider. */
    @Param({"lmdb", "chronicle"})
    public String log = "";

    /** At MEDIUM a node would sync once a second, too, which is left out here. */
    @Param({"HIGH", "MEDIUM", "LOW"})
    public Durability durability = Durability.HIGH;

    private final byte[] payload = Sets.entry();
    private Scratch scratch;
    private LogStore store;

    /** Opens an empty one. */
    @Setup
    public void open() throws IOException {
        scratch = Folders.empty();
        store = Folders.log(log, scratch, durability);
        store.sync();
    }

    /** One entry. */
    @Benchmark
    @OperationsPerInvocation(Sets.TOGETHER)
    public long append() throws IOException {
        long next = store.last().index() + 1;
        store.append(List.of(new LogEntry(next, 1, payload)));
        if (durability == Durability.HIGH) {
            store.sync();
        }
        if (next - store.base().index() > 2 * KEPT) {
            store.truncatePrefix(next - KEPT);
        }
        return next;
    }

    /** Leaves nothing. */
    @TearDown
    public void close() throws IOException {
        store.close();
        scratch.close();
    }
}
