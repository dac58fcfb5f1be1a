package dev.huck.runtime.command;

import dev.huck.raft.api.Groups;
import dev.huck.raft.api.admin.GroupInfo;
import dev.huck.raft.api.admin.GroupPlacement;
import dev.huck.runtime.user.AclUser;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The groups that a user may see.
 *
 * @param user null if no group rule restricts the user
 */
record VisibleGroups(Groups groups, @Nullable AclUser user) {
    List<GroupInfo> list() {
        return groups.list().stream()
                .filter(group -> user == null || user.mayUseGroup(group.name()))
                .toList();
    }

    /** Returns the placement, with numbers that count only the visible groups. */
    GroupPlacement placement() {
        GroupPlacement all = groups.placement();
        if (user == null) {
            return all;
        }
        List<GroupInfo> visible = list().stream()
                .filter(group -> !group.name().equals(Groups.DEFAULT))
                .toList();
        return new GroupPlacement(
                all.nodes().stream()
                        .map(node -> new GroupPlacement.NodeLoad(
                                node.id(),
                                node.address(),
                                count(visible, group -> group.nodes().contains(node.id())),
                                count(visible, group -> group.leader().equals(Optional.of(node.id()))),
                                node.isDrained()))
                        .toList(),
                all.isRebalancing(),
                count(visible, group -> group.state() == GroupInfo.State.MOVING));
    }

    private static int count(List<GroupInfo> groups, Predicate<GroupInfo> condition) {
        return (int) groups.stream().filter(condition).count();
    }
}
