package dev.huck.raft.core.node;

import dev.huck.raft.core.consensus.invariant.NodeMemoryView;
import dev.huck.raft.core.platform.jvm.ClientMemoryBudget;
import dev.huck.raft.core.replica.loop.RaftEventLoop;
import dev.huck.raft.core.server.machine.ReplicatedClientState;
import java.util.function.Supplier;

/**
 * Exposes the memory that a node holds outside the consensus core, for invariant checks in tests that run the node on
 * one thread.
 */
public record RaftNodeMemoryView(
        ClientMemoryBudget budget, RaftEventLoop loop, Supplier<ReplicatedClientState> replicated)
        implements NodeMemoryView {

    @Override
    public long commandBytes() {
        return budget.held();
    }

    @Override
    public long forwardedBytes() {
        return loop.forwardedBytesExceptNewest();
    }

    @Override
    public int messagesHeldBack() {
        return loop.messagesHeldBack();
    }

    @Override
    public long earlyBytes() {
        return loop.deferredBytes();
    }

    @Override
    public InboundBytes inboundBytes() {
        return loop.arrivals().view();
    }

    @Override
    public int blockedCommands() {
        return replicated.get().blockedCommands().size();
    }

    @Override
    public int sessions() {
        return replicated.get().sessions().size();
    }

    @Override
    public long sessionBytes() {
        return replicated.get().sessions().bytes();
    }

    @Override
    public long recomputeSessionBytes() {
        return replicated.get().sessions().recomputeBytes();
    }
}
