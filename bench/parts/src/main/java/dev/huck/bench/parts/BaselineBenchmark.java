package dev.huck.bench.parts;

import java.util.zip.CRC32C;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/** What the machine is worth in this run, to compare the other times with. */
@State(Scope.Thread)
public class BaselineBenchmark {
    private final byte[] payload = Sets.entry();

    /** Copies an entry and takes its checksum. */
    @Benchmark
    @OperationsPerInvocation(Sets.TOGETHER)
    public long copy() {
        byte[] copy = payload.clone();
        CRC32C checksum = new CRC32C();
        checksum.update(copy, 0, copy.length);
        return checksum.getValue();
    }
}
