package dev.huck.bench.parts;

import dev.huck.bench.baseline.Scratch;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.host.RealDisk;
import dev.huck.raft.core.machine.MachineFault;
import dev.huck.raft.core.storage.SnapshotFiles;
import java.io.IOException;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** A snapshot of the clone's data: captured, written with its checksums, synced and published. */
@State(Scope.Thread)
public class SnapshotBenchmark {
    private final Replica replica = new Replica();
    private Scratch scratch;
    private RealDisk disk;
    private SnapshotFiles files;
    private long index;

    /** Sets all keys. */
    @Setup
    public void fill() throws MachineFault, IOException {
        replica.apply(Sets.entries());
        scratch = Folders.empty();
        disk = new RealDisk(scratch.folder());
        files = SnapshotFiles.open(disk, 1);
    }

    /** All keys; what it costs is told for each. */
    @Benchmark
    @OperationsPerInvocation(Sets.KEYS)
    public long save() throws IOException {
        return files.save(new LogPosition(++index, 1), Configuration.EMPTY, 0, 0, replica.capture())
                .length();
    }

    /** Leaves nothing. */
    @TearDown
    public void close() throws IOException {
        files.close();
        disk.close();
        scratch.close();
    }
}
