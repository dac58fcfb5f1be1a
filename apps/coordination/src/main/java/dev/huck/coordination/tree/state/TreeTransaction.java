package dev.huck.coordination.tree.state;

import dev.huck.coordination.feature.SessionKeys;
import dev.huck.coordination.tree.state.TreeState.Deadline;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.ReadContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePSet;

/**
 * The changes that one command makes to the tree. They take effect together, or not at all if one fails, and are
 * invisible to other commands until then.
 */
public final class TreeTransaction {
    /**
     * The maximum number of nodes that one command deletes: other clients wait meanwhile, and each node produces a
     * change event.
     */
    public static final int MAX_DELETED_NODES = 10_000;

    private final ReadContext context;
    private final List<TreeChangeEvent> events = new ArrayList<>();
    private TreeNode root;
    private long newest;
    private long items;
    private long bytes;
    private TreePSet<Deadline> deadlines;
    private SessionKeyIndex sessionKeys;

    public TreeTransaction(TreeState state, ReadContext context) {
        this.context = context;
        this.root = state.root();
        this.newest = state.newest();
        this.items = state.items();
        this.bytes = state.bytes();
        this.deadlines = state.deadlines();
        this.sessionKeys = state.sessionKeys();
    }

    public TreeState state() {
        return new TreeState(root, newest, items, bytes, deadlines, sessionKeys);
    }

    /** Returns the change events of this transaction so far, in order. */
    public List<TreeChangeEvent> events() {
        return events;
    }

    public ReadContext context() {
        return context;
    }

    /** Returns the node at a path; null if it does not exist or has expired. */
    public @Nullable TreeNode find(TreePath path) {
        TreeNode node = root.find(path);
        return node != null && (node.exists(context) || path.isRoot()) ? node : null;
    }

    /** Returns the node at a path, which must exist. */
    public TreeNode require(TreePath path) {
        return Objects.requireNonNull(find(path));
    }

    public @Nullable StoredTreeItem item(TreePath path) {
        TreeNode node = root.find(path);
        return node == null ? null : node.item(context);
    }

    /** Returns the content of the item at a path, which must exist and be of the given kind. */
    public <C extends TreeNodeContent> C content(Class<C> type, TreePath path) {
        return TreeNodeContent.require(type, item(path), path);
    }

    /** Replaces the content of an existing item, and keeps its time to live or session. */
    public void change(TreePath path, TreeNodeContent content) {
        StoredTreeItem item = Objects.requireNonNull(item(path));
        put(path, content, item.deadline(), item.session(), false);
    }

    /** Moves the deadline of an existing item that has one, without a change event and without new versions. */
    public void refresh(TreePath path, long deadline) {
        StoredTreeItem item =
                Objects.requireNonNull(Objects.requireNonNull(root.find(path)).item());
        root = root.withSameVersions(
                path.names(), new StoredTreeItem(item.content(), item.created(), item.updated(), deadline, null));
        deadlines =
                deadlines.minus(new Deadline(item.deadline(), path.text())).plus(new Deadline(deadline, path.text()));
    }

    /**
     * Stores content at a path, and creates missing parent directories.
     *
     * @param deadline the expiry time, in the form of {@link StoredTreeItem#deadline}
     * @param session the open session to which the item belongs from now on; null for none
     * @param conditional whether the write had a condition; recorded in the change event
     */
    public StoredTreeItem put(
            TreePath path, TreeNodeContent content, long deadline, @Nullable UUID session, boolean conditional) {
        if (path.isRoot()) {
            throw new CommandException("ERR the root is a directory, and can't have a value");
        }
        removeExpired(path);
        requireDirectories(path);
        TreeNode existing = root.find(path);
        if (existing != null && !existing.children().isEmpty() && !content.mayHaveChildren()) {
            throw new CommandException(
                    "WRONGTYPE " + path + " is a directory; a " + content.kind() + " can't have nodes below it");
        }
        StoredTreeItem before = existing == null ? null : existing.item();
        if (before != null && !before.content().kind().equals(content.kind())) {
            throw TreeNodeContent.wrongKind(path, before.content().kind(), content.kind());
        }
        if (session != null) {
            requireCapacity(session, path);
        }
        StoredTreeItem after = new StoredTreeItem(
                content, before == null ? newest + 1 : before.created(), newest + 1, deadline, session);
        replace(path, before, after, conditional);
        return after;
    }

    private void requireCapacity(UUID session, TreePath path) {
        Set<String> paths = sessionKeys.paths(session);
        if (paths.size() >= SessionKeys.MAX_KEYS && !paths.contains(path.text())) {
            throw new CommandException("TOOLARGE a session may have up to " + SessionKeys.MAX_KEYS
                    + " keys: delete some, or open another session");
        }
    }

    /** Removes the items of a session. Their descendants stay, unless they belong to the session too. */
    void removeAll(UUID session) {
        for (String text : sessionKeys.paths(session)) {
            TreePath path = TreePath.of(text);
            replace(path, Objects.requireNonNull(root.find(path)).item(), null, false);
        }
    }

