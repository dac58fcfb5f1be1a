package dev.huck.bench.parts;

import dev.huck.raft.core.consensus.Event;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/** The core of a leader of three that makes sure that it leads, before reads are answered. */
@State(Scope.Thread)
public class ReadIndexBenchmark {
    private final Surroundings surroundings = Surroundings.ofLeader();

    /** For one read. */
    @Benchmark
    public long alone() {
        surroundings.run(new Event.Read(1));
        return surroundings.readsReady();
    }

    /** For reads that share a round, as those do that have come while one was under way. */
    @Benchmark
    @OperationsPerInvocation(Sets.TOGETHER)
    public long shared() {
        for (int i = 0; i < Sets.TOGETHER; i++) {
            surroundings.add(new Event.Read(i));
        }
        surroundings.settle();
        return surroundings.readsReady();
    }
}
