package dev.huck.coordination.tree.state;

import org.jspecify.annotations.Nullable;

/**
 * One change to one node.
 *
 * @param id counts changes, without gaps
 * @param path of the node
 * @param before what was there
 * @param after what is there since; null if it was deleted
 * @param ttl how many seconds were left at that moment; {@link Item#NO_TTL} if it stays, or stayed
 * @param conditional whether the command was to do it only under a condition
 * @param last the id of the last change that the same command has made
 */
public record Event(
        long id, String path, @Nullable Item before, @Nullable Item after, long ttl, boolean conditional, long last) {

    public Event endingWith(long newest) {
        return new Event(id, path, before, after, ttl, conditional, newest);
    }

    public String name() {
        return after == null ? "delete" : before == null ? "create" : "set";
    }

    /** Roughly how much memory it keeps in use. */
    public long bytes() {
        return 200L + 2L * path.length() + bytes(before) + bytes(after);
    }

    private static long bytes(@Nullable Item item) {
        return item != null && item.content() instanceof Content.Blob blob ? blob.bytes().length : 0;
    }
}
