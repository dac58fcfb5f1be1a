package dev.huck.coordination.tree.state;

import java.util.Comparator;
import org.pcollections.TreePSet;

/**
 * An immutable version of the whole tree.
 *
 * @param root the root node, which always exists
 * @param newest the id of the last change
 * @param items the number of nodes that have an item
 * @param bytes the estimated memory of the items
 * @param deadlines the expiry times of all items that have one, earliest first
 * @param sessionKeys the items that belong to sessions
 */
public record TreeState(
        TreeNode root, long newest, long items, long bytes, TreePSet<Deadline> deadlines, SessionKeyIndex sessionKeys) {

    /**
     * The expiry time of one item.
     *
     * @param nanos the expiry time in replicated time, since the epoch
     * @param path the path of the item's node
     */
    record Deadline(long nanos, String path) {}

    private static final Comparator<Deadline> ORDER =
            Comparator.comparingLong(Deadline::nanos).thenComparing(Deadline::path);

    static final TreeState EMPTY =
            new TreeState(TreeNode.EMPTY_ROOT, 0, 0, 0, TreePSet.empty(ORDER), SessionKeyIndex.EMPTY);

    public long nextDeadline() {
        return deadlines.isEmpty()
                ? StoredTreeItem.NO_DEADLINE
                : deadlines.first().nanos();
    }
}
