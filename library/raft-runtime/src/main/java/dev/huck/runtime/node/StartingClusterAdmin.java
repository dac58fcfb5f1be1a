package dev.huck.runtime.node;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.admin.ConfigurationInfo;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.Role;
import dev.huck.runtime.apply.StateMachineStartup;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.engine.ClusterAdmin;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Stands in for the engine's cluster while the node loads its snapshot at startup. Rejects all administration. */
record StartingClusterAdmin(NodeStatus status) implements ClusterAdmin {
    /** Returns the status of a node that has not read its log yet, and so knows no term, index or member. */
    static NodeStatus startupStatus(String nodeId, long storeId, Role role) {
        ConfigurationInfo none = Configuration.EMPTY.describe(0);
        return new NodeStatus(nodeId, storeId, 0, role, 0, Optional.empty(), 0, 0, 0, 0, List.of(), none);
    }

    @Override
    public boolean isUnresponsive(long member) {
        return false;
    }

    @Override
    public CompletionStage<Void> changeMembers(MembershipChange change) {
        return rejected();
    }

    @Override
    public CompletionStage<Void> transferLeadership(String idOrAddress) {
        return rejected();
    }

    @Override
    public CompletionStage<Long> snapshot() {
        return rejected();
    }

    @Override
    public CompletionStage<Void> shrinkLog() {
        return rejected();
    }

    @Override
    public CompletionStage<List<Map.Entry<String, String>>> peers() {
        return rejected();
    }

    private static <T> CompletionStage<T> rejected() {
        return CompletableFuture.failedFuture(new HuckException.Rejected(StateMachineStartup.STARTING_ERROR));
    }
}