    /** Deletes an existing node and all its descendants. */
    public void delete(TreePath path, boolean conditional) {
        if (path.isRoot()) {
            throw new CommandException("ERR the root can't be deleted; delete what is in it");
        }
        TreeNode node = Objects.requireNonNull(root.find(path));
        if (count(node, 0) > MAX_DELETED_NODES) {
            throw new CommandException("TOOLARGE there are more than " + MAX_DELETED_NODES + " nodes below " + path
                    + ", too many for one command: delete them in parts");
        }
        recordDeletions(path.text(), node, conditional);
        change(path, found -> null);
    }

    /** Counts the nodes of a subtree, and stops soon after the limit for deletion is exceeded. */
    private static int count(TreeNode node, int before) {
        int count = before + 1;
        for (TreeNode child : node.children().values()) {
            if (count > MAX_DELETED_NODES) {
                break;
            }
            count = count(child, count);
        }
        return count;
    }

    /** Records a deletion event for each item in a subtree, children before their parent. */
    private void recordDeletions(String path, TreeNode node, boolean conditional) {
        for (Map.Entry<String, TreeNode> child : node.children().entrySet()) {
            recordDeletions(TreePath.child(path, child.getKey()), child.getValue(), conditional);
        }
        if (node.item() != null) {
            recordChange(path, node.item(), null, conditional);
        }
    }

    /** Removes up to the given number of expired items. The descendants of an expired item stay. */
    public void removeExpired(int limit) {
        for (int left = limit; left > 0 && isDue(); left--) {
            TreePath path = TreePath.of(deadlines.first().path());
            replace(path, Objects.requireNonNull(root.find(path)).item(), null, false);
        }
    }

    /** Removes the expired items at a path and at its ancestors. */
    private void removeExpired(TreePath path) {
        for (int depth = 1; isDue() && depth <= path.depth(); depth++) {
            TreePath part = path.prefix(depth);
            TreeNode node = root.find(part);
            if (node != null && node.item() != null && node.item().isExpired(context)) {
                replace(part, node.item(), null, false);
            }
        }
    }

    private boolean isDue() {
        return !deadlines.isEmpty() && context.isPast(deadlines.first().nanos());
    }

    private void requireDirectories(TreePath path) {
        TreeNode node = root;
        for (int depth = 0; node != null && depth < path.depth(); depth++) {
            StoredTreeItem item = node.item();
            if (item != null && !item.content().mayHaveChildren()) {
                throw new CommandException("WRONGTYPE " + path.prefix(depth) + " is a "
                        + item.content().kind() + ", and can't have nodes below it");
            }
            node = node.children().get(path.names().get(depth));
        }
    }

    private void replace(
            TreePath path, @Nullable StoredTreeItem before, @Nullable StoredTreeItem after, boolean conditional) {
        change(path, node -> {
            TreeNode changed = node.with(after);
            return changed.isEmpty() ? null : changed;
        });
        recordChange(path.text(), before, after, conditional);
    }

    private void recordChange(
            String path, @Nullable StoredTreeItem before, @Nullable StoredTreeItem after, boolean conditional) {
        if (before != null && before.deadline() != StoredTreeItem.NO_DEADLINE) {
            deadlines = deadlines.minus(new Deadline(before.deadline(), path));
        }
        if (after != null && after.deadline() != StoredTreeItem.NO_DEADLINE) {
            deadlines = deadlines.plus(new Deadline(after.deadline(), path));
        }
        sessionKeys = sessionKeys.move(
                path, before == null ? null : before.session(), after == null ? null : after.session());
        items += (after == null ? 0 : 1) - (before == null ? 0 : 1);
        bytes += StoredTreeItem.bytes(path, after) - StoredTreeItem.bytes(path, before);
        StoredTreeItem shown = after == null ? Objects.requireNonNull(before) : after;
        newest++;
        events.add(new TreeChangeEvent(
                newest,
                path,
                before == null ? null : before.withoutElements(),
                after == null ? null : after.withoutElements(),
                shown.ttl(context.nanos()),
                conditional,
                newest));
    }

    private interface NodeUpdate {
        /** Returns the updated node; null to remove the node. */
        @Nullable
        TreeNode of(TreeNode node);
    }

    private void change(TreePath path, NodeUpdate change) {
        root = Objects.requireNonNull(change(root, path, 0, change));
    }

    /**
     * Updates a node and copies its ancestors. Creates missing nodes on the path, and removes nodes that have become
     * empty.
     */
    private static @Nullable TreeNode change(TreeNode node, TreePath path, int depth, NodeUpdate change) {
        if (depth == path.depth()) {
            return change.of(node);
        }
        String name = path.names().get(depth);
        TreeNode before = node.children().get(name);
        TreeNode after =
                change(before == null ? TreeNode.fresh(node.initialChildVersion()) : before, path, depth + 1, change);
        TreeNode changed = node.with(name, before, after);
        return depth > 0 && changed.isEmpty() ? null : changed;
    }
}
