package dev.huck.coordination.tree.state;

import dev.huck.raft.api.ReadContext;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The content that is stored at a path, with its change numbers and expiry time.
 *
 * @param content the blob, set or queue
 * @param created the number of the change that created the item
 * @param updated the number of the last change to the item
 * @param deadline when the item expires, in replicated time, as nanoseconds since the epoch; {@link #NO_DEADLINE} for never
 * @param session the session with which the item is deleted; null for none. An item with a session has no deadline
 */
public record StoredTreeItem(
        TreeNodeContent content,
        long created,
        long updated,
        long deadline,
        @Nullable UUID session) {
    public static final long NO_DEADLINE = Long.MAX_VALUE;
    public static final long SECOND = 1_000_000_000;
    /** The time to live that is reported for an item without an expiry. */
    public static final long NO_TTL = -1;

    private static final int NODE_OVERHEAD_BYTES = 256;
    private static final int VALUE_OVERHEAD_BYTES = 64;

    public boolean isExpired(ReadContext context) {
        return deadline != NO_DEADLINE && context.isPast(deadline);
    }

    /** Returns the remaining seconds to live, rounded up; {@link #NO_TTL} if the item has no expiry. */
    public long ttl(long now) {
        return deadline == NO_DEADLINE ? NO_TTL : Math.max(0, (deadline - now + SECOND - 1) / SECOND);
    }

    /** Estimates the memory of an item; 0 for none. A quota limits the sum, so changing this would change a replay. */
    static long bytes(String path, @Nullable StoredTreeItem item) {
        if (item == null) {
            return 0;
        }
        long node = NODE_OVERHEAD_BYTES + (long) path.length();
        if (item.content instanceof TreeNodeContent.ValueSet set) {
            return node
                    + set.bytes()
                    + (long) VALUE_OVERHEAD_BYTES * set.values().size();
        } else if (item.content instanceof TreeNodeContent.ValueQueue queue) {
            return node
                    + queue.bytes()
                    + (long) VALUE_OVERHEAD_BYTES * queue.values().size();
        }
        return node + ((TreeNodeContent.Blob) item.content).bytes().length;
    }

    @SuppressWarnings("ReferenceEquality")
    StoredTreeItem withoutElements() {
        TreeNodeContent outline = content.withoutElements();
        return outline == content ? this : new StoredTreeItem(outline, created, updated, deadline, session);
    }
}
