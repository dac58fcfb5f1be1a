package dev.huck.coordination.tree.state;

import org.jspecify.annotations.Nullable;

/**
 * One change to one tree node.
 *
 * @param id the sequence number of the change; the numbers have no gaps
 * @param path the path of the changed node
 * @param before the item before the change; null if the item was created
 * @param after the item after the change; null if the item was deleted
 * @param ttl the item's remaining seconds to live at the time of the change; {@link StoredTreeItem#NO_TTL} if it has no expiry
 * @param conditional whether the command that made the change had a condition
 * @param last the id of the last change that the same command has made
 */
public record TreeChangeEvent(
        long id,
        String path,
        @Nullable StoredTreeItem before,
        @Nullable StoredTreeItem after,
        long ttl,
        boolean conditional,
        long last) {

    public TreeChangeEvent endingWith(long newest) {
        return new TreeChangeEvent(id, path, before, after, ttl, conditional, newest);
    }

    public String name() {
        return after == null ? "delete" : before == null ? "create" : "set";
    }

    /** Estimates how much memory this event retains. */
    public long bytes() {
        return 200L + 2L * path.length() + bytes(before) + bytes(after);
    }

    private static long bytes(@Nullable StoredTreeItem item) {
        return item != null && item.content() instanceof TreeNodeContent.Blob blob ? blob.bytes().length : 0;
    }
}
