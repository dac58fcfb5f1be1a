package dev.huck.raft.core.server.apply;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.raft.core.server.divergence.StateComparer;
import dev.huck.raft.core.server.request.Proposer;
import java.util.concurrent.CompletionStage;

/** Gives the {@link StateComparer} access to the group's log. */
record ComparisonLog(Proposer proposer, ReadBarrier barrier, ConnectedClients clients) implements StateComparer.Log {
    @Override
    public boolean isLeader() {
        return proposer.state().isLeader();
    }

    @Override
    public CompletionStage<Void> catchUp() {
        return barrier.passWithin(barrier.timeoutNanos());
    }

    @Override
    public CompletionStage<Result> write(Command command) {
        return clients.openWaitingAndForwarding().writeAndClose(command);
    }
}
