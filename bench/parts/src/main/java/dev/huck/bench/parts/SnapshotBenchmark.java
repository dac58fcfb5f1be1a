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

/** Measures saving a snapshot of the Redis clone's data: capture, writing with checksums, sync and publication. */
@State(Scope.Thread)
public class SnapshotBenchmark {
    private final Replica replica = new Replica();
    private Scratch scratch;
    private RealDisk disk;
    private SnapshotFiles files;
    private long index;

    /** Populates the store with all keys. */
    @Setup
    public void fill() throws MachineFault, IOException {
        replica.apply(Sets.entries());
        scratch = Folders.empty();
        disk = new RealDisk(scratch.folder());
        files = SnapshotFiles.open(disk, 1);
    }

    /** Saves a snapshot of all keys; the cost is reported per key. */
    @Benchmark
    @OperationsPerInvocation(Sets.KEYS)
    public long save() throws IOException {
        return files.save(new LogPosition(++index, 1), Configuration.EMPTY, 0, 0, replica.capture())
                .length();
    }

    /** Closes and deletes the snapshot files. */
    @TearDown
    public void close() throws IOException {
        files.close();
        disk.close();
        scratch.close();
    }
}
