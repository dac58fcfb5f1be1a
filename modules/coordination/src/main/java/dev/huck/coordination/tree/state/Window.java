package dev.huck.coordination.tree.state;

import java.util.ArrayList;
import java.util.List;

/**
 * The most recent changes of the tree, for clients that reconnect. The history is replicated state, so a node that has
 * just installed a snapshot has it too.
 */
public final class Window {
    static final int MOST = 100_000;
    static final long MOST_BYTES = 32 << 20;

    private final int most;
    private final long mostBytes;
    /** The first {@link #gone} events are already evicted; they are removed from the list in bulk. */
    private List<Event> events = new ArrayList<>();

    private int gone;
    private long bytes;

    Window() {
        this(MOST, MOST_BYTES);
    }

    Window(int most, long mostBytes) {
        this.most = most;
        this.mostBytes = mostBytes;
    }

    /**
     * Adds the changes of one command. They are kept at least until the next command, even if they exceed the limits.
     */
    public void add(List<Event> together) {
        events.addAll(together);
        for (Event event : together) {
            bytes += event.bytes();
        }
        while (size() > together.size() && (size() > most || bytes > mostBytes)) {
            bytes -= events.get(gone++).bytes();
        }
        if (gone > events.size() / 2) {
            events = new ArrayList<>(events());
            gone = 0;
        }
    }

    public int size() {
        return events.size() - gone;
    }

    /** Returns the retained events, oldest first. The list is valid until the next change. */
    public List<Event> events() {
        return events.subList(gone, events.size());
    }

    /**
     * Returns the events after the given change.
     *
     * @param id a change number, at least that of the change just before the oldest retained event
     */
    public List<Event> after(long id) {
        if (size() == 0) {
            return List.of();
        }
        long known = id - events.get(gone).id() + 1;
        return events().subList((int) Math.min(known, size()), size());
    }
}
