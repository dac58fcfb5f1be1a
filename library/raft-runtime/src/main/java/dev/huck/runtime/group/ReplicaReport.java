package dev.huck.runtime.group;

import dev.huck.raft.api.Health;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.Role;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.directory.ReplicaRecord;
import dev.huck.runtime.health.ReadinessCheck;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The health of a replica that the directory of groups assigns to this node, at one moment.
 *
 * @param record the replica according to the directory
 * @param running null if the replica does not run
 * @param status null if the replica does not run
 * @param condition a summary of the replica's health checks
 * @param detail what is wrong, for operators; empty for a healthy replica
 */
public record ReplicaReport(
        String group,
        ReplicaRecord record,
        @Nullable RunningReplica running,
        @Nullable NodeStatus status,
        Condition condition,
        String detail) {

    /** A summary of a replica's health checks. */
    public enum Condition {
        /** The replica votes, and has passed all checks. */
        HEALTHY,
        /** The replica is starting, joining or lagging, which ends without an operator. */
        CATCHING_UP,
        /** The replica knows no leader. */
        NO_LEADER,
        /** The replica can't start, has a stalled thread or a failed state machine, or can't take snapshots. */
        FAILING
    }

    /** @param problem why the replica could not be started; null if no start has failed */
    static ReplicaReport of(
            GroupRecord group, ReplicaRecord record, @Nullable RunningReplica running, @Nullable String problem) {
        if (record.state() == ReplicaRecord.State.LOST || record.state() == ReplicaRecord.State.LEAVING) {
            return new ReplicaReport(group.name(), record, null, null, Condition.CATCHING_UP, "is being replaced");
        }
        if (running == null) {
            return problem == null
                    ? new ReplicaReport(group.name(), record, null, null, Condition.CATCHING_UP, "is starting")
                    : new ReplicaReport(group.name(), record, null, null, Condition.FAILING, "can't start: " + problem);
        }
        Health health = running.node().health().without(Health.DATA);
        List<String> findings = health.checks().stream()
                .filter(check -> !check.passed())
                .map(check -> check.name() + ": " + check.detail())
                .toList();
        boolean isVoter = record.state() == ReplicaRecord.State.VOTER;
        Condition condition;
        if (health.hasFailed(Health.SNAPSHOTS)
                || ReadinessCheck.isFailing(running.context().cluster(), running.runner())) {
            condition = Condition.FAILING;
        } else if (health.hasFailed(Health.LEADER)) {
            condition = Condition.NO_LEADER;
        } else {
            condition = findings.isEmpty() && isVoter ? Condition.HEALTHY : Condition.CATCHING_UP;
        }
        String detail = findings.isEmpty() && !isVoter ? "is joining" : String.join(", ", findings);
        return new ReplicaReport(group.name(), record, running, running.node().status(), condition, detail);
    }

    /** Returns the name of the replica's folder. */
    String folder() {
        return group + "." + record.number();
    }

    public boolean isLeader() {
        return status != null && status.role() == Role.LEADER;
    }
}
