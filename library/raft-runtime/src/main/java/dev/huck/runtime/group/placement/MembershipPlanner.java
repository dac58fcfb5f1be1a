package dev.huck.runtime.group.placement;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.Voting;
import dev.huck.runtime.group.directory.DirectoryCommands;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.directory.ReplicaRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Compares the members of a group with its record in the directory, and lists the steps that bring them closer. Pure.
 *
 * <p>A replica joins as a learner, which counts in no quorum, and is promoted by a second change. A replica leaves only after
 * the directory says so, and its node deletes it only after the directory says that it is no member.
 */
final class MembershipPlanner {
    /** A learner that lags by more entries is not promoted yet. */
    private static final long MAX_LAG_ENTRIES = 1000;

    /** Something that a group's leader should do. */
    sealed interface Step {}

    record ChangeDirectory(Command command) implements Step {}

    record ChangeMembers(MembershipChange.Kind kind, String member) implements Step {}

    record TransferLeadership() implements Step {}

    private final GroupRecord group;
    private final NodeStatus status;
    private final Map<String, String> addresses;
    private final Predicate<ReplicaRecord> hasDrainedClients;
    private final LongPredicate isUnresponsive;
    private final List<Step> steps = new ArrayList<>();

    private MembershipPlanner(
            GroupRecord group,
            NodeStatus status,
            Map<String, String> addresses,
            Predicate<ReplicaRecord> hasDrainedClients,
            LongPredicate isUnresponsive) {
        this.isUnresponsive = isUnresponsive;
        this.group = group;
        this.status = status;
        this.addresses = addresses;
        this.hasDrainedClients = hasDrainedClients;
    }

    /**
     * Returns the steps, any one of which may be taken.
     *
     * @param status of the group's leader, with a committed configuration
     * @param addresses of the cluster's nodes, by id
     * @param hasDrainedClients whether a leaving replica has had the time to send its clients elsewhere
     * @param isUnresponsive whether the leader does not hear from the member with a store id
     */
    static List<Step> plan(
            GroupRecord group,
            NodeStatus status,
            Map<String, String> addresses,
            Predicate<ReplicaRecord> hasDrainedClients,
            LongPredicate isUnresponsive) {
        MembershipPlanner planner = new MembershipPlanner(group, status, addresses, hasDrainedClients, isUnresponsive);
        status.members().forEach(planner::planMember);
        group.replicas().forEach(planner::planReplica);
        return planner.steps;
    }

    /** Whether a learner is close enough to its leader to be promoted. */
    static boolean hasCaughtUp(MemberInfo learner, NodeStatus leader) {
        long needed = Math.max(leader.snapshotIndex(), leader.commitIndex() - MAX_LAG_ENTRIES);
        return learner.appliedIndex().orElse(needed) >= needed;
    }

    private static boolean isSame(ReplicaRecord replica, MemberInfo member) {
        return replica.storeId() == member.storeId() && replica.node().equals(member.id());
    }

    /** A delayed invitation may add a replica that has already left the directory. */
    private void planMember(MemberInfo member) {
        if (group.replicas().stream().noneMatch(replica -> isSame(replica, member))) {
            remove(member);
        }
    }

    private void remove(MemberInfo member) {
        steps.add(
                member.storeId() == status.storeId()
                        ? new TransferLeadership()
                        : new ChangeMembers(MembershipChange.Kind.REMOVE, member.id()));
    }

    private void planReplica(ReplicaRecord replica) {
        MemberInfo member = status.members().stream()
                .filter(each -> isSame(replica, each))
                .findAny()
                .orElse(null);
        if (replica.state() == ReplicaRecord.State.LEAVING) {
            if (member == null) {
                steps.add(new ChangeDirectory(DirectoryCommands.removed(group, replica)));
            } else if (group.nodes().contains(replica.node()) && mayBeNeededForQuorum(member)) {
                // The node is wanted again, and the other voters may have no quorum without this replica.
                steps.add(new ChangeDirectory(DirectoryCommands.reinstate(group, replica)));
            } else if (member.storeId() == status.storeId() || hasDrainedClients.test(replica)) {
                remove(member);
            }
        } else if (replica.state() == ReplicaRecord.State.LOST) {
            // A folder that was put back is claimed again. If its replica leads, the group may have no other replica.
            if (replica.storeId() != status.storeId()) {
                steps.add(new ChangeDirectory(DirectoryCommands.retire(group, replica)));
            }
        } else if (!group.nodes().contains(replica.node())) {
            planSurplus(replica, member);
        } else if (replica.state() != ReplicaRecord.State.NEW) {
            planJoin(replica, member);
        }
    }

    private boolean mayBeNeededForQuorum(MemberInfo member) {
        return member.storeId() == status.storeId()
                || (member.voter()
                        && !isUnresponsive.test(member.storeId())
                        && status.members().stream()
                                .anyMatch(other -> other.voter() && isUnresponsive.test(other.storeId())));
    }

    private void planSurplus(ReplicaRecord replica, @Nullable MemberInfo member) {
        if (member != null && member.voter() && !haveAllJoined()) {
            return;
        }
        steps.add(
                replica.storeId() == status.storeId() && replica.node().equals(status.id())
                        ? new TransferLeadership()
                        : new ChangeDirectory(DirectoryCommands.retire(group, replica)));
    }

    private boolean haveAllJoined() {
        return group.hasAllVoters()
                && status.members().stream()
                        .filter(member -> member.voting() == Voting.VOTER)
                        .map(MemberInfo::id)
                        .toList()
                        .containsAll(group.nodes());
    }

    private void planJoin(ReplicaRecord replica, @Nullable MemberInfo member) {
        String address = addresses.get(replica.node());
        if (member == null) {
            if (address != null
                    && status.members().stream().noneMatch(other -> other.id().equals(replica.node()))) {
                steps.add(new ChangeMembers(MembershipChange.Kind.ADD_LEARNER, address));
            }
        } else if (member.voting() == Voting.LEARNER) {
            if (hasCaughtUp(member, status)) {
                steps.add(new ChangeMembers(MembershipChange.Kind.PROMOTE, member.id()));
            }
        } else if (member.voting() == Voting.VOTER && replica.state() == ReplicaRecord.State.CLAIMED) {
            steps.add(new ChangeDirectory(DirectoryCommands.joined(group, replica)));
        }
    }
}
