package dev.huck.coordination.tree;

import dev.huck.coordination.tree.state.TreeNode;
import dev.huck.coordination.tree.state.TreePath;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.ReadContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The children that {@code KEY GET path CHILDREN [COUNT children] [AFTER child]} asks for.
 *
 * @param path the parent's path
 * @param count the maximum number of children; {@link #ALL} without options
 * @param after the name of the child at which the previous page ended; empty for the first page
 */
record ChildrenPage(TreePath path, int count, String after) {
    private static final int ALL = 0;
    private static final int DEFAULT_COUNT = 1_000;

    /** A page ends with the value that makes it exceed this size. */
    private static final long MAX_VALUE_BYTES = 4 << 20;

    private static final int FIRST_OPTION = 3;

    static ChildrenPage of(Command command) {
        TreePath path = TreePath.of(command, 1);
        if (!command.is(2, "children")) {
            throw new CommandException("ERR only CHILDREN can follow the path");
        }
        int count = command.count() == FIRST_OPTION ? ALL : DEFAULT_COUNT;
        String after = "";
        for (int at = FIRST_OPTION; at < command.count(); at += 2) {
            if (command.is(at, "count")) {
                count = (int) TreeLimits.number("COUNT", 1, TreeLimits.MAX_LISTED_NODES, command, at + 1);
            } else if (command.is(at, "after")) {
                after = childName(path, TreePath.of(command, at + 1));
            } else {
                throw new CommandException("ERR only COUNT and AFTER can follow CHILDREN");
            }
        }
        return new ChildrenPage(path, count, after);
    }

    private static String childName(TreePath parent, TreePath child) {
        if (child.depth() != parent.depth() + 1 || !child.isBelow(parent)) {
            throw new CommandException("ERR " + child + " is not a direct child of " + parent
                    + ": continue after the 'next' of the previous page");
        }
        return child.names().get(parent.depth());
    }

    /** Adds the field {@code children} to the parent's reply, and {@code next} if another page follows. */
    void addTo(Map<String, @Nullable Object> reply, TreeNode parent, ReadContext context) {
        if (count == ALL && parent.children().size() > TreeLimits.MAX_LISTED_NODES) {
            throw new CommandException("TOOLARGE " + path + " has "
                    + parent.children().size() + " children, more than " + TreeLimits.MAX_LISTED_NODES
                    + ": list them in pages, with count and after");
        }
        List<Map<String, @Nullable Object>> children = new ArrayList<>();
        reply.put("children", children);
        String last = "";
        long bytes = 0;
        for (Map.Entry<String, TreeNode> child :
                parent.children().tailMap(after, false).entrySet()) {
            if (!child.getValue().exists(context)) {
                continue;
            }
            if (count != ALL && (children.size() == count || bytes > MAX_VALUE_BYTES)) {
                reply.put("next", last);
                return;
            }
            last = TreePath.child(path.text(), child.getKey());
            Map<String, @Nullable Object> fields = TreeReplyMaps.of(child.getValue(), last, context);
            fields.put("key", last);
            children.add(fields);
            bytes += fields.get("value") instanceof byte[] value ? value.length : 0;
        }
    }
}
