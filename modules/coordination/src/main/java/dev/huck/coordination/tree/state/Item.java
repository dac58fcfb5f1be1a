package dev.huck.coordination.tree.state;

import dev.huck.raft.api.ReadContext;

/**
 * What was stored at a path.
 *
 * @param content of whatever kind
 * @param created the change that made it
 * @param updated the last change to it
 * @param deadline when it is gone, in replicated time, nanoseconds since the epoch; {@link #STAYS} for never
 */
public record Item(Content content, long created, long updated, long deadline) {
    public static final long STAYS = Long.MAX_VALUE;
    public static final long SECOND = 1_000_000_000;
    /** Instead of the seconds that are left of an item that stays. */
    public static final long NO_TTL = -1;

    public boolean isOver(ReadContext context) {
        return deadline != STAYS && context.isPast(deadline);
    }

    /** How many seconds are left, begun ones included; {@link #NO_TTL} if it stays. */
    public long ttl(long now) {
        return deadline == STAYS ? NO_TTL : Math.max(0, (deadline - now + SECOND - 1) / SECOND);
    }

    Item outline() {
        Content outline = content.outline();
        return outline == content ? this : new Item(outline, created, updated, deadline);
    }
}
