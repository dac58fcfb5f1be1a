package dev.huck.coordination.tree.state;

import dev.huck.raft.api.ReadContext;

/**
 * The content that is stored at a path, with its change numbers and expiry time.
 *
 * @param content the blob, set or queue
 * @param created the number of the change that created the item
 * @param updated the number of the last change to the item
 * @param deadline when the item expires, in replicated time, as nanoseconds since the epoch; {@link #STAYS} for never
 */
public record Item(Content content, long created, long updated, long deadline) {
    public static final long STAYS = Long.MAX_VALUE;
    public static final long SECOND = 1_000_000_000;
    /** The time to live that is reported for an item without an expiry. */
    public static final long NO_TTL = -1;

    public boolean isOver(ReadContext context) {
        return deadline != STAYS && context.isPast(deadline);
    }

    /** Returns the remaining seconds to live, rounded up; {@link #NO_TTL} if the item has no expiry. */
    public long ttl(long now) {
        return deadline == STAYS ? NO_TTL : Math.max(0, (deadline - now + SECOND - 1) / SECOND);
    }

    Item outline() {
        Content outline = content.outline();
        return outline == content ? this : new Item(outline, created, updated, deadline);
    }
}
