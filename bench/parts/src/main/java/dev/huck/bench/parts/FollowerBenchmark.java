package dev.huck.bench.parts;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.Event;
import dev.huck.raft.core.message.Message.Append;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/**
 * Measures a follower's consensus core: it receives an entry, persists and acknowledges it, and learns that the
 * previous entry is committed.
 */
@State(Scope.Thread)
public class FollowerBenchmark {
    private final Surroundings surroundings = new Surroundings();
    private final byte[] payload = Sets.entry();
    private LogPosition last = surroundings.raft().last();

    /** Appends one log entry. */
    @Benchmark
    @OperationsPerInvocation(Sets.TOGETHER)
    public long append() {
        LogEntry entry = new LogEntry(last.index() + 1, Surroundings.TERM, payload);
        surroundings.run(new Event.Received(new Append(
                Surroundings.OTHER, Surroundings.SELF, Surroundings.TERM, 1, 1, last, List.of(entry), last.index())));
        last = new LogPosition(entry.index(), entry.term());
        return surroundings.raft().appliedIndex();
    }
}
