package dev.huck.runtime.health;

import dev.huck.raft.api.ClusterHealth;
import dev.huck.raft.api.ClusterHealth.GroupHealth;
import dev.huck.raft.api.ClusterHealth.NodeHealth;
import dev.huck.raft.api.ClusterHealth.Problem;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.NodeProblem;
import dev.huck.raft.api.admin.VersionStatus;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.directory.NodeAttributes;
import dev.huck.runtime.health.ReplicaState.Condition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Derives the cluster's health from the replies to one poll.
 */
final class HealthEvaluator {
    private final GroupDirectory directory;
    private final Poll poll;
    private final List<MemberInfo> members;
    private final Map<String, NodeReport> replies;
    private final Set<String> overdue;

    /** @param overdue the names of the groups that have had no leader for longer than an election takes */
    HealthEvaluator(GroupDirectory directory, Poll poll, Set<String> overdue) {
        this.directory = directory;
        this.poll = poll;
        this.members = poll.status.members();
        this.replies = poll.replies;
        this.overdue = overdue;
    }

    ClusterHealth evaluate(VersionStatus versions) {
        Map<Long, Map<String, ReplicaState>> byGroup = new TreeMap<>();
        replies.forEach((node, report) -> report.replicas()
                .forEach(replica -> byGroup.computeIfAbsent(replica.groupId(), id -> new TreeMap<>())
                        .put(node, replica)));

        Map<String, GroupHealth> others = new TreeMap<>();
        for (GroupRecord group : directory.groups().values()) {
            List<String> recorded = group.voters().isEmpty() ? group.nodes() : group.voters();
            others.put(group.name(), group(group.name(), group, recorded, byGroup.getOrDefault(group.id(), Map.of())));
        }
        // The directory of a restarted node lacks groups until the default group has a leader.
        byGroup.forEach((id, replicas) -> {
            if (id >= directory.nextId()) {
                String name = replicas.values().iterator().next().group();
                others.put(name, group(name, null, List.of(), replicas));
            }
        });

        List<String> voters =
                members.stream().filter(MemberInfo::voter).map(MemberInfo::id).toList();
        List<GroupHealth> groups = new ArrayList<>();
        groups.add(group(Groups.DEFAULT, null, voters, byGroup.getOrDefault(0L, Map.of())));
        groups.addAll(others.values());
        return new ClusterHealth(nodes(), groups, problems(), versions);
    }

    /** Several nodes may report the same problem of one node, whose own description is preferred. */
    private List<NodeProblem> problems() {
        Map<NodeProblem, NodeProblem> found =
                new TreeMap<>(Comparator.comparing(NodeProblem::kind).thenComparing(NodeProblem::node));
        for (MemberInfo member : members) {
            for (NodeProblem problem :
                    replies.getOrDefault(member.id(), NodeReport.EMPTY).problems()) {
                if (problem.node().equals(member.id()) || !found.containsKey(problem)) {
                    found.put(problem, problem);
                }
            }
            if (!isUp(member.id())) {
                NodeProblem down = new NodeProblem(
                        NodeProblem.Kind.DOWN,
                        member.id(),
                        "Node " + member.id() + (member.id().equals(member.address()) ? "" : " at " + member.address())
                                + " does not respond: start it, or check its network.");
                found.put(down, down);
            }
        }
        List<NodeProblem> problems = new ArrayList<>(found.values());
        problems.addAll(poll.links().problems(this::describe));
        problems.sort(Comparator.comparing(NodeProblem::kind));
        return problems;
    }

    /** Firewalls and routes know a node by its address. */
    private String describe(String id) {
        return members.stream()
                .filter(member -> member.id().equals(id) && !member.address().equals(id))
                .map(member -> id + " (" + member.address() + ")")
                .findFirst()
                .orElse(id);
    }

    private List<NodeHealth> nodes() {
        List<NodeHealth> nodes = new ArrayList<>();
        for (MemberInfo member : members) {
            NodeAttributes attributes = directory.attributesOf(member.id());
            Optional<String> zone = Optional.of(attributes.zone()).filter(name -> !name.isEmpty());
            nodes.add(new NodeHealth(
                    member.id(),
                    member.address(),
                    zone,
                    attributes.leaderPriority(),
                    isUp(member.id()),
                    Optional.ofNullable(replies.get(member.id())).map(NodeReport::details),
                    poll.links().unreachedBy(member.id())));
        }
        nodes.sort(Comparator.comparing((NodeHealth node) -> node.zone().orElse(""))
                .thenComparing(NodeHealth::id));
        return nodes;
    }

