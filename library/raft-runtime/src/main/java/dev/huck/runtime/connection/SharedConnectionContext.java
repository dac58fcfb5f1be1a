package dev.huck.runtime.connection;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.machine.CurrentStateMachineHolder;
import dev.huck.runtime.memory.ClientMemoryBudget;
import dev.huck.runtime.metrics.ClientCounters;
import dev.huck.runtime.metrics.NodeMetrics;
import dev.huck.runtime.pubsub.PubSubService;
import dev.huck.runtime.request.ConnectedClients;
import dev.huck.runtime.request.Proposer;
import dev.huck.runtime.user.Authenticator;
import dev.huck.runtime.user.ConnectionPrincipal;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The objects that all connections of a node share.
 *
 * @param proposer receives the commands that need the log or the leader
 * @param cluster knows the other members
 * @param commands the commands that the node answers itself
 * @param current provides the current state machine instance, which routes all other commands
 * @param pubSub this node's subscribers and {@code MONITOR} clients
 * @param preparer the threads that prepare commands
 * @param budget limits the memory of clients' commands and replies
 * @param counters the statistics about clients that {@code INFO} reports
 * @param clock returns monotonic time in nanoseconds
 * @param wallClock returns nanoseconds since the epoch
 */
public record SharedConnectionContext(
        Proposer proposer,
        ClusterAdmin cluster,
        BuiltInCommandTable commands,
        CurrentStateMachineHolder current,
        Authenticator authenticator,
        PubSubService pubSub,
        ConnectionRegistry connections,
        ConnectedClients clients,
        CommandPreparer preparer,
        ClientMemoryBudget budget,
        NodeMetrics metrics,
        ClientCounters counters,
        LongSupplier clock,
        LongSupplier wallClock,
        GroupContext group) {

    /** Returns the current state machine instance. Thread-safe. */
    public Machine machine() {
        return current.machine();
    }

    /** Changes the membership for an operator; see {@link ClusterAdmin#changeMembers}. */
    public CompletionStage<Void> changeMembers(MembershipChange change) {
        String refusal = group.refusal(change);
        return refusal == null
                ? cluster.changeMembers(change)
                : CompletableFuture.failedFuture(new HuckException.Rejected(refusal));
    }

    /** Returns the user of a new connection; {@code description} describes the client for {@code ACL LOG}. */
    ConnectionPrincipal newPrincipal(String remote, Supplier<String> description) {
        return ConnectionPrincipal.ofNewConnection(authenticator, group.name(), remote, description);
    }
}
