package dev.huck.bench.parts;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Snapshot;
import dev.huck.runtime.machine.StateMachineFault;
import java.io.IOException;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Measures applying committed commands to the Redis clone's data: about 100,000 keys, each once and in shuffled order.
 */
@State(Scope.Thread)
@OperationsPerInvocation(SetCommandWorkload.KEYS)
public class ApplyBenchmark {
    private final List<byte[]> sets = SetCommandWorkload.entries();
    private final List<Command> gets = SetCommandWorkload.keys().stream()
            .map(key -> Command.of("GET", key))
            .toList();
    private final StateMachineHarness replica = new StateMachineHarness();
    private Snapshot snapshot = replica.capture();

    /** Populates the store with all keys. */
    @Setup
    public void fill() throws StateMachineFault {
        replica.apply(sets);
    }

    /** Measures SET of new keys, starting from an empty store. */
    @Benchmark
    public long setNew() throws StateMachineFault {
        StateMachineHarness empty = new StateMachineHarness();
        empty.apply(sets);
        return empty.digest();
    }

    /** Measures SET of existing keys. */
    @Benchmark
    public long setExisting() throws StateMachineFault {
        replica.apply(sets);
        return replica.digest();
    }

    /**
     * Measures SET of existing keys right after a snapshot was captured. The capture itself is free, but later writes
     * copy the data that they change.
     */
    @Benchmark
    public long setCaptured() throws StateMachineFault {
        snapshot.discard();
        snapshot = replica.capture();
        return setExisting();
    }

    /** Measures GET of existing keys. */
    @Benchmark
    public long get() throws IOException {
        long results = 0;
        for (Command get : gets) {
            results += replica.read(get);
        }
        return results;
    }
}
