package dev.huck.runtime.group.placement;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.LeaseAware;
import dev.huck.raft.api.RecreationAware;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.Role;
import dev.huck.runtime.apply.StateMachineRunner;
import dev.huck.runtime.connection.LocalClient;
import dev.huck.runtime.connection.SharedConnectionContext;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.group.directory.DirectoryCommands;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Does the work of a group's leader for the directory: reports the leadership, changes the members, and hands over to the
 * preferred leader. One instance for each replica; used on the thread for groups.
 */
public final class GroupLeaderAgent {
    private final DirectoryClient directory;
    private final SharedConnectionContext context;
    private final ClusterAdmin cluster;
    private final StateMachineRunner runner;
    private final LeaderPriorityAgent priorities;
    private final BackgroundStep membership;
    private final BackgroundStep report;

    /** When this node first saw that a replica is leaving, by the replica's number. */
    private final Map<Long, Long> leavingSince = new TreeMap<>();

    private boolean hasRunRecreationCommands;

    /** @param wake asks for another call of {@link #reconcile} */
    public GroupLeaderAgent(
            DirectoryClient directory,
            SharedConnectionContext context,
            StateMachineRunner runner,
            LeaderPriorityAgent priorities,
            Runnable wake) {
        this.priorities = priorities;
        this.directory = directory;
        this.context = context;
        this.cluster = context.cluster();
        this.runner = runner;
        this.membership = new BackgroundStep(directory, wake);
        this.report = new BackgroundStep(directory, wake);
    }

    /** @param group the record of this replica's group, which may lag */
    public void reconcile(GroupRecord group) {
        NodeStatus status = cluster.status();
        if (status.role() != Role.LEADER || status.clusterId() != group.clusterId()) {
            priorities.reconcile(status, group.leader().preferred(), false);
            return;
        }
        if (!status.id().equals(group.leader().node())
                && status.term() > group.leader().term()
                && report.isIdle()) {
            report.start(directory.write(DirectoryCommands.leader(group, status.id(), status.term())));
        }
        if (membership.isIdle() && isStable(status) && !plan(group, status).isEmpty()) {
            membership.start(takeStep(group, status));
        }
        priorities.reconcile(status, group.leader().preferred(), membership.isIdle());
    }

    static boolean isStable(NodeStatus status) {
        return status.configuration().committed() && !status.configuration().joint();
    }

    private List<MembershipPlanner.Step> plan(GroupRecord group, NodeStatus status) {
        Map<String, String> addresses = new TreeMap<>();
        if (!group.isSettled() || status.members().size() != group.replicas().size()) {
            directory.cluster().status().members().forEach(node -> addresses.put(node.id(), node.address()));
        }
        leavingSince.keySet().removeIf(number -> group.replica(number) == null);
        long now = directory.now();
        // A new leader holds blocking commands back for up to one election timeout, and they can move only after that.
        long drainNanos = directory.settings().electionMinNanos() * 3 / 2;
        return MembershipPlanner.plan(
                group,
                status,
                addresses,
                replica -> now - leavingSince.computeIfAbsent(replica.number(), number -> now) > drainNanos,
                cluster::isUnresponsive);
    }

    /**
     * Takes a step that is based on a directory and a configuration that were both current at the same moment: the
     * configuration is the same before and after the directory is read. A membership change is valid only for that
     * configuration. So no replica is promoted after the directory has allowed its deletion.
     */
    private CompletionStage<?> takeStep(GroupRecord known, NodeStatus before) {
        return directory
                .read()
                .thenCompose(latest -> directory
                        .onThread(directory.catchUp(runner))
                        .thenCompose(passed -> {
                            GroupRecord group = latest.group(known.name(), known.id());
                            NodeStatus status = cluster.status();
                            boolean isUnchanged = isStable(status)
                                    && status.role() == Role.LEADER
                                    && status.configuration().index()
                                            == before.configuration().index()
                                    && memberStates(status).equals(memberStates(before));
                            List<MembershipPlanner.Step> steps =
                                    group == null || !isUnchanged ? List.of() : plan(group, status);
                            // Only the steps make a group ready, so the commands precede those of all clients.
                            if (group != null && !steps.isEmpty() && !group.isReady() && !hasRunRecreationCommands) {
                                List<Command> commands = recreationCommands(latest, group);
                                if (!commands.isEmpty()) {
                                    return runRecreationCommands(commands, status.term());
                                }
                            }
                            // A step that keeps failing, such as inviting a node that is down, must not hold up the
                            // others.
                            return group == null || steps.isEmpty()
                                    ? CompletableFuture.completedFuture(true)
                                    : take(steps.get((int) (membership.attempts() % steps.size())), group, status)
                                            .thenApply(done -> true);
                        }));
    }

    private List<Command> recreationCommands(GroupDirectory latest, GroupRecord group) {
        List<Command> commands = new ArrayList<>();
        if (latest.mayBeRecreated(group, directory.cluster().status().term())) {
            context.machine()
                    .capability(RecreationAware.class)
                    .ifPresent(machine -> commands.add(machine.afterRecreation()));
        }
        Duration lease = latest.formerLease(group.name());
        if (!lease.isZero()) {
            context.machine()
                    .capability(LeaseAware.class)
                    .ifPresent(machine -> commands.add(machine.holdGrants(lease)));
        }
        return commands;
    }

    private CompletionStage<Boolean> runRecreationCommands(List<Command> commands, long term) {
        if (commands.isEmpty()) {
            return directory.sync(context, runner, term).thenApply(synced -> hasRunRecreationCommands = true);
        }
        Client client = LocalClient.withoutAudit(LocalClient.fenced(context, runner, term));
        return directory.onThread(client.ask(commands.get(0))).thenCompose(answer -> {
            client.close();
            if (answer.result() instanceof Result.Error error) {
                throw new HuckException.Rejected(error.message());
            }
            return runRecreationCommands(commands.subList(1, commands.size()), term);
        });
    }

    private static List<String> memberStates(NodeStatus status) {
        return status.members().stream()
                .map(member -> member.storeId() + " " + member.voting())
                .sorted()
                .toList();
    }

    private CompletionStage<?> take(MembershipPlanner.Step step, GroupRecord group, NodeStatus status) {
        if (step instanceof MembershipPlanner.ChangeDirectory change) {
            return directory.write(change.command());
        }
        if (step instanceof MembershipPlanner.ChangeMembers change) {
            MembershipChange.Builder builder = MembershipChange.builder();
            return cluster.changeMembersOf(
                    status,
                    switch (change.kind()) {
                        case ADD_LEARNER -> builder.addLearner(change.member());
                        case PROMOTE -> builder.promote(change.member());
                        default -> builder.remove(change.member());
                    });
        }
        CoverageMark.GROUP_SURPLUS_LEADER_TRANSFERS.reach();
        return cluster.transferLeadership(successor(group, status));
    }

    /** Returns a voter that stays, preferably of the highest priority and the preferred leader; empty for the most up-to-date voter. */
    private String successor(GroupRecord group, NodeStatus status) {
        return status.members().stream()
                .filter(member -> member.voter()
                        && !member.id().equals(status.id())
                        && group.nodes().contains(member.id()))
                .filter(member -> !cluster.isUnresponsive(member.storeId()))
                .map(MemberInfo::id)
                .max(Comparator.comparingInt(directory.current()::leaderPriority)
                        .thenComparing(group.leader().preferred()::equals))
                .orElse("");
    }
}
