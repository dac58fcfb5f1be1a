package dev.huck.runtime.group;

import dev.huck.raft.api.Groups;
import dev.huck.raft.api.admin.GroupInfo;
import dev.huck.raft.api.admin.GroupPlacement;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.placement.PlacementPlanner;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Describes the groups for operators and applications. */
final class GroupReports {
    private GroupReports() {}

    /** @param home the status of the default group */
    static List<GroupInfo> list(GroupDirectory directory, NodeStatus home) {
        List<GroupInfo> groups = new ArrayList<>();
        groups.add(new GroupInfo(
                Groups.DEFAULT,
                0,
                Groups.DEFAULT,
                GroupInfo.State.READY,
                home.members().stream()
                        .filter(member -> home.leader().equals(Optional.of(member.address())))
                        .map(MemberInfo::id)
                        .findAny(),
                home.members().stream().map(MemberInfo::id).toList(),
                home.members().stream()
                        .filter(MemberInfo::voter)
                        .map(MemberInfo::id)
                        .toList()));
        directory.groups().values().forEach(group -> groups.add(info(group)));
        return groups;
    }

    static GroupInfo info(GroupRecord group) {
        return new GroupInfo(
                group.name(),
                group.id(),
                group.kind(),
                state(group),
                Optional.of(group.leader().node()).filter(node -> !node.isEmpty()),
                group.nodes().stream().sorted().toList(),
                group.voters().stream().sorted().toList());
    }

    private static GroupInfo.State state(GroupRecord group) {
        if (!group.isReady() || group.isRestoring()) {
            return GroupInfo.State.CREATING;
        }
        return group.isSettled() && group.placement().missing() == 0 ? GroupInfo.State.READY : GroupInfo.State.MOVING;
    }

    /** @param limit the maximum number of replicas on one node */
    static GroupPlacement placement(GroupDirectory directory, NodeStatus home, int limit) {
        List<GroupPlacement.NodeLoad> nodes = home.members().stream()
                .map(member -> new GroupPlacement.NodeLoad(
                        member.id(),
                        member.address(),
                        directory.groupsOn(member.id()).size(),
                        (int) directory.groups().values().stream()
                                .filter(group -> group.leader().node().equals(member.id()))
                                .count(),
                        directory.drained().contains(member.id())))
                .toList();
        List<String> ids = nodes.stream().map(GroupPlacement.NodeLoad::id).toList();
        return new GroupPlacement(
                nodes, directory.isRebalancing(), new PlacementPlanner(directory, ids, limit).movesLeft());
    }
}
