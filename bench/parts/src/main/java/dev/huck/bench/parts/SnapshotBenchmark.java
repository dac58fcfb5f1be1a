package dev.huck.bench.parts;

import dev.huck.bench.baseline.ScratchFolder;
import dev.huck.raft.api.StateChecksum;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.disk.FileSystemDisk;
import dev.huck.runtime.machine.StateMachineFault;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import java.io.IOException;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Measures saving a snapshot of the Redis clone's data: capture, writing with checksums, sync and publication. Also measures the checksum for a comparison. */
@State(Scope.Thread)
public class SnapshotBenchmark {
    private final StateMachineHarness replica = new StateMachineHarness();
    private ScratchFolder scratch;
    private FileSystemDisk disk;
    private SnapshotStore files;
    private long index;

    /** Populates the store with all keys. */
    @Setup
    public void fill() throws StateMachineFault, IOException {
        replica.apply(SetCommandWorkload.entries());
        scratch = BenchmarkTempFolders.createEmpty();
        disk = new FileSystemDisk(scratch.folder());
        files = SnapshotStore.open(disk, 1);
    }

    /** Saves a snapshot of all keys; the cost is reported per key. */
    @Benchmark
    @OperationsPerInvocation(SetCommandWorkload.KEYS)
    public long save() throws IOException {
        return files.save(new LogPosition(++index, 1), Configuration.EMPTY, 0, 0, replica.capture())
                .length();
    }

    /** Computes the checksum that replicas compare; the cost is reported per key. */
    @Benchmark
    @OperationsPerInvocation(SetCommandWorkload.KEYS)
    public StateChecksum checksum() {
        return replica.checksum();
    }

    /** Closes and deletes the snapshot files. */
    @TearDown
    public void close() throws IOException {
        files.close();
        disk.close();
        scratch.close();
    }
}
