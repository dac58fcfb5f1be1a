package dev.huck.coordination.tree;

import dev.huck.coordination.tree.state.Node;
import dev.huck.coordination.tree.state.TreePath;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.ReadContext;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The parsed arguments of {@code LS}, and the tree traversal that answers the command. */
final class Listing {
    private TreePath path = TreePath.ROOT;
    /** The value of {@code COUNT}; 0 lists all nodes, and fails if there are too many. */
    private int most;

    private @Nullable TreePath after;

    private Listing() {}

    static Listing of(Command command) {
        Listing listing = new Listing();
        int at = 0;
        if (command.count() % 2 == 1) {
            listing.path = TreePath.of(command, at++);
        }
        for (; at < command.count(); at += 2) {
            if (command.is(at, "count")) {
                listing.most = (int) Limits.number("COUNT", 1, Limits.MOST_LISTED, command, at + 1);
            } else if (command.is(at, "after")) {
                listing.after = TreePath.of(command, at + 1);
            } else {
                throw new CommandException("ERR LS takes a path, COUNT nodes and AFTER path");
            }
        }
        if (listing.after != null && !listing.after.isBelow(listing.path)) {
            throw new CommandException("ERR " + listing.after + " is not below " + listing.path);
        }
        return listing;
    }

    /** Returns the listed paths with their versions, each parent before its children. */
    Map<String, Long> of(Node root, ReadContext context) {
        Node top = root.find(path);
        if (top == null || !(top.exists(context) || path.isRoot())) {
            throw new CommandException("NOTFOUND " + path + " does not exist");
        }
        Map<String, Long> found = new LinkedHashMap<>();
        List<String> from = after == null ? List.of() : after.names().subList(path.depth(), after.depth());
        boolean all = list(path.text(), top, from, context, found);
        if (!all && most == 0) {
            throw new CommandException("TOOLARGE there are more than " + Limits.MOST_LISTED + " nodes below " + path
                    + ": add COUNT, and continue with AFTER and the last path");
        }
        return found;
    }

    /**
     * Adds the descendants of a node to the result.
     *
     * @param from the remaining path segments of the {@code AFTER} node, where the previous page ended
     * @return false if the limit was reached before all descendants were added
     */
    private boolean list(String path, Node node, List<String> from, ReadContext context, Map<String, Long> found) {
        Map<String, Node> children =
                from.isEmpty() ? node.children() : node.children().tailMap(from.get(0), true);
        for (Map.Entry<String, Node> child : children.entrySet()) {
            String name = child.getKey();
            String below = TreePath.below(path, name);
            boolean isKnown = !from.isEmpty() && name.equals(from.get(0));
            if (!isKnown && child.getValue().exists(context)) {
                if (found.size() == (most == 0 ? Limits.MOST_LISTED : most)) {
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
