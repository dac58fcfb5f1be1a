package dev.huck.bench.parts;

import dev.huck.raft.core.consensus.RaftEvent;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/**
 * Measures how the consensus core of a three-node cluster's leader confirms its leadership before reads are answered
 * (ReadIndex).
 */
@State(Scope.Thread)
public class ReadIndexBenchmark {
    private final RaftCoreHarness surroundings = RaftCoreHarness.ofLeader();

    /** Confirms leadership for a single read. */
    @Benchmark
    public long alone() {
        surroundings.run(new RaftEvent.Read(1, false));
        return surroundings.readsReady();
    }

    /**
     * Confirms leadership once for a batch of reads, as for reads that arrive while a heartbeat round is in progress.
     */
    @Benchmark
    @OperationsPerInvocation(SetCommandWorkload.BATCH_SIZE)
    public long shared() {
        for (int i = 0; i < SetCommandWorkload.BATCH_SIZE; i++) {
            surroundings.enqueue(new RaftEvent.Read(i, false));
        }
        surroundings.runUntilIdle();
        return surroundings.readsReady();
    }
}
