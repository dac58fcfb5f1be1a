package dev.huck.raft.core.server.connection;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.MembershipChange;
import dev.huck.raft.core.engine.ClusterAdmin;
import dev.huck.raft.core.platform.jvm.ClientCounters;
import dev.huck.raft.core.platform.jvm.ClientMemoryBudget;
import dev.huck.raft.core.platform.jvm.NodeMetrics;
import dev.huck.raft.core.server.acl.Authenticator;
import dev.huck.raft.core.server.acl.ConnectionPrincipal;
import dev.huck.raft.core.server.apply.ConnectedClients;
import dev.huck.raft.core.server.machine.CurrentStateMachineHolder;
import dev.huck.raft.core.server.pubsub.PubSubService;
import dev.huck.raft.core.server.request.Proposer;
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
