package dev.huck.coordination.tree.state;

import dev.huck.raft.api.ReadContext;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * A node of the tree. Immutable: a change makes a new one, and new ones of all nodes above. So a root is the whole tree
 * at one moment.
 *
 * <p>A node without an item is a directory, and is there as long as something is below it.
 *
 * @param version raised by each change to the node or to one below it; 0 when it is made
 * @param first the version with which nodes below it begin: above that of every one that has been deleted, so that a guard never takes
 *     a node for an earlier one of that name
 * @param item what is stored here
 * @param children by name
 */
public record Node(long version, long first, @Nullable Item item, TreePMap<String, Node> children) {
    public static final TreePMap<String, Node> NONE = TreePMap.empty();
    static final Node EMPTY_ROOT = new Node(0, 0, null, NONE);

    /** One that its first change makes. */
    static Node fresh(long first) {
        return new Node(first - 1, first, null, NONE);
    }

    public boolean isEmpty() {
        return item == null && children.isEmpty();
    }

    /** The item, if its time is not over. */
    public @Nullable Item item(ReadContext context) {
        return item != null && item.isOver(context) ? null : item;
    }

    /** Whether something is here or below. */
    public boolean exists(ReadContext context) {
        return item(context) != null || children.values().stream().anyMatch(child -> child.exists(context));
    }

    /** The node at a path below this one. */
    public @Nullable Node find(TreePath path) {
        Node node = this;
        for (String name : path.names()) {
            node = node.children.get(name);
            if (node == null) {
                return null;
            }
        }
        return node;
    }

    /** The item at a path below this node, if its time is not over. */
    public @Nullable Item item(TreePath path, ReadContext context) {
        Node node = find(path);
        return node == null ? null : node.item(context);
    }

    Node with(@Nullable Item changed) {
        return new Node(version + 1, first, changed, children);
    }

    /** With another child in place of one, or without it. */
    Node with(String name, @Nullable Node before, @Nullable Node after) {
        if (after != null) {
            return new Node(version + 1, first, item, children.plus(name, after));
        }
        return before == null
                ? this
                : new Node(version + 1, Math.max(first, before.version + 1), item, children.minus(name));
    }
}
