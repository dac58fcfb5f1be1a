package dev.huck.bench.parts;

import dev.huck.raft.api.Command;
import dev.huck.raft.core.consensus.RaftEvent;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/**
 * Measures the consensus core of a three-node cluster's leader: a batch of commands is proposed, persisted,
 * acknowledged by both followers, and committed.
 */
@State(Scope.Thread)
public class LeaderBenchmark {
    private final RaftCoreHarness surroundings = RaftCoreHarness.ofLeader();
    private final List<Command> commands = SetCommandWorkload.commands();

    /** Commits one log entry. */
    @Benchmark
    @OperationsPerInvocation(SetCommandWorkload.BATCH_SIZE)
    public long commit() {
        surroundings.run(new RaftEvent.Propose(1, commands, 1, 1, null));
        return surroundings.raft().appliedIndex();
    }
}
