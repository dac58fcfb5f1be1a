package dev.huck.raft.core.replica.monitor;

import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.consensus.RaftEffect;
import dev.huck.raft.core.consensus.invariant.ConsensusMemoryLimitsCheck;
import dev.huck.raft.core.consensus.invariant.SingleNodeInvariantChecker;
import java.util.List;

/**
 * Checks the consensus core's invariants after every event-loop iteration. A violation throws, and none of that
 * iteration's effects is executed.
 */
public final class RuntimeInvariantChecker {
    private final SingleNodeInvariantChecker invariants =
            new SingleNodeInvariantChecker(SingleNodeInvariantChecker.THROW);
    private final RaftInvariantView core;
    private final ConsensusMemoryLimitsCheck memory;

    public RuntimeInvariantChecker(Raft raft) {
        this.core = new RaftInvariantView(raft);
        this.memory = new ConsensusMemoryLimitsCheck(SingleNodeInvariantChecker.THROW, raft.limits());
    }

    public void checkAfter(List<RaftEffect> effects) {
        for (RaftEffect effect : effects) {
            if (effect instanceof RaftEffect.Persist persist) {
                if (persist.reset() != null) {
                    invariants.truncated(core, persist.reset().index() + 1);
                } else if (persist.truncateFrom() > 0) {
                    invariants.truncated(core, persist.truncateFrom());
                }
            }
        }
        invariants.checkAfterSteps(core);
        memory.observe(core, core.raft().memoryUsage());
    }
}
