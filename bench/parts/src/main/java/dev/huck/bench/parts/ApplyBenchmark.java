package dev.huck.bench.parts;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.core.machine.MachineFault;
import java.io.IOException;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Committed commands on the clone's data: about 100 thousand keys, each once and in no order. */
@State(Scope.Thread)
@OperationsPerInvocation(Sets.KEYS)
public class ApplyBenchmark {
    private final List<byte[]> sets = Sets.entries();
    private final List<Command> gets =
            Sets.keys().stream().map(key -> Command.of("GET", key)).toList();
    private final Replica replica = new Replica();
    private Snapshot snapshot = replica.capture();

    /** Sets all keys. */
    @Setup
    public void fill() throws MachineFault {
        replica.apply(sets);
    }

    /** SET of keys that are not there yet: from none to all. */
    @Benchmark
    public long setNew() throws MachineFault {
        Replica empty = new Replica();
        empty.apply(sets);
        return empty.digest();
    }

    /** SET of keys that are there. */
    @Benchmark
    public long setExisting() throws MachineFault {
        replica.apply(sets);
        return replica.digest();
    }

    /** The same right after a capture for a snapshot, which costs nothing itself: the writes after it copy what they touch. */
    @Benchmark
    public long setCaptured() throws MachineFault {
        snapshot.discard();
        snapshot = replica.capture();
        return setExisting();
    }

    /** GET of keys that are there. */
    @Benchmark
    public long get() throws IOException {
        long results = 0;
        for (Command get : gets) {
            results += replica.read(get);
        }
        return results;
    }
}
