package dev.huck.runtime.comparison;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.runtime.request.ConnectedClients;
import dev.huck.runtime.request.Proposer;
import dev.huck.runtime.request.ReadBarrier;
import java.util.concurrent.CompletionStage;

/** Gives the {@link StateComparer} access to the group's log. */
public record ComparisonLog(Proposer proposer, ReadBarrier barrier, ConnectedClients clients)
        implements StateComparer.Log {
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
