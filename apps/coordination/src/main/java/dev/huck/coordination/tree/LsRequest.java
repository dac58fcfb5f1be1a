package dev.huck.coordination.tree;

import dev.huck.coordination.tree.state.TreeNode;
import dev.huck.coordination.tree.state.TreePath;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.ReadContext;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The parsed arguments of {@code LS}, and the tree traversal that answers the command. */
final class LsRequest {
    private TreePath path = TreePath.ROOT;
    /** The value of {@code COUNT}; 0 lists all nodes, and fails if there are too many. */
    private int limit;

    private @Nullable TreePath after;

    private LsRequest() {}

    static LsRequest of(Command command) {
        LsRequest request = new LsRequest();
        int at = 0;
        if (command.count() % 2 == 1) {
            request.path = TreePath.of(command, at++);
        }
        for (; at < command.count(); at += 2) {
            if (command.is(at, "count")) {
                request.limit = (int) TreeLimits.number("COUNT", 1, TreeLimits.MAX_LISTED_NODES, command, at + 1);
            } else if (command.is(at, "after")) {
                request.after = TreePath.of(command, at + 1);
            } else {
                throw new CommandException("ERR LS takes a path, COUNT nodes and AFTER path");
            }
        }
        if (request.after != null && !request.after.isBelow(request.path)) {
            throw new CommandException("ERR " + request.after + " is not below " + request.path);
        }
        return request;
    }

    /** Returns the prefix of the listed paths. */
    static List<String> keyPrefixes(Command command) {
        return List.of(of(command).path.prefixOfDescendants());
    }

    /** Returns the listed paths with their versions, each parent before its children. */
    Map<String, Long> of(TreeNode root, ReadContext context) {
        TreeNode top = root.find(path);
        if (top == null || !(top.exists(context) || path.isRoot())) {
            throw new CommandException("NOTFOUND " + path + " does not exist");
        }
        Map<String, Long> found = new LinkedHashMap<>();
        List<String> from = after == null ? List.of() : after.names().subList(path.depth(), after.depth());
        boolean all = list(path.text(), top, from, context, found);
        if (!all && limit == 0) {
            throw new CommandException("TOOLARGE there are more than " + TreeLimits.MAX_LISTED_NODES + " nodes below "
                    + path + ": add COUNT, and continue with AFTER and the last path");
        }
        return found;
    }

    /**
     * Adds the descendants of a node to the result.
     *
     * @param from the remaining path segments of the {@code AFTER} node, where the previous page ended
     * @return false if the limit was reached before all descendants were added
     */
    private boolean list(String path, TreeNode node, List<String> from, ReadContext context, Map<String, Long> found) {
        Map<String, TreeNode> children =
                from.isEmpty() ? node.children() : node.children().tailMap(from.get(0), true);
        for (Map.Entry<String, TreeNode> child : children.entrySet()) {
            String name = child.getKey();
            String below = TreePath.child(path, name);
            boolean isKnown = !from.isEmpty() && name.equals(from.get(0));
            if (!isKnown && child.getValue().exists(context)) {
                if (found.size() == (limit == 0 ? TreeLimits.MAX_LISTED_NODES : limit)) {
                    return false;
                }
                found.put(below, child.getValue().version());
            }
            List<String> rest = isKnown ? from.subList(1, from.size()) : List.of();
            if (!list(below, child.getValue(), rest, context, found)) {
                return false;
            }
        }
        return true;
    }
}
