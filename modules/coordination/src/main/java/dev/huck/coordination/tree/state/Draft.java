package dev.huck.coordination.tree.state;

import dev.huck.coordination.tree.state.State.Deadline;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.ReadContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePSet;

/**
 * The changes that one command makes to the tree. They take effect together, or not at all if one fails, and are
 * invisible to other commands until then.
 */
public final class Draft {
    /**
     * The maximum number of nodes that one command deletes: other clients wait meanwhile, and each node produces a
     * change event.
     */
    static final int MOST_DELETED = 10_000;

    private final ReadContext context;
    private final List<Event> events = new ArrayList<>();
    private Node root;
    private long newest;
    private long items;
    private TreePSet<Deadline> deadlines;

    public Draft(State state, ReadContext context) {
        this.context = context;
        this.root = state.root();
        this.newest = state.newest();
        this.items = state.items();
        this.deadlines = state.deadlines();
    }

    public State state() {
        return new State(root, newest, items, deadlines);
    }

    /** Returns the change events of this transaction so far, in order. */
    public List<Event> events() {
        return events;
    }

    public ReadContext context() {
        return context;
    }

    /** Returns the node at a path; null if it does not exist or has expired. */
    public @Nullable Node find(TreePath path) {
        Node node = root.find(path);
        return node != null && (node.exists(context) || path.isRoot()) ? node : null;
    }

    /** Returns the node at a path, which must exist. */
    public Node require(TreePath path) {
        return Objects.requireNonNull(find(path));
    }

    public @Nullable Item item(TreePath path) {
        Node node = root.find(path);
        return node == null ? null : node.item(context);
    }

    /** Returns the content of the item at a path, which must exist and be of the given kind. */
    public <C extends Content> C content(Class<C> type, TreePath path) {
        return Content.require(type, item(path), path);
    }

    /** Replaces the content of an existing item, and keeps its time to live. */
    public void change(TreePath path, Content content) {
        put(path, content, Objects.requireNonNull(item(path)).deadline(), false);
    }

    /**
     * Stores content at a path, and creates missing parent directories.
     *
     * @param deadline the expiry time, in the form of {@link Item#deadline}
     * @param conditional whether the write had a condition; recorded in the change event
     */
    public Item put(TreePath path, Content content, long deadline, boolean conditional) {
        if (path.isRoot()) {
            throw new CommandException("ERR the root is a directory, and can't have a value");
        }
        removeExpired(path);
        requireDirectories(path);
        Node there = root.find(path);
        if (there != null && !there.children().isEmpty() && !content.mayHaveChildren()) {
            throw new CommandException(
                    "WRONGTYPE " + path + " is a directory; a " + content.kind() + " can't have nodes below it");
        }
        Item before = there == null ? null : there.item();
        if (before != null && !before.content().kind().equals(content.kind())) {
            throw Content.wrongKind(path, before.content().kind(), content.kind());
        }
        Item after = new Item(content, before == null ? newest + 1 : before.created(), newest + 1, deadline);
        replace(path, before, after, conditional);
        return after;
    }

    /** Deletes an existing node and all its descendants. */
    public void delete(TreePath path, boolean conditional) {
        if (path.isRoot()) {
            throw new CommandException("ERR the root can't be deleted; delete what is in it");
        }
        Node node = Objects.requireNonNull(root.find(path));
        if (count(node, 0) > MOST_DELETED) {
            throw new CommandException("TOOLARGE there are more than " + MOST_DELETED + " nodes below " + path
                    + ", too many for one command: delete them in parts");
        }
        forget(path.text(), node, conditional);
        change(path, found -> null);
    }

    /** Counts the nodes of a subtree, and stops soon after the limit for deletion is exceeded. */
    private static int count(Node node, int before) {
        int count = before + 1;
        for (Node child : node.children().values()) {
            if (count > MOST_DELETED) {
                break;
            }
            count = count(child, count);
        }
        return count;
    }

    /** Records a deletion event for each item in a subtree, children before their parent. */
    private void forget(String path, Node node, boolean conditional) {
        for (Map.Entry<String, Node> child : node.children().entrySet()) {
            forget(TreePath.below(path, child.getKey()), child.getValue(), conditional);
        }
        if (node.item() != null) {
            note(path, node.item(), null, conditional);
        }
    }

    /** Removes up to the given number of expired items. The descendants of an expired item stay. */
    public void removeExpired(int most) {
        for (int left = most; left > 0 && isDue(); left--) {
            TreePath path = TreePath.of(deadlines.first().path());
            replace(path, Objects.requireNonNull(root.find(path)).item(), null, false);
        }
    }

    /** Removes the expired items at a path and at its ancestors. */
    private void removeExpired(TreePath path) {
        for (int depth = 1; isDue() && depth <= path.depth(); depth++) {
            TreePath part = path.first(depth);
            Node node = root.find(part);
            if (node != null && node.item() != null && node.item().isOver(context)) {
                replace(part, node.item(), null, false);
            }
        }
    }

    private boolean isDue() {
        return !deadlines.isEmpty() && context.isPast(deadlines.first().nanos());
    }

    private void requireDirectories(TreePath path) {
        Node node = root;
        for (int depth = 0; node != null && depth < path.depth(); depth++) {
            Item item = node.item();
            if (item != null && !item.content().mayHaveChildren()) {
                throw new CommandException("WRONGTYPE " + path.first(depth) + " is a "
                        + item.content().kind() + ", and can't have nodes below it");
            }
            node = node.children().get(path.names().get(depth));
        }
    }

    private void replace(TreePath path, @Nullable Item before, @Nullable Item after, boolean conditional) {
        change(path, node -> {
            Node changed = node.with(after);
            return changed.isEmpty() ? null : changed;
        });
        note(path.text(), before, after, conditional);
    }

    private void note(String path, @Nullable Item before, @Nullable Item after, boolean conditional) {
        if (before != null && before.deadline() != Item.STAYS) {
            deadlines = deadlines.minus(new Deadline(before.deadline(), path));
        }
        if (after != null && after.deadline() != Item.STAYS) {
            deadlines = deadlines.plus(new Deadline(after.deadline(), path));
        }
        items += (after == null ? 0 : 1) - (before == null ? 0 : 1);
        Item shown = after == null ? Objects.requireNonNull(before) : after;
        newest++;
        events.add(new Event(
                newest,
                path,
                before == null ? null : before.outline(),
                after == null ? null : after.outline(),
                shown.ttl(context.nanos()),
                conditional,
                newest));
    }

    private interface Change {
        /** Returns the updated node; null to remove the node. */
        @Nullable
        Node of(Node node);
    }

    private void change(TreePath path, Change change) {
        root = Objects.requireNonNull(change(root, path, 0, change));
    }

    /**
     * Updates a node and copies its ancestors. Creates missing nodes on the path, and removes nodes that have become
     * empty.
     */
    private static @Nullable Node change(Node node, TreePath path, int depth, Change change) {
        if (depth == path.depth()) {
            return change.of(node);
        }
        String name = path.names().get(depth);
        Node before = node.children().get(name);
        Node after = change(before == null ? Node.fresh(node.first()) : before, path, depth + 1, change);
        Node changed = node.with(name, before, after);
        return depth > 0 && changed.isEmpty() ? null : changed;
    }
}
