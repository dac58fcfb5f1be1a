package dev.huck.raft.core.node;

import dev.huck.raft.core.check.NodeView;
import dev.huck.raft.core.host.Budget;
import dev.huck.raft.core.replica.EventLoop;
import dev.huck.raft.core.session.Clients;
import java.util.function.Supplier;

/**
 * Exposes the memory that a node holds outside the consensus core, for invariant checks in tests that run the node on
 * one thread.
 */
public record NodeMemory(Budget budget, EventLoop loop, Supplier<Clients> replicated) implements NodeView {

    @Override
    public long commandBytes() {
        return budget.held();
    }

    @Override
    public long forwardedBytes() {
        return loop.forwardedBeforeLast();
    }

    @Override
    public int messagesHeldBack() {
        return loop.messagesHeldBack();
    }

    @Override
    public long earlyBytes() {
        return loop.earlyBytes();
    }

    @Override
    public Arrived arrived() {
        return loop.arrivals().view();
    }

    @Override
    public int waiting() {
        return replicated.get().waiting().size();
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
    public long sessionBytesAnew() {
        return replicated.get().sessions().bytesAnew();
    }
}