    private boolean isUp(String node) {
        return replies.containsKey(node);
    }

    /**
     * @param recordedVoters count if no replica knows the group's configuration
     * @param replicas by the id of their node
     */
    private GroupHealth group(
            String name,
            @Nullable GroupRecord record,
            List<String> recordedVoters,
            Map<String, ReplicaState> replicas) {
        List<String> voters = replicas.values().stream()
                .filter(replica -> !replica.voters().isEmpty())
                .max(Comparator.comparing((ReplicaState replica) -> hasWorkingLeader(replica, replicas))
                        .thenComparingLong(ReplicaState::configurationIndex))
                .map(ReplicaState::voters)
                .orElse(recordedVoters)
                .stream()
                .sorted()
                .toList();
        boolean isCreated = record == null || (record.isReady() && !record.isRestoring());
        Optional<ReplicaState> led = replicas.values().stream()
                .filter(replica -> isCreated && hasWorkingLeader(replica, replicas))
                .filter(replica -> servesThisNode(name, replica, replicas))
                .findFirst();
        Optional<String> leader = led.map(ReplicaState::leader);
        List<String> healthy = voters.stream()
                .filter(node -> isHealthy(replicas.get(node), led))
                .toList();

        List<Problem> problems = new ArrayList<>();
        // Replicas that join or leave may form a quorum, but serve no clients.
        boolean isUnreachable = leader.isPresent()
                && record != null
                && record.voters().stream()
                        .noneMatch(node -> replicas.containsKey(node) && !poll.indirect.contains(node));
        if (isUnreachable
                || (leader.isEmpty()
                        && (overdue.contains(name)
                                || (record != null && record.isRestoring())
                                || !isMajority(voters, this::isUp)))) {
            problems.add(Problem.UNAVAILABLE);
        }
        if (healthy.size() < (record == null ? voters.size() : record.wantedReplicas())) {
            problems.add(Problem.UNDER_REPLICATED);
        }
        if (voters.stream()
                .mapToInt(node -> directory.countInZoneOf(node, voters))
                .anyMatch(inZone -> inZone > 1 && 2 * inZone >= voters.size())) {
            problems.add(Problem.NOT_SPREAD);
        }
        return new GroupHealth(name, leader, voters, healthy, problems);
    }

    /** Whether the leader that a replica names works, and is followed by a majority. */
    private boolean hasWorkingLeader(ReplicaState named, Map<String, ReplicaState> replicas) {
        Predicate<String> follows = node -> {
            ReplicaState replica = replicas.get(node);
            return replica != null
                    && hasSameLeader(replica, named)
                    && !(node.equals(named.leader()) && replica.condition() == Condition.FAILING);
        };
        return follows.test(named.leader()) && isMajority(named.voters(), follows);
    }

    /**
     * Whether the leader that a replica names serves this node's clients. A local replica must reach its leader, whereas a node
     * without one relays commands to any voter. With shards, the default group has no keys, and clients rarely need it.
     */
    private boolean servesThisNode(String group, ReplicaState named, Map<String, ReplicaState> replicas) {
        if (!poll.indirect.contains(named.leader())
                || (group.equals(Groups.DEFAULT) && directory.shards().count() > 0)) {
            return true;
        }
        return !replicas.containsKey(poll.status.id())
                && replicas.entrySet().stream()
                        .filter(replica ->
                                named.voters().contains(replica.getKey()) && !poll.indirect.contains(replica.getKey()))
                        .allMatch(replica -> hasSameLeader(replica.getValue(), named));
    }

    /** During an election, a replica is healthy without knowing a leader. */
    private static boolean isHealthy(@Nullable ReplicaState replica, Optional<ReplicaState> led) {
        return replica != null
                && replica.condition() == Condition.HEALTHY
                && (led.isEmpty() || hasSameLeader(replica, led.get()));
    }

    private static boolean hasSameLeader(ReplicaState one, ReplicaState other) {
        return one.term() == other.term() && one.leader().equals(other.leader());
    }

    private static boolean isMajority(List<String> voters, Predicate<String> counts) {
        return 2 * voters.stream().filter(counts).count() > voters.size();
    }
}
