package dev.huck.coordination.tree.state;

import java.util.ArrayList;
import java.util.List;

/**
 * The most recent changes of the tree, for clients that reconnect. The history is replicated state, so a node that has
 * just installed a snapshot has it too.
 */
public final class ChangeHistory {
    static final int MAX_EVENTS = 100_000;
    static final long MAX_BYTES = 32 << 20;

    private final int maxEvents;
    private final long maxBytes;
    /** The first {@link #evictedCount} events are already evicted; they are removed from the list in bulk. */
    private List<ChangeEvent> events = new ArrayList<>();

    private int evictedCount;
    private long bytes;

    ChangeHistory() {
        this(MAX_EVENTS, MAX_BYTES);
    }

    ChangeHistory(int maxEvents, long maxBytes) {
        this.maxEvents = maxEvents;
        this.maxBytes = maxBytes;
    }

    /**
     * Adds the changes of one command. They are kept at least until the next command, even if they exceed the limits.
     */
    public void add(List<ChangeEvent> commandEvents) {
        events.addAll(commandEvents);
        for (ChangeEvent event : commandEvents) {
            bytes += event.bytes();
        }
        while (size() > commandEvents.size() && (size() > maxEvents || bytes > maxBytes)) {
            bytes -= events.get(evictedCount++).bytes();
        }
        if (evictedCount > events.size() / 2) {
            events = new ArrayList<>(events());
            evictedCount = 0;
        }
    }

    public int size() {
        return events.size() - evictedCount;
    }

    /** Returns the retained events, oldest first. The list is valid until the next change. */
    public List<ChangeEvent> events() {
        return events.subList(evictedCount, events.size());
    }

    /**
     * Returns the events after the given change.
     *
     * @param id a change number, at least that of the change just before the oldest retained event
     */
    public List<ChangeEvent> after(long id) {
        if (size() == 0) {
            return List.of();
        }
        long known = id - events.get(evictedCount).id() + 1;
        return events().subList((int) Math.min(known, size()), size());
    }
}
