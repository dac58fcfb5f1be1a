package dev.huck.coordination.tree.state;

import java.util.ArrayList;
import java.util.List;

/**
 * The most recent changes of the tree, for clients that reconnect. The history is replicated state, so a node that has
 * just installed a snapshot has it too.
 */
public final class TreeChangeHistory {
    static final int MAX_EVENTS = 100_000;
    static final long MAX_BYTES = 32 << 20;

    private final EvictedChangeIndex evicted;
    /** Takes the place of an evicted event, so that its values are freed. */
    private static final TreeChangeEvent EVICTED = new TreeChangeEvent(0, "/", null, null, 0, false, 0);

    /** The first {@link #evictedCount} events are already evicted; they are removed from the list in bulk. */
    private List<TreeChangeEvent> events = new ArrayList<>();

    private int evictedCount;
    private long bytes;

    /** Creates a history that knows nothing about the changes up to the given number. */
    TreeChangeHistory(long start) {
        this(new EvictedChangeIndex(start, EvictedChangeIndex.MAX_PATHS));
    }

    TreeChangeHistory(EvictedChangeIndex evicted) {
        this.evicted = evicted;
    }

    EvictedChangeIndex evicted() {
        return evicted;
    }

    /**
     * Adds the changes of one command. They are kept at least until the next command, even if they exceed the limits.
     */
    public void add(List<TreeChangeEvent> commandEvents) {
        events.addAll(commandEvents);
        for (TreeChangeEvent event : commandEvents) {
            bytes += event.bytes();
        }
        evict(MAX_BYTES, commandEvents.size());
    }

    /** Evicts the oldest changes beyond a size, but leaves a number of changes. */
    void evict(long maxBytes, int minEvents) {
        while (size() > minEvents && (size() > MAX_EVENTS || bytes > maxBytes)) {
            TreeChangeEvent oldest = events.set(evictedCount++, EVICTED);
            bytes -= oldest.bytes();
            evicted.add(TreePath.of(oldest.path()), oldest.id());
        }
        if (evictedCount > events.size() / 2) {
            events = new ArrayList<>(events());
            evictedCount = 0;
        }
    }

    /** Estimates the memory of the events, counting each value also as the next event's old value. */
    public long bytes() {
        return bytes;
    }

    public int size() {
        return events.size() - evictedCount;
    }

    /** Returns the retained events, oldest first. The list is valid until the next change. */
    public List<TreeChangeEvent> events() {
        return events.subList(evictedCount, events.size());
    }

    /** Returns the retained events after the given change. */
    public List<TreeChangeEvent> after(long id) {
        if (size() == 0) {
            return List.of();
        }
        long known = Math.max(0, id - events.get(evictedCount).id() + 1);
        return events().subList((int) Math.min(known, size()), size());
    }
}
