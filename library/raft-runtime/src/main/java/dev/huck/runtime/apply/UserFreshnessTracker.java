package dev.huck.runtime.apply;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.engine.EngineStatus;
import dev.huck.runtime.user.AuthenticationUserTable;
import dev.huck.runtime.user.UserFreshness;
import dev.huck.runtime.user.UserFreshnessSource;
import java.util.concurrent.TimeUnit;

/** Tells how well a node that has just started knows the cluster's users. Thread-safe. */
public final class UserFreshnessTracker implements UserFreshnessSource {
    private final ClusterAdmin cluster;
    private final StateMachineRunner runner;
    private final AuthenticationUserTable users;
    /** How long after its start the node expects to hear from a leader. */
    private final long leaderWaitNanos;

    private final Options options;

    private volatile boolean isCurrent;

    public UserFreshnessTracker(
            ClusterAdmin cluster, StateMachineRunner runner, AuthenticationUserTable users, Options options) {
        this.cluster = cluster;
        this.runner = runner;
        this.users = users;
        this.options = options;
        this.leaderWaitNanos = Math.max(
                TimeUnit.NANOSECONDS.convert(options.leaderPatience()),
                options.electionTimeoutMax().toNanos());
    }

    @Override
    public UserFreshness get() {
        if (isCurrent) {
            return UserFreshness.CURRENT;
        }
        if (runner.startup().isStarting()) {
            return UserFreshness.UNKNOWN;
        }
        EngineStatus engine = cluster.engineStatus();
        if (runner.appliedIndex() >= engine.catchUpIndex()) {
            users.endPreview();
            isCurrent = true;
            return UserFreshness.CURRENT;
        }
        NodeStatus status = cluster.status();
        // The log of a node that is joining, or that has lost entries, may lack a password of any age.
        boolean hasWholeLog = engine.recovering().equals("no")
                && status.members().stream().anyMatch(member -> member.storeId() == status.storeId());
        boolean isAlone = status.members().stream().allMatch(member -> member.storeId() == status.storeId());
        boolean cannotCatchUp = runner.outOfServiceError() != null
                || (status.leader().isEmpty() && runner.startup().nanosSinceStart() > leaderWaitNanos);
        return hasWholeLog && (isAlone || cannotCatchUp) ? UserFreshness.AS_OF_OWN_LOG : UserFreshness.UNKNOWN;
    }

    @Override
    public String refusal() {
        String awaited =
                runner.startup().isStarting() ? "" : cluster.engineStatus().bootstrapStatus();
        return awaited.isEmpty()
                ? UserFreshnessSource.super.refusal()
                : "CLUSTERDOWN there is no cluster yet: " + awaited;
    }

    /** Without a leader, a command waits until after a member has fallen back on its own log. */
    @Override
    public long waitNanos() {
        boolean hasLeader =
                !runner.startup().isStarting() && cluster.status().leader().isPresent();
        return leaderWaitNanos + (hasLeader ? options.requestTimeout() : options.heartbeat()).toNanos();
    }
}
