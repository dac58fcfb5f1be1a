package dev.huck.bench.parts;

import java.util.zip.CRC32C;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/**
 * Measures a fixed reference task, so that the other benchmarks' times can be judged against the host's speed in this
 * run.
 */
@State(Scope.Thread)
public class BaselineBenchmark {
    private final byte[] payload = SetCommandWorkload.entry();

    /** Copies a log entry's payload and computes its checksum. */
    @Benchmark
    @OperationsPerInvocation(SetCommandWorkload.BATCH_SIZE)
    public long copy() {
        byte[] copy = payload.clone();
        CRC32C checksum = new CRC32C();
        checksum.update(copy, 0, copy.length);
        return checksum.getValue();
    }
}
