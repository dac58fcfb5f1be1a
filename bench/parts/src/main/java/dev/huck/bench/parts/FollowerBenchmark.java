package dev.huck.bench.parts;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.RaftEvent;
import dev.huck.runtime.message.RaftMessage.Append;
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
    private final RaftCoreHarness surroundings = new RaftCoreHarness();
    private final byte[] payload = SetCommandWorkload.entry();
    private LogPosition last = surroundings.raft().last();

    /** Appends one log entry. */
    @Benchmark
    @OperationsPerInvocation(SetCommandWorkload.BATCH_SIZE)
    public long append() {
        LogEntry entry = new LogEntry(last.index() + 1, RaftCoreHarness.TERM, payload);
        surroundings.run(new RaftEvent.MessageReceived(new Append(
                RaftCoreHarness.OTHER,
                RaftCoreHarness.SELF,
                RaftCoreHarness.TERM,
                1,
                1,
                last,
                List.of(entry),
                last.index())));
        last = new LogPosition(entry.index(), entry.term());
        return surroundings.raft().appliedIndex();
    }
}
