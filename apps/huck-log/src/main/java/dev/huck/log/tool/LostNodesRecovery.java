package dev.huck.log.tool;

import dev.huck.raft.api.Groups;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.Voting;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Forces a configuration on each group of a node that can't continue without the lost nodes. A group that still has a
 * quorum is left alone, and so is a group with another surviving replica, unless the operator says that this replica is
 * the newest. So the same command is safe on every surviving node.
 */
final class LostNodesRecovery implements NodeDirectory.Change {
    private final Set<String> lost;
    private final Set<String> newest;

    /** The forced groups by name. The default group is last, because its lock keeps the node from starting meanwhile. */
    private final Map<String, NodeDirectory.Change> changes = new LinkedHashMap<>();

    /** Why each other group is not forced, by name. */
    private final Map<String, List<String>> skipped = new LinkedHashMap<>();

    private LostNodesRecovery(Set<String> lost, Set<String> newest) {
        this.lost = lost;
        this.newest = newest;
    }

    /**
     * @param lost the ids or addresses of the nodes that are gone for good
     * @param newest the groups of which this node has the newest surviving replica
     */
    static LostNodesRecovery plan(NodeDirectory node, Set<String> lost, Set<String> newest) {
        Map<String, NodeDirectory> groups = new LinkedHashMap<>();
        for (String label : node.groups()) {
            groups.put(label.replaceFirst("\\.\\d+$", ""), node.group(label));
        }
        groups.put(Groups.DEFAULT, node.group(Groups.DEFAULT));
        Map<String, NodeDirectory.Info> infos = new LinkedHashMap<>();
        groups.forEach((name, group) -> infos.put(name, group.info()));
        LostNodesRecovery recovery = new LostNodesRecovery(lost, newest);
        String self = recovery.checkNames(infos);
        infos.forEach((name, info) -> recovery.planGroup(name, groups.getOrDefault(name, node), info, self));
        return recovery;
    }

    /** Refuses mistyped names, and returns this node's id. */
    private String checkNames(Map<String, NodeDirectory.Info> infos) {
        NodeDirectory.Info.Identity self = infos.values().stream()
                .flatMap(info -> info.identity().stream())
                .findFirst()
                .orElseThrow(() -> refusal("this node's id is lost with its file 'node': omit --lost"));
        if (lost.contains(self.id()) || lost.contains(self.address())) {
            throw refusal("this is the directory of node " + self.id() + ", which --lost names as lost");
        }
        List<MemberInfo> members =
                infos.values().stream().flatMap(info -> info.members().stream()).toList();
        for (String name : lost) {
            if (members.stream()
                    .noneMatch(each -> each.id().equals(name) || each.address().equals(name))) {
                throw refusal("no group here has the member '" + name + "', so omit it from --lost. The members are "
                        + ids(members));
            }
        }
        for (String name : newest) {
            if (!infos.containsKey(name)) {
                throw refusal("there is no group '" + name + "' here, only " + String.join(", ", infos.keySet()));
            }
        }
        return self.id();
    }

    private void planGroup(String name, NodeDirectory group, NodeDirectory.Info info, String self) {
        List<MemberInfo> others = info.members().stream()
                .filter(member -> !isLost(member) && !member.id().equals(self))
                .toList();
        if (hasQuorum(info.members(), this::isLost)) {
            skip(name, "Not changed, because a majority of its voters has survived.");
        } else if (!others.isEmpty() && !newest.contains(name)) {
            skip(name, describeChoice(name, info, others));
        } else {
            try {
                changes.put(name, group.forceConfiguration());
            } catch (HuckException.StartFailed | HuckException.StorageFailed e) {
                if (name.equals(Groups.DEFAULT)) {
                    throw e;
                }
                skip(
                        name,
                        "Not changed, because this replica has no usable data. If no other replica has survived, use"
                                + " RAFT GROUP RESTORE once the cluster runs.");
            }
        }
    }

    private void skip(String name, String reason) {
        skipped.put(name, List.of(reason));
    }

    private static String describeChoice(String name, NodeDirectory.Info info, List<MemberInfo> others) {
        String end = info.log()
                .filter(log -> log.last() > 0)
                .map(log -> "term=" + log.term() + " last=" + log.last())
                .or(() -> info.snapshots().stream()
                        .findFirst()
                        .map(snapshot -> "term=" + snapshot.term() + " last=" + snapshot.index()))
                .orElse("no entries");
        return "Not changed, although it has lost its majority, because " + ids(others)
                + " may have newer data. This replica has " + end + ". Add --newest " + name
                + " on one node only: that with the highest term, and then the highest last."
                + (name.equals(Groups.DEFAULT)
                        ? " On each other node, then move everything except the folder groups out of the directory,"
                                + " and start the node with its old id and --join."
                        : "");
    }

    private boolean isLost(MemberInfo member) {
        return lost.contains(member.id()) || lost.contains(member.address());
    }

    /** A joint configuration needs a majority of its old voters and of its new voters (Raft §6). */
    static boolean hasQuorum(List<MemberInfo> members, Predicate<MemberInfo> isLost) {
        Predicate<MemberInfo> isOldVoter = member -> (member.voter() && member.voting() != Voting.INCOMING)
                || member.voting() == Voting.OUTGOING
                || member.voting() == Voting.DEMOTED;
        return hasMajority(members.stream().filter(MemberInfo::voter).toList(), isLost)
                && hasMajority(members.stream().filter(isOldVoter).toList(), isLost);
    }

    private static boolean hasMajority(List<MemberInfo> voters, Predicate<MemberInfo> isLost) {
        return 2 * voters.stream().filter(isLost).count() < voters.size();
    }

    private static String ids(List<MemberInfo> members) {
        return String.join(", ", members.stream().map(MemberInfo::id).collect(Collectors.toCollection(TreeSet::new)));
    }

    private static HuckException refusal(String reason) {
        return new HuckException.StartFailed("ERR " + reason, null);
    }

    @Override
    public List<String> steps() {
        return merge(ofChanges(NodeDirectory.Change::steps));
    }

    @Override
    public List<String> losses() {
        List<String> losses = new ArrayList<>(merge(ofChanges(NodeDirectory.Change::losses)));
        losses.addAll(merge(skipped));
        return losses;
    }

    @Override
    public List<String> carryOut() {
        Map<String, List<String>> advice = ofChanges(NodeDirectory.Change::carryOut);
        List<String> next =
                new ArrayList<>(List.of("Run force-config with the same --lost on each other surviving node."));
        next.addAll(advice.getOrDefault(Groups.DEFAULT, List.of()));
        next.add("Once the cluster runs, RAFT GROUP RESTORE brings back each group that had no surviving replica.");
        return next;
    }

    private Map<String, List<String>> ofChanges(Function<NodeDirectory.Change, List<String>> lines) {
        Map<String, List<String>> byGroup = new LinkedHashMap<>();
        changes.forEach((name, change) -> byGroup.put(name, lines.apply(change)));
        return byGroup;
    }

    /** Returns each distinct line once, after the names of the groups that have it. */
    private static List<String> merge(Map<String, List<String>> byGroup) {
        Map<String, List<String>> groupsByLine = new LinkedHashMap<>();
        byGroup.forEach((name, lines) -> lines.forEach(line ->
                groupsByLine.computeIfAbsent(line, key -> new ArrayList<>()).add(name)));
        return groupsByLine.entrySet().stream()
                .map(each -> "Group " + String.join(", ", each.getValue()) + ": " + each.getKey())
                .toList();
    }
}
