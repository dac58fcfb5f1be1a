package dev.huck.coordination.tree;

import dev.huck.coordination.feature.CommandVersions;
import dev.huck.coordination.tree.state.TreeChangeEvent;
import dev.huck.coordination.tree.state.TreeNode;
import dev.huck.coordination.tree.state.TreePath;
import dev.huck.coordination.tree.state.TreeStore;
import dev.huck.coordination.tree.state.TreeTransaction;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lets a user delete a path only if the user may also delete each key below it. That depends on the data, so it is checked when the
 * write is applied. The right to a single key thus suffices to delete that key.
 */
final class DeletionRights {
    private DeletionRights() {}

    /**
     * Returns an operation with the check, if the operation deletes.
     *
     * @param mayRun tests whether the user of the running write may run a command
     */
    static TreeWriteOperation requiredBy(TreeWriteOperation operation, Predicate<Command> mayRun) {
        if (!operation.name().endsWith("delete")) {
            return operation;
        }
        TreeStore.Edit checked = (draft, command, reply) -> {
            int before = draft.events().size();
            operation.edit().run(draft, command, reply);
            List<TreeChangeEvent> events = draft.events();
            for (TreeChangeEvent deleted : events.subList(before, events.size())) {
                require(command, deleted.path(), mayRun);
            }
        };
        return new TreeWriteOperation(
                operation.name(), operation.syntax(), operation.arguments(), checked, operation.summary());
    }

    /** Checks a command of any kind against this node's tree, for a cluster that is below {@link CommandVersions#STRICT_RIGHTS}. */
    static void checkWhileRouting(Caller caller, Command command, TreeNode root) {
        boolean isKeyDelete = command.name().equals("key") && command.count() > 1 && command.is(0, "delete");
        if ((isKeyDelete || (command.name().equals("delete") && command.count() > 0)) && caller.limitedUser() != null) {
            TreePath path = TreePath.of(command, isKeyDelete ? 1 : 0);
            requireSubtree(command, path.text(), root.find(path), part -> caller.refusal(part) == null, 0);
        }
    }

    /** Returns the number of visited nodes, and stops at a number that no command may delete. */
    private static int requireSubtree(
            Command command, String path, @Nullable TreeNode node, Predicate<Command> mayRun, int before) {
        if (node == null) {
            return before;
        }
        if (node.item() != null) {
            require(command, path, mayRun);
        }
        int visited = before + 1;
        for (Map.Entry<String, TreeNode> child : node.children().entrySet()) {
            if (visited > TreeTransaction.MAX_DELETED_NODES) {
                break;
            }
            visited = requireSubtree(command, TreePath.child(path, child.getKey()), child.getValue(), mayRun, visited);
        }
        return visited;
    }

    /** The error does not name the path, which the user may not list. */
    private static void require(Command deletion, String path, Predicate<Command> mayRun) {
        boolean isKeyDelete = deletion.name().equals("key");
        if (!mayRun.test(isKeyDelete ? Command.of("key", "delete", path) : Command.of("delete", path))) {
            throw new CommandException("NOPERM nothing was deleted, because this user may not delete all keys below "
                    + deletion.string(isKeyDelete ? 1 : 0));
        }
    }
}
