package dev.huck.coordination.tree.state;

import dev.huck.raft.api.ReadContext;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * A node of the tree. Immutable: a change creates a new node and new copies of all its ancestors. So a root node is a
 * snapshot of the whole tree.
 *
 * <p>A node without an item is a directory, which exists as long as it has children.
 *
 * @param version incremented by each change to the node or to a descendant
 * @param initialChildVersion the version with which new children start. It is above the version of every deleted child, so that a
 *     guard never mistakes a node for an earlier node of the same name
 * @param item the item stored at this node; null for a directory
 * @param children the child nodes, by name
 */
public record TreeNode(
        long version, long initialChildVersion, @Nullable StoredTreeItem item, TreePMap<String, TreeNode> children) {
    public static final TreePMap<String, TreeNode> NO_CHILDREN = TreePMap.empty();
    static final TreeNode EMPTY_ROOT = new TreeNode(0, 0, null, NO_CHILDREN);

    /** Returns an empty node whose first change gives it the given version. */
    static TreeNode fresh(long initialChildVersion) {
        return new TreeNode(initialChildVersion - 1, initialChildVersion, null, NO_CHILDREN);
    }

    public boolean isEmpty() {
        return item == null && children.isEmpty();
    }

    /** Returns the node's item; null if it has none or the item has expired. */
    public @Nullable StoredTreeItem item(ReadContext context) {
        return item != null && item.isExpired(context) ? null : item;
    }

    /** Whether this node or one of its descendants has an unexpired item. */
    public boolean exists(ReadContext context) {
        return item(context) != null || children.values().stream().anyMatch(child -> child.exists(context));
    }

    /** Returns the node at a path relative to this node; null if there is none. */
    public @Nullable TreeNode find(TreePath path) {
        TreeNode node = this;
        for (String name : path.names()) {
            node = node.children.get(name);
            if (node == null) {
                return null;
            }
        }
        return node;
    }

    /** Returns the item at a path relative to this node; null if there is none or it has expired. */
    public @Nullable StoredTreeItem item(TreePath path, ReadContext context) {
        TreeNode node = find(path);
        return node == null ? null : node.item(context);
    }

    TreeNode with(@Nullable StoredTreeItem changed) {
        return new TreeNode(version + 1, initialChildVersion, changed, children);
    }

    /** Returns a copy in which the item of an existing descendant is replaced, and no version has changed. */
    TreeNode withSameVersions(List<String> names, StoredTreeItem changed) {
        if (names.isEmpty()) {
            return new TreeNode(version, initialChildVersion, changed, children);
        }
        TreeNode child = Objects.requireNonNull(children.get(names.get(0)))
                .withSameVersions(names.subList(1, names.size()), changed);
        return new TreeNode(version, initialChildVersion, item, children.plus(names.get(0), child));
    }

    /** Returns a copy in which one child is replaced, or removed if {@code after} is null. */
    TreeNode with(String name, @Nullable TreeNode before, @Nullable TreeNode after) {
        if (after != null) {
            return new TreeNode(version + 1, initialChildVersion, item, children.plus(name, after));
        }
        return before == null
                ? this
                : new TreeNode(
                        version + 1, Math.max(initialChildVersion, before.version + 1), item, children.minus(name));
    }
}
